// What `check` warns of in a member's settings, and a plan in the planned ones. Pure.

import { parsePurgeInterval, type ZooSettings } from '../../formats/zookeeper/zoo-cfg.ts'

export const isTemporaryFolder = (folder: string): boolean => /^\/(tmp|var\/tmp|run|dev\/shm)(\/|$)/.test(folder)

export function hasAutopurge(settings: ZooSettings): boolean {
  const interval = parsePurgeInterval(settings.get('autopurge.purgeInterval') ?? '')
  if (!interval) return false
  // The server multiplies in 32 bits, so 30d becomes negative, and it never purges.
  return (interval.hasUnit ? interval.ms | 0 : interval.ms) > 0
}
