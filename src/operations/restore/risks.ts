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
  const unacceptedRisks = risks.filter(({ name }) => !isAccepted(accepted, name))
  if (unacceptedRisks.length === 0) return accepted.filter(({ what }) => risks.some(({ name }) => name === what))
  throw risksNotAcceptedError(unacceptedRisks, accepted)
}

export function risksNotAcceptedError(openRisks: readonly Risk[], accepted: readonly AcceptedRisk[]): DcosctlError {
  const riskNames = [...new Set(openRisks.map(({ name }) => name))]
  const acceptFlags = riskNames.map(name => shell`--accept ${name}`)
  return refusedError(
    openRisks.map(({ description }) => description),
    suggest`if you accept that, add:  ${acceptFlags} ${accepted.length === 0 ? shell`--reason '…'` : []}`,
  ).withMissingFlags(...riskNames.map(riskName => ({ name: 'accept', value: riskName })))
}
