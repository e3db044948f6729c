// Small backups with counts, and with the verdict that `dcosctl backup` would record.

import type { PrivateSshKey } from '../../../src/formats/ssh-key.ts'
import { createBackupWriter, type LossFields } from '../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { openCatalog } from '../../../src/store/catalog.ts'
import { findLosses, measureBackup } from '../../../src/store/loss.ts'
import { findNormalSizes } from '../../../src/store/normal-size.ts'
import type { ClusterNameAndId } from '../../../src/store/read-manifest.ts'
import type { Store } from '../../../src/store/store.ts'
import { ownKey, trusted } from '../../utils/signing.ts'
import { contentOf } from './content-of.ts'
import { backupAt } from './history.ts'
import { circumstances } from './sample-backup.ts'

export interface Counted extends Omit<LossFields, 'losses'> {
  readonly znodes?: number
  /** In place of `znodes`: the fields of an older release, which has recorded no verdict. */
  readonly older?: object
  readonly apps?: number | 'failed'
  readonly jobs?: number
  readonly chroot?: string
  readonly purpose?: string
  readonly zxid?: string
  readonly signedBy?: PrivateSshKey
}

export const nameOn = (day: number): string => backupAt(`2026-11-${day}T02`)

export const accepted = { lossAccepted: { by: 'ann', reason: 'cleaned up' } }

export const normalIn = async (store: Store, cluster: ClusterNameAndId, chroot = '') =>
  findNormalSizes(await openCatalog(store, cluster, { signers: trusted }), chroot)

export async function takeCounted(store: Store, cluster: ClusterNameAndId, day: number, counted: Counted) {
  const { znodes, older, apps, jobs, chroot, purpose, zxid = '0x1', signedBy = ownKey, ...fields } = counted
  const writer = createBackupWriter({
    store,
    cluster,
    backup: nameOn(day),
    encryption: 'none',
    readBack: true,
    signedBy,
  })
  const tree =
    older ??
    (znodes !== undefined && { znodes: znodes + 4, lastingZnodes: znodes, topLevelZnodes: Math.min(znodes, 1) })
  const contents = [
    tree && contentOf('zookeeper-files', { ...tree, exactAt: zxid }),
    typeof apps === 'number' && contentOf('marathon-groups', { apps }),
    jobs !== undefined && contentOf('metronome-jobs', { jobs }),
    purpose !== undefined && contentOf('cluster-file', { purpose }),
    chroot !== undefined && contentOf('cluster-file', { connect: `zk1:2181${chroot}` }),
  ].flatMap(content => content || [])
  const objects = await Promise.all(
    contents.map(content => writer.object(content.kind, bytesToStream(Buffer.from('x')), () => content)),
  )
  const losses = older ? [] : findLosses(measureBackup({ objects }), (await normalIn(store, cluster, chroot)).sizes)
  const absent = apps === 'failed' ? [{ what: 'Marathon groups and info', why: 'no Marathon leads' }] : []
  return writer.commit({ ...circumstances, ...fields, absent, ...(losses.length > 0 && { losses }) })
}
