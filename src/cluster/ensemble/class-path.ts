// Finds the jars of several ZooKeeper releases on a server's class path, as an archive leaves them that is unpacked over
// an installation. The order of their names then decides which one runs.
import { basename, resolve } from 'node:path/posix'
import { readScript } from '../../base/shell/script.ts'
import { formatFullList } from '../../base/text/format.ts'
import type { ScriptHost } from '../../clients/ssh/host.ts'
import { listClassPath, type ZookeeperProcess } from './processes.ts'

export const listJarsScript = readScript(import.meta, 'scripts/list-jars.sh')
const listOpenFilesScript = 'find "/proc/$1/fd" -type l -printf "%l\\n"'

export const removeOtherReleaseAdvice =
  'move the jars of the release that you do not want out of its folder, then restart'

/** Returns undefined if there is one release. */
export async function describeMixedReleases(
  host: ScriptHost,
  process: ZookeeperProcess | undefined,
): Promise<string | undefined> {
  if (!process) return undefined
  const paths = await listJars(host, process)
  const jars = [...new Set(paths.map(path => basename(path)))].toSorted()
  const jarsByRelease = Map.groupBy(jars, jar => /^zookeeper-(?:jute-)?(\d+\.\d+\.\d+)\.jar$/.exec(jar)?.[1])
  jarsByRelease.delete(undefined)
  if (jarsByRelease.size < 2) return undefined
  return `its class path has ${formatFullList([...jarsByRelease.values()].flat())}`
}

/** A class path may name jars that don't exist. A container's paths are not the host's, so there the open files count. */
async function listJars(host: ScriptHost, process: ZookeeperProcess): Promise<readonly string[]> {
  const options = { purpose: 'listing its jars', timeoutMs: 30_000 }
  const entries = listClassPath(process).map(entry => resolve(process.cwd, entry))
  const { stdout } = process.image
    ? await host.run(listOpenFilesScript, { ...options, runAs: 'root-if-allowed', args: [String(process.pid)] })
    : await host.run(listJarsScript, { ...options, runAs: { user: process.user }, args: entries })
  return stdout.split('\n')
}
