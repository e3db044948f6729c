// Refuses a restore or a recovery until the operator has accepted its risks by name.

import { type DcosctlError, refusedError } from '../../base/errors.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import { type AcceptedRisk, isAccepted } from '../../plan/types.ts'

export interface Risk {
  /** The `--accept` value. */
  readonly name: string
  /** The sentence that explains the risk. */
  readonly description: string
}

/**
 * Returns the acceptances of these risks, for the plan.
 * @throws DcosctlError REFUSED with all risks that are not accepted yet
 */
export function requireAccepted(risks: readonly Risk[], accepted: readonly AcceptedRisk[]): readonly AcceptedRisk[] {
  const openRisks = risks.filter(({ name }) => !isAccepted(accepted, name))
  if (openRisks.length === 0) return accepted.filter(({ what }) => risks.some(({ name }) => name === what))
  throw risksNotAcceptedError(openRisks, accepted)
}

export function risksNotAcceptedError(openRisks: readonly Risk[], accepted: readonly AcceptedRisk[]): DcosctlError {
  const names = [...new Set(openRisks.map(({ name }) => name))]
  const acceptFlags = names.map(name => shell`--accept ${name}`)
  return refusedError(
    openRisks.map(({ description }) => description),
    suggest`if you accept that, add:  ${acceptFlags} ${accepted.length === 0 ? shell`--reason '…'` : []}`,
  ).withMissingFlags(...names.map(value => ({ name: 'accept', value })))
}
