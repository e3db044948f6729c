// Small backups with counts, and with the verdict that `dcosctl backup` would record.

import type { PrivateSshKey } from '../../../src/formats/ssh-key.ts'
import type { LastingZnodeTracker } from '../../../src/formats/zookeeper/lasting-znodes.ts'
import { createBackupWriter, type LossFields } from '../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { openCatalog } from '../../../src/store/catalog.ts'
import { takeCensus } from '../../../src/store/census.ts'
import { measureBackup } from '../../../src/store/loss.ts'
import { parseBackupIdTime } from '../../../src/store/manifest.ts'
import { findNormalSizes } from '../../../src/store/normal-size.ts'
import type { ClusterNameAndId } from '../../../src/store/read-manifest.ts'
import type { Store } from '../../../src/store/store.ts'
import { judgeSizes } from '../../../src/store/verdict.ts'
import { ownKey, trusted } from '../../utils/signing.ts'
import { contentOf } from './content-of.ts'
import { backupAt } from './history.ts'
import { circumstances } from './sample-backup.ts'

export interface Counted extends Pick<LossFields, 'lossAccepted' | 'notCompared'> {
  /** Only the total, as 0.10 has recorded it. */
  readonly znodes?: number
  /** In place of `znodes`. */
  readonly tree?: LastingZnodeTracker
  readonly uninstalled?: readonly string[]
  readonly limitPercent?: number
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
  const { znodes, tree, older, apps, jobs, chroot, purpose, zxid = '0x1', signedBy = ownKey } = counted
  const writer = createBackupWriter({
    store,
    cluster,
    backup: nameOn(day),
    encryption: 'none',
    readBack: true,
    signedBy,
  })
  const counts =
    older ??
    (tree && { znodes: tree.counts.lastingZnodes + 4, ...tree.counts }) ??
    (znodes !== undefined && { znodes: znodes + 4, lastingZnodes: znodes, topLevelZnodes: Math.min(znodes, 1) })
  const contents = [
    counts && contentOf('zookeeper-files', { ...counts, exactAt: zxid }),
    typeof apps === 'number' && contentOf('marathon-groups', { apps }),
    jobs !== undefined && contentOf('metronome-jobs', { jobs }),
    purpose !== undefined && contentOf('cluster-file', { purpose }),
    chroot !== undefined && contentOf('cluster-file', { connect: `zk1:2181${chroot}` }),
  ].flatMap(content => content || [])
  const objects = await Promise.all(
    contents.map(content => writer.object(content.kind, bytesToStream(Buffer.from('x')), () => content)),
  )
  const { uninstalled = [], notCompared, lossAccepted, limitPercent } = counted
  const [sizes, normal] = [measureBackup({ objects }), await normalIn(store, cluster, chroot)]
  const census = tree && { ...takeCensus(tree, normal.copies), uninstalled }
  const now = census && sizes.znodes ? { ...sizes, znodes: { ...sizes.znodes, census } } : sizes
  const nowMs = parseBackupIdTime(nameOn(day)).getTime()
  const verdict = older ? {} : judgeSizes(now, notCompared ?? normal, { nowMs, lossAccepted, limitPercent })
  const absent = apps === 'failed' ? [{ what: 'Marathon groups and info', why: 'no Marathon leads' }] : []
  return writer.commit({ ...circumstances, ...verdict, absent })
}
