// Warns when a backup is restored to other machines, or below another chroot, than it was taken from.

import { getChroot } from '../../cluster/config/connect.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { formatChroot } from '../../formats/zookeeper/chroot.ts'
import { formatConnectionString, formatZookeeperAddress } from '../../formats/zookeeper/connection-string.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotesFirst, listNote } from '../../plan/notes.ts'
import type { Manifest } from '../../store/manifest.ts'
import { getBackupChroot, getEnsembleMembers, parseBackupConnectionString } from '../../store/restorable.ts'

type Members = NonNullable<ReturnType<typeof getEnsembleMembers>>

/** Returns a text that is the same for the same servers in any order. */
function identify(ensembleMembers: Members = [], connect: ClusterFile['connect']): string {
  const serverAddresses = connect?.servers.map(formatZookeeperAddress) ?? ensembleMembers.map(({ address }) => address)
  return serverAddresses.toSorted().join() + getChroot({ connect })
}

const formatPlace = (members: Members = [], connect: ClusterFile['connect']): string =>
  connect ? formatConnectionString(connect) : members.map(({ name, address }) => `${name} (${address})`).join(', ')

export const isBackupFromOtherMembers = (manifest: Manifest, { members, connect: connection }: ClusterFile): boolean =>
  identify(getEnsembleMembers(manifest), parseBackupConnectionString(manifest)) !== identify(members, connection)

export function withDifferentEnsembleWarning(plan: DcosPlan, manifest: Manifest, clusterFile: ClusterFile): DcosPlan {
  if (!isBackupFromOtherMembers(manifest, clusterFile)) return plan
  const [backupChroot, chroot] = [getBackupChroot(manifest), getChroot(clusterFile)].map(formatChroot)
  return {
    ...addNotesFirst(plan, [
      listNote('change', 'The backup is from other members', [
        `taken from: ${formatPlace(getEnsembleMembers(manifest), parseBackupConnectionString(manifest)) || 'DC/OS'}`,
        `restored into: ${formatPlace(clusterFile.masters, clusterFile.connect)}`,
        ...(backupChroot === chroot ? [] : [`paths were below ${backupChroot}, and are restored below ${chroot}`]),
      ]),
    ]),
    // Make the operator confirm with a member's name too: the old and the new ensemble have the same cluster name, so
    // that they share backups.
    confirmWith: `${clusterFile.cluster.name}@${clusterFile.masters[0]?.name}`,
  }
}
