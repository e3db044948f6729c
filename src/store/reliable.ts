// Decides which backups are proven good, so that older ones may be removed. Pure.
import { listSome } from '../cluster/list-some.ts'
import { takenAt } from './manifest.ts'
import { type Signed, saySigned } from './signed.ts'
import type { SeenRecord } from './verified.ts'

/** A complete backup, and what speaks for and against it. */
export interface Evidence {
  readonly backup: string
  readonly signed: Signed
  /** Whether every object was read back from the store when it was taken. */
  readonly isReadBack: boolean
  /** When the store received its manifest, by the store's own clock. */
  readonly written: Date
  readonly verified: SeenRecord | undefined
  /** Objects of its manifest that the store lists as empty, or not at all. */
  readonly lost?: readonly string[]
}

/** Milliseconds between the clocks of control host and store. S3 refuses requests beyond this. */
const clocksMayDiffer = 15 * 60 * 1000

export interface Unreliable {
  /** A few words, the same for all backups with the same problem. */
  readonly brief: string
  readonly why: string
  /** It is not what was written. */
  readonly isDamaged?: true
}

/** Undefined if it counts. Only a person may remove a backup that does not. */
export function whyUnreliable(
  { backup, signed, isReadBack, written, verified, lost = [] }: Evidence,
  now: Date,
): Unreliable | undefined {
  if (signed.by === 'bad-signature') return { brief: 'badly signed', why: saySigned(signed), isDamaged: true }
  if (signed.by !== 'trusted') return { brief: unsigned[signed.by], why: saySigned(signed) }
  const latest = Math.min(now.getTime(), written.getTime()) + clocksMayDiffer
  if (takenAt(backup).getTime() > latest)
    return {
      brief: 'dated in the future',
      why: `dated later than it was written (${written.toISOString().slice(0, 16)}Z): a clock was wrong`,
    }
  const known = verified?.signed.by === 'trusted' ? verified : undefined
  if (known?.failed) {
    const { at, level, why } = known.failed
    return { brief: 'damaged', why: `verifying it failed at ${at} (${level}): ${why}`, isDamaged: true }
  }
  if (lost.length > 0) return { brief: 'damaged', why: sayLost(lost), isDamaged: true }
  if (!isReadBack && Object.keys(known?.reached ?? {}).length === 0)
    return { brief: 'never verified', why: 'it was never read back from the store' }
  return undefined
}

export const sayLost = (objects: readonly string[]): string => `the store has lost ${listSome(objects)}`

const unsigned = {
  nobody: 'not signed',
  'unknown-signer': 'signed by an unknown key',
} as const
