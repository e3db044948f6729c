// Runs `apps lint` on files with their exceptions, or on running apps.

import { realpath, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { DcosctlError, usageError } from '../../../base/errors.ts'
import { writeFileAtomically } from '../../../base/files/atomic-write.ts'
import { encodeText } from '../../../base/files/text-file.ts'
import { isSeverityAtLeast, type Severity } from '../../../base/findings.ts'
import { findClosestWord } from '../../../base/text/closest-word.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { toSubmittableDefinition } from '../../../clients/marathon/definition.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { fetchLiveMarathonAndAgents, noAppDefinitionsError } from '../app-sources.ts'
import { type DefinitionFile, isEmptyDefinitionFile, iterateDefinitionFiles, type UnparsableFile } from '../files.ts'
import { createExceptionsLookup, type LintExceptions, mergeLintExceptions, readLintExceptions } from './exceptions.ts'
import { applyLintFixes } from './fix.ts'
import {
  type LintFinding,
  type LintResult,
  type LintSource,
  lintDefinitions,
  reportEmptyFile,
  reportUnparsableFile,
} from './lint.ts'
import type { LintRuleInfo, LiveMarathonAndAgents } from './rule.ts'
import { allLintRules, emptyFileRule } from './rules/index.ts'
import { marathonValidationRules } from './rules/marathon.ts'

type Result = Pick<LintResult, 'findings' | 'workloads'>

const merge = (lintResults: readonly Result[]): Result => ({
  findings: lintResults.flatMap(({ findings }) => findings),
  workloads: lintResults.reduce((workloadCount, { workloads }) => workloadCount + workloads, 0),
})

interface Options {
  /** The path of an extra exceptions file, used in addition to those next to the definitions. */
  readonly exceptions?: string | undefined
  readonly fix?: boolean
  readonly liveCluster?: LiveMarathonAndAgents
}

/**
 * Lints all definitions in the given files and folders.
 * @throws DcosctlError USAGE if a file can't be read, or none has a definition
 */
export async function lintAppFiles(
  paths: readonly string[],
  { exceptions: exceptionsPath, fix = false, liveCluster }: Options = {},
): Promise<Result> {
  if (paths.length === 0)
    throw usageError(
      'Name a file or a folder.',
      'dcosctl apps lint FILE',
      suggest`or check what runs:  dcosctl apps lint --live`,
    )
  const fileResults: Result[] = []
  for await (const lintFile of readLintSources(paths, await readLintExceptions(exceptionsPath))) {
    if ('message' in lintFile) fileResults.push(reportUnparsableFile(lintFile))
    else if (isEmptyDefinitionFile(lintFile)) fileResults.push(reportEmptyFile(lintFile.file))
    else fileResults.push(lintDefinitions(fix ? await fixFile(lintFile) : lintFile, lintFile.exceptions, liveCluster))
  }
  const mergedResult = merge(fileResults)
  const emptyFiles = mergedResult.findings.filter(({ rule }) => rule === emptyFileRule.id).map(({ file }) => file)
  if (mergedResult.workloads > 0 || mergedResult.findings.length > emptyFiles.length) return mergedResult
  throw noAppDefinitionsError(paths, emptyFiles)
}

/**
 * Applies the automatic fixes to the file on disk.
 * @throws DcosctlError USAGE if it is a pipe
 */
async function fixFile(lintSourceFile: LintSourceFile): Promise<LintSourceFile> {
  const { fixes } = lintDefinitions(lintSourceFile, lintSourceFile.exceptions)
  const fixedFile = fixes.length > 0 ? applyLintFixes(lintSourceFile, fixes) : undefined
  if (!fixedFile) return lintSourceFile
  const realPath = await realpath(lintSourceFile.file)
  const fileStats = await stat(realPath)
  if (!fileStats.isFile()) throw usageError(`${lintSourceFile.file} is not a file, so --fix can't correct it.`)
  await writeFileAtomically(realPath, encodeText(fixedFile.text, fixedFile.encoding), fileStats.mode & 0o777)
  return { ...lintSourceFile, ...fixedFile }
}

/** Lints the files against the cluster's agents, or all running apps if no files are given. */
export async function lintAgainstCluster(
  ctx: ClusterContext,
  paths: readonly string[],
  { exceptions: exceptionsPath }: Pick<Options, 'exceptions'> = {},
): Promise<Result> {
  const lintExceptions = await readLintExceptions(exceptionsPath)
  const liveCluster = await fetchLiveMarathonAndAgents(ctx)
  if (paths.length > 0) return lintAppFiles(paths, { exceptions: exceptionsPath, liveCluster })
  // Apps that already run together can't conflict, so lint each one alone.
  return merge(
    liveCluster.apps.map(app =>
      lintDefinitions(runningAppToLintSource(app), lintExceptions, { ...liveCluster, apps: [app], groups: [] }),
    ),
  )
}

export function lintFindingsError(findings: readonly LintFinding[], minSeverity: Severity): DcosctlError | undefined {
  // Treat `depends-on-cluster` as a note: a valid definition must not fail in a CI that can't reach its cluster.
  const failingFindings = findings.filter(({ rule, severity: findingSeverity }) =>
    isSeverityAtLeast(rule === marathonValidationRules.cluster.id ? 'note' : findingSeverity, minSeverity),
  )
  if (failingFindings.length === 0) return undefined
  const findingCountPhrase = failingFindings.length === 1 ? 'is 1 finding' : `are ${failingFindings.length} findings`
  return new DcosctlError('CHECK_FAILED', {
    what: `There ${findingCountPhrase} of severity ${minSeverity}${minSeverity === 'error' ? '' : ' or worse'}.`,
  })
}

/** Returns a lint rule's id, severity and explanation. @throws DcosctlError USAGE if there is no such rule */
export function explainLintRule(ruleId: string): LintRuleInfo {
  const matchingRule = allLintRules.find(candidate => candidate.id === ruleId)
  if (matchingRule) return { id: matchingRule.id, severity: matchingRule.severity, why: matchingRule.why }
  const ruleIds = allLintRules.map(knownRule => knownRule.id)
  const closestRuleId = findClosestWord(ruleId, ruleIds)
  throw usageError(
    `There is no rule ${ruleId}.`,
    ...(closestRuleId === undefined ? [] : [suggest`did you mean this?  dcosctl apps lint --explain ${closestRuleId}`]),
    `one of: ${ruleIds.join(', ')}`,
  )
}

interface LintSourceFile extends DefinitionFile {
  readonly exceptions: LintExceptions
}

/**
 * Yields each file with its exceptions. Those in `baseExceptions` apply to all files.
 * @throws DcosctlError USAGE if a file can't be read
 */
async function* readLintSources(
  paths: readonly string[],
  baseExceptions: LintExceptions,
): AsyncGenerator<LintSourceFile | UnparsableFile> {
  for (const fileOrFolderPath of paths) {
    const findFolderExceptions = createExceptionsLookup(fileOrFolderPath)
    for await (const definitionFile of iterateDefinitionFiles([fileOrFolderPath])) {
      const exceptions = mergeLintExceptions(baseExceptions, await findFolderExceptions(dirname(definitionFile.file)))
      yield 'message' in definitionFile ? definitionFile : { ...definitionFile, exceptions }
    }
  }
}

/** Returns a running app as it would appear in a file, without the fields that Marathon adds. */
const runningAppToLintSource = ({ definition }: AppOrPod): LintSource => ({
  file: 'live',
  value: toSubmittableDefinition(definition),
  lineOf: () => 1,
  rangeOf: () => undefined,
  nameRangeOf: () => undefined,
})
