// Refuses a plan until the operator has accepted its risks by name.

import { type DcosctlError, refusedError } from '../base/errors.ts'
import { shell, suggest } from '../base/text/suggestion.ts'
import { matchAcceptances, type Risk } from './risks.ts'
import { type Acceptance, type AcceptedRisk, isAccepted } from './types.ts'

/**
 * Returns the acceptances of these risks, for the plan.
 * @throws DcosctlError REFUSED with all risks that are not accepted yet
 */
export function requireAccepted(risks: readonly Risk[], acceptances: readonly Acceptance[]): readonly AcceptedRisk[] {
  const unacceptedRisks = risks.filter(({ name }) => !isAccepted(acceptances, name))
  if (unacceptedRisks.length === 0) return matchAcceptances(risks, acceptances)
  throw risksNotAcceptedError(unacceptedRisks, acceptances)
}

export function risksNotAcceptedError(
  openRisks: readonly Omit<Risk, 'extent'>[],
  acceptances: readonly Acceptance[],
): DcosctlError {
  const riskNames = [...new Set(openRisks.map(({ name }) => name))]
  const acceptFlags = riskNames.map(riskName => shell`--accept ${riskName}`)
  return refusedError(
    openRisks.map(({ description }) => description),
    suggest`if you accept that, add:  ${acceptFlags} ${acceptances.length === 0 ? shell`--reason '…'` : []}`,
  ).withMissingFlags(...riskNames.map(riskName => ({ name: 'accept', value: riskName })))
}
