// Diagnosis rule for ZooKeeper members that are all serving but hold different data.
import {
  findDivergedMembers,
  formatDisagreement,
  hasDisagreement,
  suggestDisagreementFix,
} from '../../plan/facts/member-comparison.ts'
import type { CauseRule, ClusterEvidence, DetectedCause } from './cause.ts'

export const membersDisagreeRule = {
  id: 'members-disagree',
  find({ compared }: Pick<ClusterEvidence, 'compared'>): readonly DetectedCause[] {
    if (!compared || !hasDisagreement(compared)) return []
    return [
      {
        nodes: findDivergedMembers(compared),
        says: `ZooKeeper's members disagree: ${formatDisagreement(compared)}.`,
        next: [suggestDisagreementFix(compared, compared.leader)],
      },
    ]
  },
} satisfies CauseRule
