// Reads the input of `apps lint`: files with their exceptions, or running apps.

import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { wrongUsage } from '../../../base/errors.ts'
import { leadsOut } from '../../../base/files/leads-out.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { definitionOf } from '../../../clients/marathon/definition.ts'
import { agentOffers } from '../../../clients/mesos/agent-offers.ts'
import type { World } from '../../../cluster/context/world.ts'
import { leadingMesos } from '../../../cluster/discovery/mesos-leader.ts'
import { liveMarathon } from '../app-sources.ts'
import { type BrokenFile, type DefinitionFile, definitionFiles, exceptionsFile, readText } from '../files.ts'
import { type Exceptions, either, noExceptions, parseExceptions } from './exceptions.ts'
import type { LintSource } from './lint.ts'
import type { LiveCluster } from './rule.ts'

export interface SourceFile extends DefinitionFile {
  readonly exceptions: Exceptions
}

/**
 * Yields each file with its exceptions. Those in `given` apply to all files.
 * @throws DcosctlError USAGE if a file can't be read
 */
export async function* readSources(
  paths: readonly string[],
  given: Exceptions,
): AsyncGenerator<SourceFile | BrokenFile> {
  for (const path of paths) {
    const exceptionsFor = exceptionsWithin(path)
    for await (const file of definitionFiles([path])) {
      const exceptions = either(given, await exceptionsFor(dirname(file.file)))
      yield 'says' in file ? file : { ...file, exceptions }
    }
  }
}

/**
 * Looks up the exceptions of a folder and its parents, up to the `named` path. A file that somebody else put higher up
 * must not hide findings.
 */
function exceptionsWithin(named: string): (folder: string) => Promise<Exceptions> {
  const known = new Map<string, Exceptions>()
  const find = async (folder: string): Promise<Exceptions> => {
    const before = known.get(folder)
    if (before) return before
    const own = await exceptionsIn(folder)
    // The relative path is `..` if `named` is a file in this folder.
    const isTop = ['', '..'].includes(relative(named, folder))
    const found = isTop ? own : either(own, await find(dirname(folder)))
    known.set(folder, found)
    return found
  }
  return find
}

async function exceptionsIn(folder: string): Promise<Exceptions> {
  const path = join(folder, exceptionsFile)
  if (!existsSync(path)) return noExceptions
  if (await leadsOut(folder, path)) throw wrongUsage(`${path} is a link that leads out of its folder.`)
  return readExceptions(path)
}

/**
 * Reads an exceptions file, if a path is given.
 * @throws DcosctlError USAGE if it can't be read
 */
export const readExceptions = async (path: string | undefined): Promise<Exceptions> =>
  path === undefined ? noExceptions : parseExceptions(await readText(path), path)

export async function liveCluster(world: World): Promise<LiveCluster> {
  const [marathon, agents] = await Promise.all([liveMarathon(world), leadingMesos(world).then(agentOffers)])
  return { ...marathon, agents }
}

/** Returns a running app as it would appear in a file, without the fields that Marathon adds. */
export const runningSource = ({ definition }: AppOrPod): LintSource => ({
  file: 'live',
  value: definitionOf(definition),
  lineOf: () => 1,
  rangeOf: () => undefined,
  nameRangeOf: () => undefined,
})
