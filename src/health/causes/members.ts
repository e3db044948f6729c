// Diagnosis rule for ZooKeeper members that are all serving but hold different data.
import {
  findDivergedMembers,
  formatDisagreement,
  hasDivergedMembers,
  suggestDisagreementFix,
} from '../../plan/facts/member-comparison.ts'
import type { CauseFoundByRule, ClusterEvidence, DiagnosisRule } from './cause.ts'

export const zookeeperMembersDisagreeRule = {
  id: 'members-disagree',
  find({ compared }: Pick<ClusterEvidence, 'compared'>): readonly CauseFoundByRule[] {
    if (!compared || !hasDivergedMembers(compared)) return []
    return [
      {
        nodes: findDivergedMembers(compared),
        says: `ZooKeeper's members disagree: ${formatDisagreement(compared)}.`,
        next: [suggestDisagreementFix(compared, compared.leader)],
      },
    ]
  },
} satisfies DiagnosisRule
