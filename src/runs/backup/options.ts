// Parses the flags of automatic backups.

import { hostname } from 'node:os'
import { durationOf } from '../../cluster/config/duration-flag.ts'
import type { RunFlags } from '../../runs/drive.ts'
import type { WhenBusy } from '../../runs/when-not-busy.ts'
import { stagger } from './stagger.ts'

export interface NightFlags {
  readonly 'skip-if-busy'?: boolean | undefined
  readonly 'wait-if-busy'?: string | undefined
  readonly 'start-within'?: string | undefined
}

/** @throws DcosctlError USAGE */
export function whenBusy(flags: NightFlags): WhenBusy {
  const wait = flags['wait-if-busy']
  if (wait !== undefined) return { is: 'skip', timeoutSeconds: durationOf('wait-if-busy', wait) }
  return flags['skip-if-busy'] ? { is: 'skip', timeoutSeconds: 0 } : { is: 'refuse' }
}

/** @throws DcosctlError USAGE */
export function startsAfter(flags: NightFlags, clusterId: string): number {
  const within = flags['start-within']
  return within === undefined ? 0 : stagger(clusterId, hostname(), durationOf('start-within', within))
}

/** Without a terminal, as in cron, only failures are printed. */
export const isQuietRun = ({ quiet, progress }: RunFlags): boolean =>
  quiet || (progress === undefined && process.stderr.isTTY !== true)
