// Combines what is known about a backup with the result of another verification. Pure.
import { checksumsFileName, type Manifest } from './manifest.ts'
import { type VerificationLevel, type VerificationRecord, verificationLevels } from './verified.ts'
import type { DamagedObject } from './verify-backup.ts'

type Failure = Omit<NonNullable<VerificationRecord['failed']>, 'at'>

export interface VerificationOutcome {
  readonly backup: string
  readonly clusterId: string
  readonly verifiedAt: string
  /** The highest level that succeeded, if any. */
  readonly reached: VerificationLevel | undefined
  readonly failure: Failure | undefined
}

const rank = (verificationLevel: VerificationLevel): number => verificationLevels.indexOf(verificationLevel)

/**
 * Returns the updated record. A success also counts for all lower levels, and a failure for all higher ones. Other
 * levels are unchanged.
 */
export function mergeVerificationResult(
  before: VerificationRecord | undefined,
  newVerification: VerificationOutcome,
): VerificationRecord {
  const { backup, clusterId, verifiedAt: at, reached, failure: newFailure } = newVerification
  const levelAndTimePairs = verificationLevels.map((level): readonly [VerificationLevel, string | undefined] => {
    if (reached && rank(level) <= rank(reached)) return [level, at]
    if (newFailure && rank(level) >= rank(newFailure.level)) return [level, undefined]
    return [level, before?.reached[level]]
  })
  const keptFailure = before?.failed && (!reached || rank(before.failed.level) > rank(reached)) ? before.failed : null
  return {
    format: 'dcosctl-verified',
    version: 1,
    backup,
    clusterId,
    reached: Object.fromEntries(levelAndTimePairs.filter(([, levelVerifiedAt]) => levelVerifiedAt !== undefined)),
    failed: newFailure ? { at, ...newFailure, why: newFailure.why.slice(0, maxReasonChars) } : keptFailure,
  }
}

/** The stored reason is cut to this length. The full text was shown when the failure happened. */
const maxReasonChars = 2000

/** Describes what a verification has found. A finding about the backup as a whole may concern any object. */
export function describeFindings(
  findings: readonly DamagedObject[],
  manifest: Manifest | undefined,
): Pick<Failure, 'why' | 'objects'> {
  const why = findings.map(({ object, fault, observed }) => `${object}: ${fault}: ${observed}`).join('; ')
  const objects =
    manifest?.objects.flatMap(({ name }) => (findings.some(({ object }) => object === name) ? name : [])) ?? []
  const isBesideObjects = findings.some(({ object, fault }) => object === checksumsFileName || fault === 'surplus')
  return objects.length > 0 || isBesideObjects ? { why, objects } : { why }
}

export const listFailedObjects = ({ objects: failed }: Failure, { objects }: Manifest): readonly string[] =>
  objects.map(({ name }) => name).filter(name => failed?.includes(name) ?? true)

/** The highest level reached, and when. */
export function getHighestVerifiedLevel({
  reached: reachedAtByLevel,
}: VerificationRecord): { readonly level: VerificationLevel; readonly at: string } | undefined {
  const highestLevel = verificationLevels.findLast(candidateLevel => reachedAtByLevel[candidateLevel] !== undefined)
  const verifiedAt = highestLevel && reachedAtByLevel[highestLevel]
  return highestLevel && verifiedAt ? { level: highestLevel, at: verifiedAt } : undefined
}
