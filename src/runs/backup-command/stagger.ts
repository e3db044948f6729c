// Delays the start of backups differently on each host and for each cluster. Pure.
import { createHash } from 'node:crypto'

/** Returns a delay below `maxDelaySeconds`. It is the same every night, so that backups stay a day apart. */
export function computeStaggerSeconds(clusterId: string, host: string, maxDelaySeconds: number): number {
  const digest = createHash('sha256').update(`${clusterId}\0${host}`).digest()
  return Math.floor((digest.readUInt32BE(0) / 2 ** 32) * maxDelaySeconds)
}
