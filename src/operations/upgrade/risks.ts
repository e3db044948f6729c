// Risks of an upgrade that the operator has to accept by name, with `--accept`.

import { refusedError, toAcceptFlag } from '../../base/errors.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { classifyUpgradePath, findIntermediateReleases } from '../../cluster/dcos/upgrade-paths.ts'
import type { Extent } from '../../plan/losses.ts'
import type { Risk } from '../../plan/risks.ts'
import { withExtent } from '../../plan/risks.ts'
import type { Acceptance, AcceptedRisk } from '../../plan/types.ts'

export interface AcceptRiskFlagValues {
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
  /** Risks that were already accepted in a saved plan, with their reasons. */
  readonly accepted?: readonly Acceptance[] | undefined
}

/**
 * Returns the operator's acceptance of the risk `riskName`.
 * @throws DcosctlError REFUSED with `refusalMessage` and `alternativeSuggestions`, if it was not accepted
 */
export type RiskAcceptanceChecker = (
  riskName: string,
  extent: Extent,
  refusalMessage: string,
  ...alternativeSuggestions: readonly Suggestion[]
) => AcceptedRisk

export const createRiskAcceptanceChecker =
  (flags: AcceptRiskFlagValues, userName: string): RiskAcceptanceChecker =>
  (riskName, extent, refusalMessage, ...alternatives) => {
    const priorAcceptance = flags.accepted?.find(savedAcceptance => savedAcceptance.what === riskName)
    if (priorAcceptance) return withExtent(priorAcceptance, { extent })
    if (flags.accept?.includes(riskName) && flags.reason)
      return withExtent({ what: riskName, by: userName, reason: flags.reason }, { extent })
    const acceptSuggestionLabel = riskName.endsWith('outage')
      ? 'accept the outage'
      : `${alternatives.length > 0 ? 'or ' : ''}accept the risk`
    throw refusedError(
      refusalMessage,
      ...alternatives,
      suggest`${acceptSuggestionLabel}:  --accept ${riskName} --reason '…'`,
    ).withMissingFlags(toAcceptFlag(riskName))
  }

/**
 * Returns the risk of an upgrade path that is not documented.
 * @throws DcosctlError REFUSED
 */
export function checkUpgradePath(from: string, to: string): readonly Risk[] {
  const path = classifyUpgradePath(from, to)
  if (path.path === 'documented') return []
  if (path.path === 'refused') throw refusedError(`${from} to ${to}: ${path.reason}.`)
  const versionsInBetween = findIntermediateReleases(from, to)
  const detourHints = versionsInBetween.length > 0 ? [`upgrade to ${versionsInBetween.join(', then to ')} first`] : []
  return [
    {
      name: 'undocumented-path',
      extent: [`${from} to ${to}`],
      description: `${from} to ${to} is not a documented upgrade: ${path.reason}.`,
      ways: detourHints,
    },
  ]
}
