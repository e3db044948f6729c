// Finds the settings that only a newer ZooKeeper reads. Pure.

import { readsSettingsOf310 } from '../../cluster/ensemble/releases.ts'
import { parsePurgeInterval, type ZooCfgServer, type ZooSettings } from '../../formats/zookeeper/zoo-cfg.ts'

interface WrittenSettings {
  readonly settings: ZooSettings
  readonly servers: readonly ZooCfgServer[]
}

/** Says for each such setting what this version would do with it. */
export function listSettingsTooNewFor(version: string, { settings, servers }: WrittenSettings): readonly string[] {
  if (readsSettingsOf310(version)) return []
  const problems: string[] = []

  const purgeInterval = settings.get('autopurge.purgeInterval') ?? ''
  if (parsePurgeInterval(purgeInterval)?.hasUnit)
    problems.push(`${version} does not start with autopurge.purgeInterval=${purgeInterval}, and takes only whole hours`)

  // QuorumPeer.java of 3.9 reads a client address only from a line with two parts.
  if (servers.some(({ secureClientPort }) => secureClientPort !== undefined))
    problems.push(
      `${version} opens neither client port of a server's line that has two, and takes the TLS port only as secureClientPort`,
    )
  return problems
}
