// Checks app definitions against the rules.

import { usageError } from '../../../base/errors.ts'
import type { Problem, Severity } from '../../../base/findings.ts'
import { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import { type DocumentWithSourcePositions, formatValuePath } from '../../../formats/located-text.ts'
import { findDefinitions } from '../definitions.ts'
import type { UnparsableFile } from '../files.ts'
import type { LintExceptions } from './exceptions.ts'
import type { LintFix } from './fix.ts'
import { findMarathonValidationIssues } from './marathon-validation.ts'
import type { LintProblem, LintRuleInfo, LiveMarathonAndAgents } from './rule.ts'
import { emptyFileRule, notStrictJsonRule, riskLintRules, unparsableFileRule } from './rules/index.ts'
import { validationIssueToLintProblem } from './rules/marathon.ts'
import { normalizeAppOrPod } from './workload.ts'

/** One finding, as `--json` prints it. Scripts rely on the field names. */
export interface LintFinding extends Problem {
  readonly rule: string
  readonly severity: Severity
  readonly app: string
  readonly file: string
  readonly line: number
  readonly path: string
  readonly message: string
  readonly suggestion: string
}

/** The input to lint: a file, or a definition from the running cluster. */
export interface LintSource extends DocumentWithSourcePositions {
  readonly file: string
}

export interface LintResult {
  readonly findings: readonly LintFinding[]
  /** Automatic fixes. They never change how an app runs. */
  readonly fixes: readonly LintFix[]
  readonly workloads: number
}

/** The most findings for one source. The JSON for more would exceed the maximum string length. */
const maxFindings = 1_000_000

const reportWholeFile = (
  { id: ruleId, severity }: LintRuleInfo,
  { file: filePath, line, message, suggestion }: Pick<LintFinding, 'file' | 'line' | 'message' | 'suggestion'>,
): LintResult => ({
  findings: [{ rule: ruleId, severity, app: '', file: filePath, line, path: '', message, suggestion }],
  fixes: [],
  workloads: 0,
})

export const reportUnparsableFile = ({ file, line, message }: UnparsableFile): LintResult =>
  reportWholeFile(unparsableFileRule, {
    file,
    line,
    message: `The file can't be read: ${message}.`,
    suggestion: 'correct it, then check again',
  })

export const reportEmptyFile = (filePath: string): LintResult =>
  reportWholeFile(emptyFileRule, {
    file: filePath,
    line: 1,
    message: 'The file is empty.',
    suggestion: 'write its definition again, or remove the file',
  })

function findNotStrictJson({ file, notStrictJson }: LintSource): readonly LintFinding[] {
  if (!notStrictJson) return []

  return reportWholeFile(notStrictJsonRule, {
    file,
    line: notStrictJson.line,
    message: `The file has ${notStrictJson.message}, which JSON does not allow.`,
    suggestion: 'remove it, if other tools read this file',
  }).findings
}

/**
 * Checks one source against all rules.
 * @throws DcosctlError USAGE if there are too many findings
 */
export function lintDefinitions(
  source: LintSource,
  exceptions: LintExceptions,
  liveCluster?: LiveMarathonAndAgents,
): LintResult {
  const rootValue = new DefinitionValueWithPath(source.value)
  const definitions = findDefinitions(rootValue)
  const appAndPodDefinitions = definitions.filter(definition => definition.kind !== 'group')
  const findings: LintFinding[] = [...findNotStrictJson(source)]
  const fixes: LintFix[] = []
  const addFinding = (
    appId: string,
    { id: ruleId, severity }: LintRuleInfo,
    { field, message, suggestion, fixes: problemFixes = [] }: LintProblem,
  ) => {
    if (exceptions.allow(ruleId, appId, String(field.path.at(-1)))) return
    findings.push({
      rule: ruleId,
      severity,
      app: appId,
      file: source.file,
      line: source.lineOf(field.path),
      path: formatValuePath(field.path),
      message,
      suggestion,
    })
    fixes.push(...problemFixes)
    if (findings.length > maxFindings)
      throw usageError(`${source.file} has more than a million findings.`, 'check fewer apps at a time')
  }
  for (const validationIssue of findMarathonValidationIssues(definitions, liveCluster)) {
    const ruleAndProblem = validationIssueToLintProblem(validationIssue, liveCluster)
    if (ruleAndProblem) addFinding(validationIssue.owner.id, ...ruleAndProblem)
  }
  // One at a time: together they would take more memory than the file.
  for (const normalizedAppOrPod of appAndPodDefinitions.values().map(normalizeAppOrPod))
    for (const rule of riskLintRules)
      for (const problem of rule.find(normalizedAppOrPod, liveCluster)) addFinding(normalizedAppOrPod.id, rule, problem)
  return {
    findings: findings.toSorted((a, b) => a.line - b.line),
    fixes,
    workloads: appAndPodDefinitions.length || definitions.length,
  }
}
