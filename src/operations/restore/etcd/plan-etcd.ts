// Plans the restore of etcd.

import { buildRestoreEtcdPlan } from '../../../../runbooks/restore-etcd.ts'
import { pinFirstBackupObjectOfKind } from '../../../backup/read/pinned-object.ts'
import { errorMessage } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/durations.ts'
import { formatCount } from '../../../base/text/format.ts'
import { getGateTimeouts } from '../../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { type EtcdSnapshotSummary, summarizeEtcdSnapshot } from '../../../formats/etcd/snapshot.ts'
import { lossNote, type Note, stopNote, wayBackNote } from '../../../plan/notes.ts'
import { compareByName, describeNamedDifferences, toNamedLoss } from '../compare-by-name.ts'
import { type RestorePlanner, rejectInapplicableRestoreOptions } from '../options.ts'
import { formatRestoreVersionNote, requireMatchingDcosVersion } from '../versions.ts'
import { countOnlyFlags, type LiveEtcdRange, readEtcdRange } from './live-etcd.ts'
import { readEtcdSource } from './stage-etcd-data.ts'

/** Returns the free KiB that a master needs: the snapshot, the member's copy of it, and two log files of 64 MB. */
export const getEtcdRequiredKib = (snapshotLength: number): number => 2 * Math.ceil(snapshotLength / 1024) + 192 * 1024

export const planEtcdRestore: RestorePlanner = async (ctx, manifest, restoreOptions) => {
  rejectInapplicableRestoreOptions(restoreOptions, ['at', 'into', 'node'])
  const { source } = pinFirstBackupObjectOfKind((await ctx.store()).where, manifest, 'etcd', restoreOptions)
  const dcosVersions = await requireMatchingDcosVersion(ctx, manifest, restoreOptions.identity)
  const [snapshot, liveEtcd] = await Promise.all([readEtcdSource(ctx, source), readCurrentEtcd(ctx)])
  const masterNames = listMasterNames(ctx)
  const gateTimeouts = getGateTimeouts(ctx.file)
  const requiredKib = getEtcdRequiredKib(snapshot.length)
  return buildRestoreEtcdPlan({
    cluster: ctx.file.cluster,
    masters: masterNames,
    version: dcosVersions.now,
    minKib: requiredKib,
    accepted: restoreOptions.accepted,
    timeouts: gateTimeouts,
    stageAction: { type: 'stage-etcd-image', masters: masterNames, source, room: requiredKib },
    notes: [
      ...previewEtcdRestore(manifest.started, summarizeEtcdSnapshot(snapshot), liveEtcd),
      formatRestoreVersionNote(dcosVersions),
      stopNote(
        `etcd is stopped on all masters for a short time. Tasks keep running, but none can join a Calico network. If dcosctl dies meanwhile, each master starts etcd again after ${formatDuration(gateTimeouts.master.within)}.`,
      ),
      calicoForgetsAddressesNote,
      wayBackNote(
        'The old data is kept on each master in .dcosctl-restore-RUN/old, next to the new. Delete it when you no longer need it.',
      ),
    ],
  })
}

export const calicoForgetsAddressesNote =
  'Calico forgets the addresses of tasks that are newer than the backup, so restart those tasks afterwards.'

const maxComparedKeys = 100_000

/** Reads the member with the highest revision. A serializable read works without a quorum. */
async function readCurrentEtcd(ctx: ClusterContext): Promise<CurrentEtcd> {
  const local = '--consistency=s'
  const memberReadResults = await Promise.allSettled(
    listMasterNames(ctx).map(async node => ({ node, ...(await readEtcdRange(ctx, node, local, ...countOnlyFlags)) })),
  )
  const [newest] = memberReadResults
    .flatMap(memberReadResult => (memberReadResult.status === 'fulfilled' ? [memberReadResult.value] : []))
    .toSorted((a, b) => b.revision - a.revision)
  if (!newest) return { reason: errorMessage(memberReadResults.find(result => result.status === 'rejected')?.reason) }
  const keyStats = { revision: newest.revision, keyCount: newest.keyCount }
  return newest.keyCount > maxComparedKeys ? keyStats : readEtcdRange(ctx, newest.node, local).catch(() => keyStats)
}

/** The running etcd. `keys` is missing if there are too many to compare. */
type CurrentEtcd =
  (Pick<LiveEtcdRange, 'revision' | 'keyCount'> & Partial<Pick<LiveEtcdRange, 'keys'>>) | { readonly reason: string }

/** Describes what a restore of etcd would change. Values are compared, but never shown. Pure. */
function previewEtcdRestore(
  backupStartedAt: string,
  snapshotSummary: Pick<EtcdSnapshotSummary, 'revision' | 'keys'>,
  liveEtcd: CurrentEtcd,
): readonly Note[] {
  const summaryNote = lossNote(
    `The snapshot is from ${backupStartedAt}: ${formatCount(snapshotSummary.keys.size, 'key')} at revision ${snapshotSummary.revision}. Everything written to etcd since then is lost.`,
    'reason' in liveEtcd ? [toNamedLoss('key', 'unknown')] : [],
  )
  if ('reason' in liveEtcd)
    return [summaryNote, `The current etcd can't be read (${liveEtcd.reason}), so the differences are unknown.`]
  const haveSameBytes = (a: Uint8Array, b: Uint8Array) => Buffer.compare(a, b) === 0
  return [
    summaryNote,
    `etcd now has ${formatCount(liveEtcd.keyCount, 'key')} at revision ${liveEtcd.revision}.`,
    ...(liveEtcd.keys
      ? describeNamedDifferences(compareByName(snapshotSummary.keys, liveEtcd.keys, haveSameBytes), 'key')
      : ['They could not be read at once, so the differences are unknown.']),
  ]
}
