// Reads the input of `apps lint`: files with their exceptions, or running apps.

import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { usageError } from '../../../base/errors.ts'
import { resolvesOutsideFolder } from '../../../base/files/resolves-outside.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { toSubmittableDefinition } from '../../../clients/marathon/definition.ts'
import { fetchAgentCapacities } from '../../../clients/mesos/agent-offers.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getMesosLeaderClient } from '../../../cluster/discovery/mesos-leader.ts'
import { fetchLiveMarathonState } from '../app-sources.ts'
import {
  type DefinitionFile,
  iterateDefinitionFiles,
  lintExceptionsFileName,
  readDefinitionText,
  type UnparsableFile,
} from '../files.ts'
import { type LintExceptions, mergeLintExceptions, noLintExceptions, parseLintExceptions } from './exceptions.ts'
import type { LintSource } from './lint.ts'
import type { LiveMarathonAndAgents } from './rule.ts'

export interface LintSourceFile extends DefinitionFile {
  readonly exceptions: LintExceptions
}

/**
 * Yields each file with its exceptions. Those in `given` apply to all files.
 * @throws DcosctlError USAGE if a file can't be read
 */
export async function* readLintSources(
  paths: readonly string[],
  given: LintExceptions,
): AsyncGenerator<LintSourceFile | UnparsableFile> {
  for (const path of paths) {
    const exceptionsFor = createExceptionsLookup(path)
    for await (const file of iterateDefinitionFiles([path])) {
      const exceptions = mergeLintExceptions(given, await exceptionsFor(dirname(file.file)))
      yield 'says' in file ? file : { ...file, exceptions }
    }
  }
}

/**
 * Returns a function that looks up the lint exceptions of a folder and its parents, up to the path that the user named.
 * A file that somebody else put higher up must not hide findings.
 */
function createExceptionsLookup(named: string): (folder: string) => Promise<LintExceptions> {
  const known = new Map<string, LintExceptions>()
  const find = async (folder: string): Promise<LintExceptions> => {
    const before = known.get(folder)
    if (before) return before
    const own = await readFolderExceptions(folder)
    // Stop at the path that the user named. The relative path is `..` if `named` is a file in this folder.
    const isTop = ['', '..'].includes(relative(named, folder))
    const exceptions = isTop ? own : mergeLintExceptions(own, await find(dirname(folder)))
    known.set(folder, exceptions)
    return exceptions
  }
  return find
}

async function readFolderExceptions(folder: string): Promise<LintExceptions> {
  const path = join(folder, lintExceptionsFileName)
  if (!existsSync(path)) return noLintExceptions
  if (await resolvesOutsideFolder(folder, path)) throw usageError(`${path} is a link that leads out of its folder.`)
  return readLintExceptions(path)
}

/**
 * Reads an exceptions file, if a path is given.
 * @throws DcosctlError USAGE if it can't be read
 */
export const readLintExceptions = async (path: string | undefined): Promise<LintExceptions> =>
  path === undefined ? noLintExceptions : parseLintExceptions((await readDefinitionText(path)).text, path)

export async function fetchLiveMarathonAndAgents(ctx: ClusterContext): Promise<LiveMarathonAndAgents> {
  const [marathon, agents] = await Promise.all([
    fetchLiveMarathonState(ctx),
    getMesosLeaderClient(ctx).then(fetchAgentCapacities),
  ])
  return { ...marathon, agents }
}

/** Returns a running app as it would appear in a file, without the fields that Marathon adds. */
export const runningAppToLintSource = ({ definition }: AppOrPod): LintSource => ({
  file: 'live',
  value: toSubmittableDefinition(definition),
  lineOf: () => 1,
  rangeOf: () => undefined,
  nameRangeOf: () => undefined,
})
