// Combines what is known about a backup with the result of another verification. Pure.
import { checksumsFileName, type Manifest } from './manifest.ts'
import { type VerificationLevel, type VerificationRecord, verificationLevels } from './verified.ts'
import type { DamagedObject } from './verify-backup.ts'

export interface VerificationOutcome {
  readonly backup: string
  readonly clusterId: string
  readonly at: string
  /** The highest level that succeeded, if any. */
  readonly reached: VerificationLevel | undefined
  readonly failed: { readonly level: VerificationLevel; readonly why: string } | undefined
}

const rank = (level: VerificationLevel): number => verificationLevels.indexOf(level)

/**
 * Returns the updated record. A success also counts for all lower levels, and a failure for all higher ones. Other
 * levels are unchanged.
 */
export function mergeVerificationResult(
  before: VerificationRecord | undefined,
  outcome: VerificationOutcome,
): VerificationRecord {
  const { backup, clusterId, at, reached, failed } = outcome
  const levelTimes = verificationLevels.map((level): readonly [VerificationLevel, string | undefined] => {
    if (reached && rank(level) <= rank(reached)) return [level, at]
    if (failed && rank(level) >= rank(failed.level)) return [level, undefined]
    return [level, before?.reached[level]]
  })
  const stillFailed = before?.failed && (!reached || rank(before.failed.level) > rank(reached)) ? before.failed : null
  return {
    format: 'dcosctl-verified',
    version: 1,
    backup,
    clusterId,
    reached: Object.fromEntries(levelTimes.filter(([, verifiedAt]) => verifiedAt !== undefined)),
    failed: failed ? { at, level: failed.level, why: failed.why.slice(0, maxReasonChars) } : stillFailed,
  }
}

/** The stored reason is cut to this length. The full text was shown when the failure happened. */
const maxReasonChars = 2000

/**
 * Encodes the damaged objects' names in the failure text, because released versions reject a record with a new field.
 */
export const formatVerificationFindings = (damagedObjects: readonly DamagedObject[]): string =>
  damagedObjects.map(({ object, fault, saw }) => `${object}: ${fault}: ${saw}`).join('; ')

/**
 * Returns the manifest's objects that a failure text names. Returns all of them if the text was cut or names nothing
 * known.
 */
export function parseFailedObjectNames(failureText: string, { objects }: Manifest): readonly string[] {
  const allNames = objects.map(({ name }) => name)
  const isNamed = (name: string) => `; ${failureText}`.includes(`; ${name}: `)
  const failedNames = allNames.filter(isNamed)
  const isUnderstood = failedNames.length > 0 || isNamed(checksumsFileName) || failureText.includes(': surplus: ')
  return isUnderstood && failureText.length < maxReasonChars ? failedNames : allNames
}

/** The highest level reached, and when. */
export function getHighestVerifiedLevel({
  reached,
}: VerificationRecord): { readonly level: VerificationLevel; readonly at: string } | undefined {
  const level = verificationLevels.findLast(candidateLevel => reached[candidateLevel] !== undefined)
  const verifiedAt = level && reached[level]
  return level && verifiedAt ? { level, at: verifiedAt } : undefined
}
