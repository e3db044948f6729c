// Warns when a backup is restored to other machines than it was taken from.

import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { Manifest } from '../../store/manifest.ts'
import { getEnsembleMembers } from '../../store/restorable.ts'

type Members = NonNullable<ReturnType<typeof getEnsembleMembers>>

const joinAddresses = (members: Members = []): string =>
  members
    .map(({ address }) => address)
    .toSorted()
    .join()

const formatMembers = (members: Members = []): string =>
  members.map(({ name, address }) => `${name} (${address})`).join(', ')

export const isBackupFromOtherMembers = (backup: Manifest, { members }: ClusterFile): boolean =>
  joinAddresses(getEnsembleMembers(backup)) !== joinAddresses(members)

export function withDifferentEnsembleWarning(plan: DcosPlan, backup: Manifest, file: ClusterFile): DcosPlan {
  if (!isBackupFromOtherMembers(backup, file)) return plan
  return {
    ...plan,
    summary: {
      title: 'The backup is from other members',
      lines: [
        `taken from: ${formatMembers(getEnsembleMembers(backup)) || 'DC/OS'}`,
        `restored into: ${formatMembers(file.masters)}`,
      ],
    },
    // Make the operator confirm with a member's name too: the old and the new ensemble have the same cluster name, so
    // that they share backups.
    confirmWith: `${file.cluster.name}@${file.masters[0]?.name}`,
  }
}
