// Warns when a backup is restored to other machines than it was taken from.

import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { Manifest } from '../../store/manifest.ts'
import { membersIn } from '../../store/restorable.ts'

type Members = NonNullable<ReturnType<typeof membersIn>>

const addressesOf = (members: Members = []): string =>
  members
    .map(({ address }) => address)
    .toSorted()
    .join()

const say = (members: Members = []): string => members.map(({ name, address }) => `${name} (${address})`).join(', ')

export const isOfOtherMembers = (backup: Manifest, { members }: ClusterFile): boolean =>
  addressesOf(membersIn(backup)) !== addressesOf(members)

export function withBothEnsembles(plan: DcosPlan, backup: Manifest, file: ClusterFile): DcosPlan {
  if (!isOfOtherMembers(backup, file)) return plan
  return {
    ...plan,
    summary: {
      title: 'The backup is from other members',
      lines: [`taken from: ${say(membersIn(backup)) || 'DC/OS'}`, `restored into: ${say(file.masters)}`],
    },
    // The name alone can't confirm the target: both ensembles have the same one, so that they share backups.
    confirmWith: `${file.cluster.name}@${file.masters[0]?.name}`,
  }
}
