// Reads what `apps lint` checks: files with their exceptions, or running apps.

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

/** `given` count for all files. @throws DcosctlError USAGE for what can't be read */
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
 * Those of a folder and of the folders above, up to the one that was named. A file that somebody
 * else put above that must not hide findings.
 */
function exceptionsWithin(named: string): (folder: string) => Promise<Exceptions> {
  const known = new Map<string, Exceptions>()
  const find = async (folder: string): Promise<Exceptions> => {
    const before = known.get(folder)
    if (before) return before
    const own = await exceptionsIn(folder)
    // A named file lies below its folder.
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

/** @throws DcosctlError USAGE if it can't be read */
export const readExceptions = async (path: string | undefined): Promise<Exceptions> =>
  path === undefined ? noExceptions : parseExceptions(await readText(path), path)

export async function liveCluster(world: World): Promise<LiveCluster> {
  const [marathon, agents] = await Promise.all([liveMarathon(world), leadingMesos(world).then(agentOffers)])
  return { ...marathon, agents }
}

/** A definition as in a file, without Marathon's additions. */
export const runningSource = ({ definition }: AppOrPod): LintSource => ({
  file: 'live',
  value: definitionOf(definition),
  lineOf: () => 1,
  rangeOf: () => undefined,
  nameRangeOf: () => undefined,
})
