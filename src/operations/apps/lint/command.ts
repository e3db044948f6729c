// Runs `apps lint`.

import { realpath, stat } from 'node:fs/promises'
import { DcosctlError, wrongUsage } from '../../../base/errors.ts'
import { writeWhole } from '../../../base/files/whole-file.ts'
import { isAtLeast, type Severity } from '../../../base/severity.ts'
import { closest } from '../../../cli/did-you-mean.ts'
import type { ConfigFlag } from '../../../cluster/context/open-store.ts'
import type { World } from '../../../cluster/context/world.ts'
import { withWorld } from '../../../cluster/open.ts'
import { noDefinitions } from '../app-sources.ts'
import { applyFixes } from './fix.ts'
import { type Linted, type LintFinding, lint, lintBroken } from './lint.ts'
import type { Explained, LiveCluster } from './rule.ts'
import { explained } from './rules/index.ts'
import { marathonRules } from './rules/marathon.ts'
import { liveCluster, readExceptions, readSources, runningSource, type SourceFile } from './sources.ts'

type Result = Pick<Linted, 'findings' | 'workloads'>

const merge = (all: readonly Result[]): Result => ({
  findings: all.flatMap(({ findings }) => findings),
  workloads: all.reduce((sum, { workloads }) => sum + workloads, 0),
})

interface Options {
  /** The path of an extra exceptions file, used in addition to those next to the definitions. */
  readonly exceptions?: string | undefined
  readonly fix?: boolean
  readonly cluster?: LiveCluster
}

/**
 * Lints all definitions in the given files and folders.
 * @throws DcosctlError USAGE if a file can't be read, or none has a definition
 */
export async function lintFiles(
  paths: readonly string[],
  { exceptions, fix = false, cluster }: Options = {},
): Promise<Result> {
  if (paths.length === 0)
    throw wrongUsage(
      'Name a file or a folder.',
      'dcosctl apps lint FILE',
      'or check what runs:  dcosctl apps lint --live',
    )
  const results: Result[] = []
  for await (const source of readSources(paths, await readExceptions(exceptions))) {
    if ('says' in source) results.push(lintBroken(source))
    else results.push(lint(fix ? await corrected(source) : source, source.exceptions, cluster))
  }
  const result = merge(results)
  if (result.workloads > 0 || result.findings.length > 0) return result
  throw noDefinitions(paths)
}

/**
 * Applies the automatic fixes to the file on disk.
 * @throws DcosctlError USAGE if it is a pipe
 */
async function corrected(source: SourceFile): Promise<SourceFile> {
  const { fixes } = lint(source, source.exceptions)
  const fixed = fixes.length > 0 ? applyFixes(source, fixes) : undefined
  if (!fixed) return source
  const file = await realpath(source.file)
  const its = await stat(file)
  if (!its.isFile()) throw wrongUsage(`${source.file} is not a file, so --fix can't correct it.`)
  await writeWhole(file, fixed.text, its.mode & 0o777)
  return { ...source, ...fixed }
}

/** Lints the files against the cluster's agents, or all running apps if no files are given. */
export const lintLive = (flags: ConfigFlag & Pick<Options, 'exceptions'>, paths: readonly string[]): Promise<Result> =>
  withWorld(flags, world => lintInCluster(world, paths, flags))

export async function lintInCluster(
  world: World,
  paths: readonly string[],
  { exceptions }: Pick<Options, 'exceptions'> = {},
): Promise<Result> {
  const allowed = await readExceptions(exceptions)
  const cluster = await liveCluster(world)
  if (paths.length > 0) return lintFiles(paths, { exceptions, cluster })
  // Apps that already run together can't conflict, so lint each one alone.
  return merge(cluster.apps.map(app => lint(runningSource(app), allowed, { ...cluster, apps: [app], groups: [] })))
}

export function ruleBroken(findings: readonly LintFinding[], least: Severity): DcosctlError | undefined {
  // Treat `depends-on-cluster` as a note: a valid definition must not fail in a CI that can't reach its cluster.
  const grave = findings.filter(({ rule, severity }) =>
    isAtLeast(rule === marathonRules.cluster.id ? 'note' : severity, least),
  )
  if (grave.length === 0) return undefined
  const count = grave.length === 1 ? 'is 1 finding' : `are ${grave.length} findings`
  return new DcosctlError('CHECK_FAILED', {
    what: `There ${count} of severity ${least}${least === 'error' ? '' : ' or worse'}.`,
  })
}

/** @throws DcosctlError USAGE if there is no such rule */
export function explainRule(id: string): Explained {
  const found = explained.find(rule => rule.id === id)
  if (found) return { id: found.id, severity: found.severity, why: found.why }
  const meant = closest(
    id,
    explained.map(rule => rule.id),
  )
  throw wrongUsage(
    `There is no rule ${id}.`,
    ...(meant === undefined ? [] : [`did you mean this?  dcosctl apps lint --explain ${meant}`]),
    `one of: ${explained.map(rule => rule.id).join(', ')}`,
  )
}
