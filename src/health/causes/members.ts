// Diagnosis rule for ZooKeeper members that are all serving but hold different data.
import {
  adviseOnDisagreement,
  disagree,
  findOddMembers,
  formatDisagreement,
} from '../../plan/facts/member-comparison.ts'
import type { CauseRow, ClusterEvidence, Found } from './cause.ts'

export const membersDisagree = {
  id: 'members-disagree',
  find({ compared }: Pick<ClusterEvidence, 'compared'>): readonly Found[] {
    if (!compared || !disagree(compared)) return []
    return [
      {
        nodes: findOddMembers(compared),
        says: `ZooKeeper's members disagree: ${formatDisagreement(compared)}.`,
        next: [adviseOnDisagreement(compared, compared.leader)],
      },
    ]
  },
} satisfies CauseRow
