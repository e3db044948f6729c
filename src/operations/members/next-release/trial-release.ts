// Judges the release with which a trial copy serves. That also shows what a script of the operator's hides. Pure.

import { otherReleaseRisk } from '../../../../runbooks/member-by-member.ts'
import type { MemberTrial } from '../../../plan/actions/member.ts'
import { isAccepted, type Plan } from '../../../plan/types.ts'
import { isOlderOrOtherLine } from './release-change.ts'

/**
 * Returns what is wrong with it.
 * @param liveRelease undefined if the member is down or tells none, and before a restore
 */
export function judgeTrialRelease(
  { programs }: Pick<MemberTrial, 'programs'>,
  liveRelease: string | undefined,
  trialRelease: string,
  plan: Pick<Plan, 'accepted' | 'madeFrom'> | undefined,
): string | undefined {
  if (programs) {
    const { version } = programs.to
    return trialRelease === version ? undefined : `runs ${trialRelease}, although ${programs.home} holds ${version}`
  }

  if (liveRelease === undefined || !isOlderOrOtherLine(trialRelease, liveRelease)) return undefined
  // The trial does not run the install command, which is what sets the release.
  if (plan?.madeFrom?.command === 'upgrade-ensemble') return undefined
  if (isAccepted(plan?.accepted ?? [], otherReleaseRisk)) return undefined
  return `runs ${trialRelease}, and the live one ${liveRelease}`
}
