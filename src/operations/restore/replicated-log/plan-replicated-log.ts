// Plans the restore of Mesos' replicated logs.

import {
  buildRebuildReplicatedLogsPlan,
  buildRestoreReplicatedLogsPlan,
} from '../../../../runbooks/restore-replicated-log.ts'
import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { pinBackupObjectsOfKind } from '../../../backup/read/pinned-object.ts'
import { DcosctlError, errorMessage, refusedError } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/durations.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { fetchRegistry } from '../../../clients/mesos/registry.ts'
import { getGateTimeouts } from '../../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import type { Volume } from '../../../cluster/dcos/volumes.ts'
import {
  canRecoverEmptyReplicatedLogs,
  restoreReplicatedLogsSuggestion,
} from '../../../cluster/discovery/mesos/lost-logs.ts'
import { getMasterHealth } from '../../../cluster/discovery/mesos/master-health.ts'
import { getAgentName, getMesosLeaderClient } from '../../../cluster/discovery/mesos/mesos-leader.ts'
import {
  getRegistryLogEnd,
  type PreparedLogs,
  readPreparedLogs,
} from '../../../formats/replicated-log/prepare-for-restore.ts'
import type { RegistrySummary } from '../../../formats/replicated-log/registry.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { stopNote, wayBackNote } from '../../../plan/notes.ts'
import { riskNote } from '../../../plan/risks.ts'
import type { Manifest } from '../../../store/manifest.ts'
import { type RestoreOptions, type RestorePlanner, rejectInapplicableRestoreOptions } from '../options.ts'
import { formatRestoreVersionNote, getMastersDcosVersion, requireMatchingDcosVersion } from '../versions.ts'
import { addVolumeNotes, decideKeptVolumes } from '../volumes/decide.ts'
import { findKeptVolumes, surveyVolumes } from '../volumes/survey.ts'
import { describeTaskLoss, previewLogRebuild, previewLogRestore, summarizeRegistryInLogs } from './preview.ts'

/**
 * The extra free disk space that each master must have for a restore. The replicated logs take tens of megabytes at
 * most.
 */
const spareSpaceKib = 64 * 1024

export const planReplicatedLogRestore: RestorePlanner = async (ctx, manifest, restoreOptions) => {
  rejectInapplicableRestoreOptions(restoreOptions, ['at', 'into'])
  const { source: pinnedCopy, preparedLogs, plainBytes } = await findBestLogCopy(ctx, manifest, restoreOptions)
  const dcosVersions = await requireMatchingDcosVersion(ctx, manifest, restoreOptions.identity)
  const masterNames = listMasterNames(ctx)
  const gateTimeouts = getGateTimeouts(ctx.file)
  const requiredFreeKib = Math.ceil(plainBytes / 1024) + spareSpaceKib
  const liveRegistry = await getMesosLeaderClient(ctx)
    .then(fetchRegistry)
    .catch((error: unknown) => ({ reason: errorMessage(error) }))
  const backupRegistry = summarizeRegistryInLogs(preparedLogs)
  const nameHost = (hostname: string): string => getAgentName(ctx, { address: hostname, id: hostname })
  const taskLossRisks = backupRegistry ? describeTaskLoss(backupRegistry, liveRegistry, nameHost) : []
  const kept = await findKeptVolumes(ctx, await listVolumesOfferedAgain(ctx, backupRegistry))
  const plan = buildRestoreReplicatedLogsPlan({
    cluster: ctx.file.cluster,
    masters: masterNames,
    version: dcosVersions.now,
    minKib: requiredFreeKib,
    accepted: restoreOptions.accepted,
    timeouts: gateTimeouts,
    stageAction: { type: 'stage-log-image', masters: masterNames, source: pinnedCopy, room: requiredFreeKib },
    notes: [
      ...taskLossRisks.map(riskNote),
      ...previewLogRestore({ takenAt: manifest.started, preparedLogs, liveRegistry }, nameHost),
      formatRestoreVersionNote(dcosVersions),
      stopNote(
        `The Mesos masters are stopped for a short time. ${taskLossRisks.length > 0 ? 'Other tasks' : 'Tasks'} keep running. If dcosctl dies meanwhile, each master starts again after ${formatDuration(gateTimeouts.master.within)}.`,
      ),
      wayBackNote(
        'The old logs are kept on each master in .dcosctl-restore-RUN/old, next to the new ones. Delete them when you no longer need them.',
      ),
    ],
  })
  return addVolumeNotes(plan, decideKeptVolumes(kept))
}

/** The registry says which agents are deactivated. Without a leader, any of them may be now. */
export async function listVolumesOfferedAgain(
  ctx: ClusterContext,
  restored: RegistrySummary | undefined,
): Promise<readonly Volume[]> {
  const { volumes, hasLeader } = await surveyVolumes(ctx, restored)
  const staysDeactivated = new Set(restored?.agents.flatMap(({ id, deactivated }) => (deactivated ? id : [])))
  return volumes.filter(({ agentId, isDeactivated }) => (isDeactivated || !hasLeader) && !staysDeactivated.has(agentId))
}

/**
 * Plans rebuilding one master's logs from the other masters, without a backup.
 * @throws DcosctlError REFUSED
 */
export async function planReplicatedLogRebuild(
  ctx: ClusterContext,
  node: string,
  acceptances: RestoreOptions['accepted'],
): Promise<DcosPlan> {
  const sourceMasterNames = listMasterNames(ctx).filter(candidate => candidate !== node)
  if (sourceMasterNames.length === 0)
    throw refusedError(
      `${node} is the only master: empty logs would be a new, empty registry.`,
      suggest`restore the copy of a backup:  dcosctl restore BACKUP --only replicated-log`,
    )
  await requireFullLogs(ctx, node, sourceMasterNames)
  const gateTimeouts = getGateTimeouts(ctx.file)
  return buildRebuildReplicatedLogsPlan({
    cluster: ctx.file.cluster,
    masters: [node],
    sourceNodes: sourceMasterNames,
    version: await getMastersDcosVersion(ctx),
    minKib: spareSpaceKib,
    accepted: acceptances,
    timeouts: gateTimeouts,
    stageAction: { type: 'stage-log-image', masters: [node], source: null, room: spareSpaceKib },
    notes: previewLogRebuild(node, sourceMasterNames),
  })
}

/**
 * Checks that enough other masters have their replicated logs: Mesos fills an empty log only from a majority.
 * @throws DcosctlError REFUSED if emptying one more log would lose the registry
 */
async function requireFullLogs(ctx: ClusterContext, node: string, otherMasters: readonly string[]): Promise<void> {
  const registryRecoveryStates = await Promise.all(
    otherMasters.map(async master => ({ name: master, recovered: (await getMasterHealth(ctx, master)).recovered })),
  )
  const unrecoveredMasters = registryRecoveryStates.filter(({ recovered }) => !recovered).map(({ name }) => name)
  if (canRecoverEmptyReplicatedLogs(otherMasters.length - unrecoveredMasters.length, otherMasters.length + 1)) return
  throw refusedError(
    `${unrecoveredMasters.join(' and ')} ${unrecoveredMasters.length === 1 ? 'has' : 'have'} no log to fill ${node} from.`,
    restoreReplicatedLogsSuggestion,
  )
}

interface Copy {
  readonly source: PinnedBackupObject
  readonly preparedLogs: PreparedLogs
  readonly plainBytes: number
}

/**
 * Returns the backup's most complete copy of the logs.
 * @throws DcosctlError REFUSED if no copy can be used for all masters
 */
export async function findBestLogCopy(
  ctx: ClusterContext,
  manifest: Manifest,
  options: Pick<RestoreOptions, 'identity'>,
): Promise<Copy> {
  const store = await ctx.store()
  const logCopies: Copy[] = []
  const copyReadFailures: { readonly objectName: string; readonly error: unknown }[] = []
  for (const { source: pinned, object } of pinBackupObjectsOfKind(store.where, manifest, 'replicated-logs', options)) {
    try {
      const { plain: openPlain } = await openBackupObjectPinnedByDigest(ctx, pinned)
      const logsByName = await readPreparedLogs(openPlain())
      logCopies.push({ source: pinned, preparedLogs: logsByName, plainBytes: object.plainBytes })
    } catch (error) {
      copyReadFailures.push({ objectName: pinned.object, error })
    }
  }
  const [bestCopy] = logCopies.toSorted((a, b) => getRegistryLogEnd(b.preparedLogs) - getRegistryLogEnd(a.preparedLogs))
  if (bestCopy) return bestCopy
  throw new DcosctlError('REFUSED', {
    what: `No copy of the replicated logs in ${manifest.backup} can be restored: ${copyReadFailures.map(({ objectName, error }) => `${objectName}: ${errorMessage(error)}`).join('; ')}.`,
    state: 'Nothing was changed.',
    next: [suggest`see from which backups they can be restored:  dcosctl backup list`],
    cause: copyReadFailures[0]?.error,
  })
}
