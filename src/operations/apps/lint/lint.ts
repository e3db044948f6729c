// Checks app definitions against the rules.

import { wrongUsage } from '../../../base/errors.ts'
import type { Severity } from '../../../base/severity.ts'
import { LocatedValue } from '../../../clients/marathon/located-value.ts'
import { type LocatedText, sayPath } from '../../../formats/located-text.ts'
import { groupBodiesIn } from '../definitions.ts'
import type { BrokenFile } from '../files.ts'
import type { Exceptions } from './exceptions.ts'
import type { Fix } from './fix.ts'
import { objectionsIn } from './objections.ts'
import type { Explained, LiveCluster, RuleProblem } from './rule.ts'
import { brokenFile, riskRules } from './rules/index.ts'
import { problemOf } from './rules/marathon.ts'
import { workloadsIn } from './workload.ts'

/** One finding, as `--json` prints it. Scripts rely on the field names. */
export interface LintFinding {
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
export interface LintSource extends LocatedText {
  readonly file: string
}

export interface Linted {
  readonly findings: readonly LintFinding[]
  /** Automatic fixes. They never change how an app runs. */
  readonly fixes: readonly Fix[]
  readonly workloads: number
}

/** The JSON for more findings would exceed the maximum string length. */
const mostFindings = 1_000_000

export const lintBroken = ({ file, line, says }: BrokenFile): Linted => ({
  findings: [
    {
      rule: brokenFile.id,
      severity: brokenFile.severity,
      app: '',
      file,
      line,
      path: '',
      message: `The file can't be read: ${says}.`,
      suggestion: 'correct it, then check again',
    },
  ],
  fixes: [],
  workloads: 0,
})

/**
 * Checks one source against all rules.
 * @throws DcosctlError USAGE if there are too many findings
 */
export function lint(source: LintSource, exceptions: Exceptions, cluster?: LiveCluster): Linted {
  const file = new LocatedValue(source.value)
  const workloads = workloadsIn(file)
  const [findings, fixes]: [LintFinding[], Fix[]] = [[], []]
  const add = (
    app: string,
    { id: rule, severity }: Explained,
    { at, message, suggestion, fixes: its = [] }: RuleProblem,
  ) => {
    if (exceptions.allow(rule, app)) return
    findings.push({
      rule,
      severity,
      app,
      file: source.file,
      line: source.lineOf(at.path),
      path: sayPath(at.path),
      message,
      suggestion,
    })
    fixes.push(...its)
    if (findings.length > mostFindings)
      throw wrongUsage(`${source.file} has more than a million findings.`, 'check fewer apps at a time')
  }
  for (const objection of objectionsIn(file, cluster)) {
    const found = problemOf(objection, cluster)
    if (found) add(objection.of.id, ...found)
  }
  for (const workload of workloads)
    for (const rule of riskRules) for (const problem of rule.find(workload, cluster)) add(workload.id, rule, problem)
  return {
    findings: findings.toSorted((a, b) => a.line - b.line),
    fixes,
    workloads: workloads.length || groupBodiesIn(file).length,
  }
}
