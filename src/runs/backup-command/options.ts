// Parses the flags of automatic backups.

import { createHash } from 'node:crypto'
import { hostname } from 'node:os'
import { parseDurationFlag } from '../../cluster/config/duration-flag.ts'
import type { RunDisplayFlags } from '../../runs/drive.ts'
import type { BusyPolicy } from './when-not-busy.ts'

export interface ScheduledBackupOptions {
  readonly skipIfBusy?: boolean | undefined
  readonly waitIfBusy?: string | undefined
  readonly startWithin?: string | undefined
}

/**
 * Parses `--wait-if-busy` and `--skip-if-busy`.
 * @throws DcosctlError USAGE
 */
export function parseBusyPolicy(options: ScheduledBackupOptions): BusyPolicy {
  const waitFlag = options.waitIfBusy
  if (waitFlag !== undefined) return { kind: 'skip', timeoutSeconds: parseDurationFlag('wait-if-busy', waitFlag) }
  return options.skipIfBusy ? { kind: 'skip', timeoutSeconds: 0 } : { kind: 'refuse' }
}

/**
 * Returns this host's start delay for `--start-within`, or 0 without that flag.
 * @throws DcosctlError USAGE
 */
export function getStartDelaySeconds(options: ScheduledBackupOptions, clusterId: string): number {
  const startWithinText = options.startWithin
  return startWithinText === undefined
    ? 0
    : computeStaggerSeconds(clusterId, hostname(), parseDurationFlag('start-within', startWithinText))
}

/** Returns true if only failures are printed: with `--quiet`, or by default without a terminal, as in cron. */
export const isQuietRun = ({ quiet, progress }: RunDisplayFlags): boolean =>
  quiet || (progress === undefined && process.stderr.isTTY !== true)

/** Returns a delay that differs by host and cluster. It is the same each time, so that backups stay a day apart. */
export function computeStaggerSeconds(clusterId: string, hostName: string, maxDelaySeconds: number): number {
  const clusterAndHostHash = createHash('sha256').update(`${clusterId}\0${hostName}`).digest()
  return Math.floor((clusterAndHostHash.readUInt32BE(0) / 2 ** 32) * maxDelaySeconds)
}
