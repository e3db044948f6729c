// Plans the restore of a subtree of ZooKeeper.

import { buildRestoreSubtreePlan } from '../../../../runbooks/restore-subtree.ts'
import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { type DigestPinnedBackupObject, pinFirstBackupObjectOfKind } from '../../../backup/read/pinned-object.ts'
import { DcosctlError, errorMessage, refusedError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { getChroot } from '../../../cluster/config/connect.ts'
import { getGateTimeouts } from '../../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { isEnsemble } from '../../../cluster/context/kind.ts'
import { compareMembersAtPath } from '../../../cluster/discovery/zookeeper/compare-members.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import {
  fetchZookeeperState,
  findOldestZookeeperVersion,
  StrayServerError,
} from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { getMaxBufferBytes } from '../../../cluster/ensemble/installation.ts'
import { findPathWithoutChroot } from '../../../formats/zookeeper/chroot.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { openZookeeperArchive } from '../../../formats/zookeeper/open-archive.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import type { SubtreeRestore } from '../../../plan/actions/restore.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { formatDisagreement, hasDivergedMembers, type MemberComparison } from '../../../plan/facts/member-comparison.ts'
import { suggestUndelete } from '../../../plan/facts/undelete.ts'
import { defaultMaxBufferBytes } from '../../../plan/facts/zookeeper-server.ts'
import type { Note } from '../../../plan/notes.ts'
import type { Acceptance, NodeName } from '../../../plan/types.ts'
import type { BackupObjectOfKind, Manifest } from '../../../store/manifest.ts'
import { getBackupChroot } from '../../../store/restorable.ts'
import type { ApplicationOptions } from '../applications/application.ts'
import { askAndAssessApplications } from '../applications/ask-servers.ts'
import { type ApplicationsAssessment, addApplicationNotes, type ZookeeperRestoreFacts } from '../applications/assess.ts'
import { dcosInstallations, warnOfDcosServices } from '../applications/index.ts'
import { loadApplicationOptions } from '../applications/options.ts'
import type { RestoreOptions } from '../options.ts'
import { assessSchedulers, type SchedulerAssessment } from '../schedulers/assess-path.ts'
import { describeAppRestore, planAppSelection, selectApp } from '../schedulers/select-app.ts'
import { isStateJustBeforeDeletion } from '../undelete/search-logs.ts'
import { addVolumeNotes } from '../volumes/decide.ts'
import { readRestorePointFromLogs } from '../zookeeper/restore-point.ts'
import type { SubtreeDiff } from './compare.ts'
import { SubtreePlanComparer } from './compare-for-plan.ts'
import { parseSubtreePaths } from './parse-paths.ts'
import {
  describeExceededQuotas,
  noteUnreadableZnodes,
  previewSubtreeRestore,
  readQuotas,
  refuseLargeZnodes,
} from './preview.ts'
import { readBackedUpSubtree, StateNotInBackupError } from './read-subtree.ts'
import { toRestoreModeAndCutoff } from './restore-subtree.ts'

/** Where the znodes of a restore by path come from. */
interface SubtreeOrigin extends Pick<SubtreeRestore, 'source' | 'at' | 'deletion'> {
  /** The origin's name, as it stands at the beginning of a sentence. */
  readonly name: string
  readonly manifest?: Manifest
  readonly stateTimeMs: number
  /** The transaction of the restored state, where that is one state. */
  readonly stateZxid?: bigint | undefined
  /** True if the state is known to be that of the moment before the znodes were deleted. */
  readonly bringsBackAll?: boolean
  readonly notes?: readonly Note[]
}

/**
 * Returns the plan for `restore BACKUP --only path:…`.
 * @throws DcosctlError USAGE, REFUSED; CHECK_FAILED if the backup is damaged
 */
export async function planSubtreeRestore(
  ctx: ClusterContext,
  manifest: Manifest,
  options: RestoreOptions,
): Promise<DcosPlan> {
  parseSubtreePaths(ctx, options, getBackupChroot(manifest))
  const { source, object } = await findZookeeperObject(ctx, manifest, options)
  const at = await resolveTargetZxid(ctx, source, object, options)

  const { content } = object
  const isOwnCluster = options.otherCluster === undefined
  const stateZxid = isOwnCluster && content.kind === 'zookeeper-files' ? BigInt(at ?? content.exactAt) : undefined
  const stateTimeMs = Date.parse(manifest.started)
  return planSubtreeRestoreFrom(ctx, options, { name: manifest.backup, manifest, source, at, stateTimeMs, stateZxid })
}

function nothingToRestoreError({ name, manifest }: SubtreeOrigin, path: string, state: string, ephemeralCount: number) {
  const backupChroot = manifest ? getBackupChroot(manifest) : ''
  const relPath = findPathWithoutChroot(path, backupChroot)
  return refusedError(
    `${name} has nothing to restore at ${path}, in ${state}${ephemeralCount > 0 ? `: only ${ephemeralCount} ephemeral znodes, whose sessions are gone` : ''}.`,
    ...(relPath ? [suggest`paths are below the chroot, so leave out ${backupChroot}:  --only path:${relPath}`] : []),
    ...(manifest ? [suggest`see what it holds:  dcosctl backup show ${manifest.backup}`] : []),
  )
}

const onlyTtlZnodesError = (path: string): DcosctlError =>
  refusedError(
    `All znodes at ${path} have a TTL. These servers have no TTLs, so the znodes would never expire there.`,
    'let their application create them again, or set extendedTypesEnabled=true on ZooKeeper 3.5.4 or newer',
  )

/** @throws DcosctlError USAGE, REFUSED; CHECK_FAILED if the backup is damaged */
export async function planSubtreeRestoreFrom(
  ctx: ClusterContext,
  options: RestoreOptions,
  origin: SubtreeOrigin,
): Promise<DcosPlan> {
  const { manifest } = origin
  const service = options.scope.kind === 'path' ? options.scope.service : undefined
  const baseAction = buildBaseAction(ctx, options, origin)
  const appOptions = await loadApplicationOptions(
    ctx,
    new Date(origin.stateTimeMs).toISOString(),
    options.forApplications,
  )

  const whole = new SubtreePlanComparer(baseAction)
  const { wanted: all, of, login } = await readSubtreeOrRefuse(ctx, origin, baseAction, whole)

  // A service that begins with a slash is one app, of which only its part of Marathon's state is restored.
  const selection = service?.startsWith('/') ? await planAppSelection(ctx, all, service) : undefined
  const app = selection?.app
  const wanted = app ? await selectApp(ctx, all, app) : all
  const comparer = app ? new SubtreePlanComparer(baseAction).seeDesiredSubtree(wanted) : whole

  // The members are compared first, so that later connections avoid one that disagrees. Counts of znodes alone would
  // miss a lost change of data.
  const [oldestZookeeperVersion, memberComparison] = await Promise.all([
    findOldestZookeeperVersion(ctx),
    compareMembersAtPath(ctx, listMasterNames(ctx), { root: wanted.root, znodeCount: wanted.znodes.size }, login),
  ])

  const dcosFacts = getDcosFacts(ctx, wanted.root)
  const modeWithoutCutoff = toRestoreModeAndCutoff({ ...baseAction, removesUpTo: formatHex((1n << 63n) - 1n) })
  const isDcos = dcosFacts !== undefined
  const assess = (facts: ZookeeperRestoreFacts) =>
    assessApplicationsAtPath(ctx, facts, {
      origin,
      action: baseAction,
      root: wanted.root,
      appOptions: { ...appOptions, knowsAgents: isDcos, knowsTasks: isDcos },
      acceptedRisks: options.acceptedRisks ?? [],
    })
  const [{ difference, upTo: liveZxid, applications }, liveQuotas] = await Promise.all([
    withBatchClient(ctx, client => comparer.compare(client, wanted, modeWithoutCutoff, assess, dcosFacts), login),
    withBatchClient(ctx, readQuotas, { chroot: '' }),
  ])
  const { edits } = applications
  const restore: SubtreeRestore = {
    ...baseAction,
    removesUpTo: formatHex(liveZxid),
    ...(edits && { edits }),
    ...(app && { app }),
  }

  const schedulers = await assessSchedulers(ctx, manifest, options, {
    restored: describeRestoredZnodes(baseAction, manifest, comparer),
    backedUp: whole.schedulerZnodes,
    difference,
  })
  // To add an app to the root group replaces nothing.
  const replaces = replacesAnything(difference, schedulers) && !selection?.isNew
  options.onCompared?.({ replaces, creates: difference.creates.length > 0 })

  const maxBufferBytes = findSmallestMaxBuffer(ctx)
  if (maxBufferBytes !== undefined) refuseLargeZnodes(difference, maxBufferBytes)

  const previewNotes = previewSubtreeRestore({
    restore,
    desired: wanted,
    stateLabel: of,
    // The clients below the root of a scheduler are the ones that the run stops.
    subtreeDiff: schedulers.stop && restore.into !== '/' ? withoutClients(difference) : difference,
    oldestZookeeperVersion,
    restoresSettings: schedulers.settings !== undefined,
    maxBufferBytes: maxBufferBytes ?? defaultMaxBufferBytes,
    warnings: [
      ...describeExceededQuotas(liveQuotas, difference, getChroot(ctx.file)),
      ...(dcosFacts?.warnings ?? []),
      ...warnOfRepeatedChroot(restore.into, getChroot(ctx.file)),
    ],
  })

  const { cluster } = ctx.file
  const plan = buildRestoreSubtreePlan({
    ...schedulers,
    cluster: { name: cluster.name, id: cluster.id },
    masters: listMasterNames(ctx),
    // Schedulers must be stopped on every master.
    downMasters: schedulers.stop ? [] : await findMastersWithoutZookeeper(ctx),
    restore,
    size: { backedUp: wanted.znodes.size, live: difference.liveTree.znodeCount },
    service,
    notes: [
      ...(origin.notes ?? []),
      ...schedulers.notes,
      ...(hasDivergedMembers(memberComparison) ? [formatDisagreementNote(memberComparison)] : []),
      ...(app ? describeAppRestore(app, difference) : previewNotes),
      ...noteUnreadableZnodes(difference),
    ],
    accepted: [...options.accepted, ...applications.accepted],
    timeouts: getGateTimeouts(ctx.file),
    stoppedApps: applications.stoppedApps,
  })
  return addVolumeNotes(app ? plan : addApplicationNotes(plan, applications), schedulers.volumes)
}

/** Returns the restore as far as it is known before the comparison, which gives `removesUpTo` its real value. */
function buildBaseAction(ctx: ClusterContext, options: RestoreOptions, origin: SubtreeOrigin): SubtreeRestore {
  const { manifest, source, deletion, at } = origin
  const { how, skipCountersAbove } = options
  const { path, into } = parseSubtreePaths(ctx, options, manifest && getBackupChroot(manifest))

  const from = deletion ? { source, deletion } : { source }
  const action: SubtreeRestore = { ...from, at, path, into, how, removesUpTo: '0x0' }
  return skipCountersAbove === undefined ? action : { ...action, skipCountersAbove }
}

/** @throws DcosctlError REFUSED if the backup lacks the state, or has no znode to restore at the path */
async function readSubtreeOrRefuse(
  ctx: ClusterContext,
  origin: SubtreeOrigin,
  action: SubtreeRestore,
  comparer: SubtreePlanComparer,
): ReturnType<typeof readBackedUpSubtree> {
  const read = await readBackedUpSubtree(ctx, action, comparer.seeBackedUpZnode).catch((error: unknown) => {
    if (!(error instanceof StateNotInBackupError)) throw error
    throw refusedError(
      `${origin.name} doesn't have this state: ${errorMessage(error)}.`,
      suggest`look at another one:  dcosctl backup list`,
    )
  })

  const { znodes, withoutTtl, ephemerals } = read.wanted
  if (znodes.size > 0) return read
  if (withoutTtl) throw onlyTtlZnodesError(action.path)
  throw nothingToRestoreError(origin, action.path, read.of, ephemerals.size)
}

/** Returns undefined for a plain ensemble, which has none of DC/OS's own applications. */
function getDcosFacts(ctx: ClusterContext, root: ByteString) {
  if (isEnsemble(ctx)) return undefined
  return {
    builtIns: dcosInstallations,
    masterAddresses: ctx.file.masters.map(({ address }) => address),
    warnings: warnOfDcosServices(root),
  }
}

interface AssessmentRequest {
  readonly origin: SubtreeOrigin
  readonly action: SubtreeRestore
  readonly root: ByteString
  readonly appOptions: ApplicationOptions
  readonly acceptedRisks: readonly Acceptance[]
}

/** Applies the applications' rules. These are milder for a merge that brings back all that a deletion took. */
async function assessApplicationsAtPath(
  ctx: ClusterContext,
  facts: ZookeeperRestoreFacts,
  { origin, action, root, appOptions, acceptedRisks }: AssessmentRequest,
): Promise<ApplicationsAssessment> {
  const isInPlace = action.path === action.into
  const assess = (bringsBackAll: boolean) =>
    askAndAssessApplications(ctx, { ...facts, bringsBackAll: bringsBackAll && isInPlace }, appOptions, acceptedRisks)

  try {
    return await assess(origin.bringsBackAll ?? false)
  } catch (error) {
    if (!(error instanceof DcosctlError) || action.how !== 'merge' || origin.stateZxid === undefined) throw error
    // The members' logs are read only now that an application's rules have refused the merge without them.
    if (await isStateJustBeforeDeletion(ctx, root, origin.stateZxid)) return assess(true)
    throw offerUndelete(ctx, action.path, error)
  }
}

/** The time of the state is known only for the end of a backup. */
function describeRestoredZnodes(
  { into, how, at }: SubtreeRestore,
  manifest: Manifest | undefined,
  comparer: SubtreePlanComparer,
) {
  const restored = { znodes: comparer.schedulerZnodes, path: into, how }
  return at === null && manifest ? { ...restored, savedAt: new Date(manifest.started).toISOString() } : restored
}

/** Returns true if the restore overwrites or removes a znode, an ACL, or the settings of a service that runs. */
function replacesAnything(
  { creates, sets, acls, removes }: SubtreeDiff,
  { settings, stop }: SchedulerAssessment,
): boolean {
  if (sets.length > 0 || removes.length > 0) return true
  const created = new Set(creates.map(({ znode }) => znode.path))
  if (acls.some(({ path }) => !created.has(path))) return true
  return settings !== undefined && stop?.app?.instances !== 0
}

/** Returns the lowest jute.maxbuffer of the members, or undefined if none is known. */
function findSmallestMaxBuffer(ctx: ClusterContext): number | undefined {
  const limits = [...(ctx.setupAtLogin?.values() ?? [])].flatMap(setup => getMaxBufferBytes(setup) ?? [])
  return limits.length > 0 ? Math.min(...limits) : undefined
}

const withoutClients = (difference: SubtreeDiff): SubtreeDiff => ({
  ...difference,
  liveTree: { ...difference.liveTree, sessionByEphemeralPath: new Map() },
})

const warnOfRepeatedChroot = (path: string, chroot: string): readonly string[] =>
  findPathWithoutChroot(path, chroot) ? [`Paths are below the chroot, so this writes to ${chroot}${path}.`] : []

/** A server that runs apart from the others does not count as down, so that it still stops the run. */
async function findMastersWithoutZookeeper(ctx: ClusterContext): Promise<readonly NodeName[]> {
  const isDown = (name: NodeName) =>
    fetchZookeeperState(ctx, name).then(
      () => false,
      (error: unknown) => !(error instanceof StrayServerError),
    )
  const names = listMasterNames(ctx)
  const answers = await Promise.all(names.map(isDown))
  return answers.every(Boolean) ? [] : names.filter((_, index) => answers[index])
}

/** An undelete loses nothing, so it comes before every way that accepts a loss. */
function offerUndelete(ctx: ClusterContext, path: string, refusal: DcosctlError): DcosctlError {
  const undelete = suggestUndelete(ctx.file, path)
  return undelete ? refusal.withSuggestions([undelete, ...refusal.next]) : refusal
}

export async function readBackedUpSchedulerZnodes(ctx: ClusterContext, manifest: Manifest, options: RestoreOptions) {
  const { source } = await findZookeeperObject(ctx, manifest, options)
  // The comparer is shown every znode, so the path may be one that has none.
  const action = { source, at: null, path: '/dcosctl', into: '/dcosctl', how: 'merge', removesUpTo: '0x0' } as const
  const comparer = new SubtreePlanComparer(action)
  await readBackedUpSubtree(ctx, action, comparer.seeBackedUpZnode)
  return comparer.schedulerZnodes
}

const formatDisagreementNote = (memberComparison: MemberComparison): string =>
  `ZooKeeper's members disagree: ${formatDisagreement(memberComparison)}. This plan compares with ${memberComparison.hasMajority ? 'the majority' : 'one of them'}, and a restore by path does not make them agree.`

export async function findZookeeperObject(
  ctx: ClusterContext,
  backup: Manifest,
  restoreOptions: RestoreOptions,
): Promise<DigestPinnedBackupObject<'zookeeper-files' | 'zookeeper-znodes'>> {
  const { where: storeLocation } = await ctx.store()
  const zookeeperKinds = ['zookeeper-files', 'zookeeper-znodes'] as const
  const kind = zookeeperKinds.find(objectKind => backup.objects.some(({ content }) => content.kind === objectKind))
  if (kind !== undefined) return pinFirstBackupObjectOfKind(storeLocation, backup, kind, restoreOptions)
  throw refusedError(`${backup.backup} contains no ZooKeeper data.`, suggest`look at another one:  dcosctl backup list`)
}

/** Returns the zxid for `--at` in hex, or null for the end of the backup. */
async function resolveTargetZxid(
  ctx: ClusterContext,
  source: PinnedBackupObject,
  { content }: BackupObjectOfKind<'zookeeper-files' | 'zookeeper-znodes'>,
  { at }: RestoreOptions,
): Promise<string | null> {
  if (at === undefined) return null
  if (content.kind === 'zookeeper-znodes')
    throw refusedError(`${source.backup} was taken through the API, so it has only one state. Leave out --at.`)
  const { zxid } = await readRestorePointFromLogs(
    await openZookeeperArchive((await openBackupObjectPinnedByDigest(ctx, source)).plain),
    at,
    content,
  )
  return formatHex(zxid)
}
