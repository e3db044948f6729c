// Finds the jars of several ZooKeeper releases on a server's class path, as an archive leaves them that is unpacked over
// an installation. The order of their names then decides which one runs.
import { basename, resolve } from 'node:path/posix'
import { formatFullList } from '../../base/text/format.ts'
import type { ScriptHost } from '../../clients/ssh/host.ts'
import { listClassPath, type ZookeeperProcess } from './processes.ts'

const listJarsScript = 'for folder; do ls -- "$folder"; done 2>/dev/null'

export const removeOtherReleaseAdvice =
  'move the jars of the release that you do not want out of its folder, then restart'

/** Returns undefined if there is one release. Of a container, it sees only the jars that the class path names. */
export async function describeMixedReleases(
  host: ScriptHost,
  process: ZookeeperProcess | undefined,
): Promise<string | undefined> {
  if (!process) return undefined
  const entries = listClassPath(process)
  const folders = entries.flatMap(entry => (entry.endsWith('*') ? resolve(process.cwd, entry.slice(0, -1)) : []))
  const options = { purpose: 'listing its jars', runAs: { user: process.user }, args: folders, timeoutMs: 30_000 }
  const listed = folders.length > 0 && !process.image ? (await host.run(listJarsScript, options)).stdout : ''
  const jars = [...new Set([...entries.map(entry => basename(entry)), ...listed.split('\n')])].toSorted()
  const jarsByRelease = Map.groupBy(jars, jar => /^zookeeper-(?:jute-)?(\d+\.\d+\.\d+)\.jar$/.exec(jar)?.[1])
  jarsByRelease.delete(undefined)
  if (jarsByRelease.size < 2) return undefined
  return `its class path has ${formatFullList([...jarsByRelease.values()].flat())}`
}
