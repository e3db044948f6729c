// Refuses a restore or a recovery until the operator has accepted its risks by name.

import { DcosctlError, mergeRefusals, refusedError } from '../../base/errors.ts'
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import { matchAcceptances, type Risk } from '../../plan/risks.ts'
import { type Acceptance, type AcceptedRisk, isAccepted } from '../../plan/types.ts'

/**
 * The risks that a plan which is only shown has left unaccepted, with the operator's choices if there are several.
 * Without `--plan`, the command is refused for them.
 */
export const getOpenRisks = oncePerContext(() => new Map<string, readonly Suggestion[]>())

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

/** Returns the results of two checks. If both refuse, it throws one refusal for both. */
export async function bothOrRefuseOnce<A, B>(runFirst: () => Promise<A>, runSecond: () => Promise<B>): Promise<[A, B]> {
  const firstResult = await runFirst().catch(async (error: unknown) => {
    const laterError: unknown = await runSecond().catch(secondCheckError => secondCheckError)
    throw error instanceof DcosctlError && laterError instanceof DcosctlError ? mergeRefusals(error, laterError) : error
  })
  return [firstResult, await runSecond()]
}
