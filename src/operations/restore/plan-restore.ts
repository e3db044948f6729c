// Plans a restore, from the command line or from a saved plan.

import { resolve } from 'node:path'
import { DcosctlError, refusedError, usageError } from '../../base/errors.ts'
import { isKnownRisk } from '../../base/risk-names.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { assertClusterHasFeature } from '../../cli/cluster-kinds.ts'
import { toUserFacingError } from '../../cli/operator-error.ts'
import { whoami } from '../../cli/whoami.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../cluster/context/kind.ts'
import { getContextForOtherCluster, getContextForStore, listCopyStoreNames } from '../../cluster/context/stores.ts'
import type { Action } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { PlanFlags } from '../../plan/expected-plan.ts'
import { formatManualRebuild } from '../../plan/facts/member-comparison.ts'
import { addNotes, addNotesFirst, onlyInReport } from '../../plan/notes.ts'
import { riskNote, withExtent } from '../../plan/risks.ts'
import { type Acceptance, listActions, type RestoreMode } from '../../plan/types.ts'
import { clusterFeatureByRestoreKind } from '../../store/restorable.ts'
import { type RestoreRequest, toRestoreAttempt } from './alternatives.ts'
import { type ApplicationFlags, rejectApplicationChoices, toApplicationChoices } from './applications/options.ts'
import {
  checkBackupRestorable,
  explainRestoreFailure,
  refuseToGuessLatest,
  withRestoreAlternatives,
} from './bad-backup.ts'
import { planEtcdRestore } from './etcd/plan-etcd.ts'
import { planIamRestore } from './iam/plan-iam.ts'
import { planMetronomeRestore } from './jobs/plan-metronome.ts'
import {
  parseAtFlag,
  parseOnlyFlag,
  type RestoreEffect,
  type RestoreOptions,
  type RestorePlanner,
  type RestoreScope,
  rejectInapplicableRestoreOptions,
} from './options.ts'
import { adaptSuggestionsToOtherCluster, describeOtherClusterRisk, openBackupsOfOtherCluster } from './other-cluster.ts'
import { withDifferentEnsembleWarning } from './other-members.ts'
import { describeWhatIsNotRestored } from './outcome.ts'
import { planMarathonRestore } from './plan-marathon.ts'
import { planReplicatedLogRebuild, planReplicatedLogRestore } from './replicated-log/plan-replicated-log.ts'
import { listRestoredParts } from './restored-parts.ts'
import { planSubtreeRestore } from './subtree/plan-subtree.ts'
import { acceptableRisks, loadTrustedBackup } from './trusted-backup.ts'
import { withBackupFirst } from './way-back.ts'
import { planZookeeperRebuild } from './zookeeper/plan-rebuild.ts'
import { planZookeeperRestore } from './zookeeper/plan-zookeeper.ts'
import { getRestoreStrategyForClusterKind } from './zookeeper/strategy.ts'

export const restorePlanners: { readonly [W in RestoreScope['kind']]: RestorePlanner } = {
  zookeeper: planZookeeperRestore,
  path: planSubtreeRestore,
  'replicated-log': planReplicatedLogRestore,
  marathon: planMarathonRestore,
  etcd: planEtcdRestore,
  iam: planIamRestore,
  metronome: planMetronomeRestore,
}

export interface RestoreFlags extends ApplicationFlags, PlanFlags {
  readonly only?: string | undefined
  readonly at?: string | undefined
  readonly into?: string | undefined
  readonly how: RestoreMode
  readonly 'skip-counters-above'?: number | undefined
  readonly node?: string | undefined
  readonly identity?: string | undefined
  readonly store?: string | undefined
  readonly from?: string | undefined
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
}

/**
 * Returns the plan for the command line's flags.
 * @throws DcosctlError USAGE, REFUSED, CHECK_FAILED
 */
export async function planRestore(
  ctx: ClusterContext,
  backupName: string | undefined,
  flags: RestoreFlags,
): Promise<DcosPlan> {
  if (flags.only === undefined) {
    throw usageError(
      'Say what to restore with --only.',
      suggest`see what the backup contains:  dcosctl backup show ${backupName ?? 'latest'}`,
      suggest`then, for example:  dcosctl restore ${backupName ?? 'latest'} --only ${getRestoreStrategyForClusterKind(ctx).exampleScope} --plan`,
    )
  }
  const { only, at = null, into = null, how: mode, node = null, identity } = flags
  const unknownRisk = flags.accept?.find(name => !isKnownRisk(acceptableRisks, name))
  if (unknownRisk !== undefined)
    throw usageError(`There is no risk called ${unknownRisk}. Risks are ${acceptableRisks.join(', ')}.`)
  return planRestoreFromRequest(
    ctx,
    {
      command: 'restore',
      backup: backupName ?? null,
      only,
      at,
      into,
      how: mode,
      ...(flags['skip-counters-above'] !== undefined && { skipCountersAbove: flags['skip-counters-above'] }),
      node,
      identity: identity === undefined ? null : resolve(identity),
      ...(flags.store !== undefined && { store: flags.store }),
      ...(flags.from !== undefined && { otherCluster: flags.from }),
      ...toApplicationChoices(flags),
    },
    toAcceptances(flags),
  )
}

export function toAcceptances({
  accept = [],
  reason = '',
}: Pick<RestoreFlags, 'accept' | 'reason'>): readonly Acceptance[] {
  const { user } = whoami()
  return accept.map(riskName => ({ what: riskName, by: user, reason }))
}

/**
 * Returns the plan for a request as it is recorded in a saved plan.
 * @throws the same errors as `planRestore`
 */
export async function planRestoreFromRequest(
  baseCtx: ClusterContext,
  from: RestoreRequest,
  acceptedRisks: readonly Acceptance[],
): Promise<DcosPlan> {
  const ctx = getContextForStore(baseCtx, from.store)
  const scope = parseOnlyFlag(from.only)
  assertClusterHasFeature(ctx.file, clusterFeatureByRestoreKind[scope.kind], `--only ${scope.kind}`)
  const service = scope.kind === 'path' ? scope.service : undefined
  if (service !== undefined) {
    assertClusterHasFeature(ctx.file, clusterFeatureByRestoreKind.marathon, '--only service:…')
    if (from.into !== null || from.at !== null || from.otherCluster !== undefined || from.how !== 'merge')
      throw usageError(
        "--at, --from, --how and --into can't be used with --only service:….",
        suggest`see:  dcosctl restore --help`,
      )
  }
  const { skipCountersAbove, otherCluster } = from
  if (skipCountersAbove !== undefined && scope.kind !== 'path' && scope.kind !== 'zookeeper')
    throw usageError(
      `--skip-counters-above can't be used with --only ${scope.kind}.`,
      suggest`see:  dcosctl restore --help`,
    )
  const restorePoint = from.at === null ? undefined : parseAtFlag(from.at)
  const rebuildNode = from.node ?? undefined
  const options = {
    scope,
    at: restorePoint,
    into: from.into ?? undefined,
    how: service === undefined ? from.how : service.startsWith('/') ? ('overwrite' as const) : ('mirror' as const),
    skipCountersAbove,
    node: rebuildNode,
    identity: from.identity ?? undefined,
    otherCluster,
    // Unless a planner finds out more.
    accepted: acceptedRisks.map(acceptance => withExtent(acceptance, { extent: 'unknown' })),
  }
  if ((scope.kind !== 'zookeeper' && scope.kind !== 'path') || rebuildNode !== undefined) rejectApplicationChoices(from)
  const rebuildPlan = await planRebuildFromOtherMasters(ctx, from.backup, options)
  if (rebuildPlan) return { ...rebuildPlan, madeFrom: { ...from, backup: null } }
  if (from.backup === null) {
    throw usageError(
      'Say which backup to restore.',
      suggest`the newest:  dcosctl restore latest --only ${from.only} --plan`,
      suggest`see them all:  dcosctl backup list`,
    )
  }
  const request = { ...from, backup: from.backup }
  let pathEffect: RestoreEffect | undefined
  const onCompared = (effect: RestoreEffect) => {
    pathEffect = effect
  }
  const plan =
    otherCluster === undefined
      ? await planFromBackup(ctx, ctx, request, { ...options, onCompared })
      : await planFromOtherCluster(ctx, otherCluster, request, { ...options, onCompared })
  const { replaces, creates } = pathEffect ?? findEffectOnAppsAndJobs(plan)
  const only = scope.kind === 'path' && from.into !== null ? `path:${from.into}` : from.only
  const needsWayBack = replaces && options.how !== 'merge' && scope.kind !== 'zookeeper'
  // Another cluster's store gets nothing.
  return withBackupFirst(otherCluster === undefined ? ctx : baseCtx, plan, {
    back: needsWayBack ? { only, ...(service === undefined && { how: creates ? 'mirror' : 'overwrite' }) } : undefined,
    keepVolumes: from.keepVolumes,
    accepted: acceptedRisks,
  })
}

function findEffectOnAppsAndJobs(plan: DcosPlan): RestoreEffect {
  const actions = listActions(plan).filter(action => /^(put|remove)-(app|job|group)$/.test(action.do))
  const isNew = (action: Action) =>
    (action.do === 'put-app' && action.was === null) || (action.do === 'put-job' && action.was.length === 0)
  return { replaces: !actions.every(isNew), creates: actions.some(isNew) }
}

async function planFromOtherCluster(
  ctx: ClusterContext,
  otherCluster: string,
  request: RestoreRequest & { readonly backup: string },
  options: RestoreOptions,
): Promise<DcosPlan> {
  const backupCtx = await openBackupsOfOtherCluster(ctx, otherCluster, request.backup, options)
  const plan = await planFromBackup(getContextForOtherCluster(ctx, otherCluster), backupCtx, request, options).catch(
    (error: unknown) => {
      throw adaptSuggestionsToOtherCluster(error, otherCluster)
    },
  )
  return addNotes(plan, [riskNote(describeOtherClusterRisk(otherCluster, ctx.file.cluster.name))])
}

/** @param backupOwnerContext the context of the cluster that the backup is of */
async function planFromBackup(
  ctx: ClusterContext,
  backupOwnerContext: ClusterContext,
  request: RestoreRequest & { readonly backup: string },
  restoreOptions: RestoreOptions,
): Promise<DcosPlan> {
  const { scope, accepted: allAcceptances } = restoreOptions
  const attempt = toRestoreAttempt(request)
  const { manifest: backup, accepted } = await loadTrustedBackup(backupOwnerContext, request.backup, allAcceptances, {
    lacksAgeKey: restoreOptions.identity === undefined,
  }).catch(async (error: unknown) => {
    const failure = listCopyStoreNames(ctx).length > 0 ? toUserFacingError(error) : error
    throw failure instanceof DcosctlError ? await withRestoreAlternatives(backupOwnerContext, attempt, failure) : error
  })
  if (request.backup === 'latest' && request.at === null) refuseToGuessLatest(backup, listRestoredParts(scope), attempt)
  const warnings = await checkBackupRestorable(backupOwnerContext, attempt, backup)
  const planner = getRestoreStrategyForClusterKind(ctx).plannerOverrides?.[scope.kind] ?? restorePlanners[scope.kind]
  const basePlan = await planner(ctx, backup, {
    ...restoreOptions,
    accepted,
    acceptedRisks: allAcceptances,
    forApplications: request,
  }).catch(async (error: unknown) => {
    throw await explainRestoreFailure(backupOwnerContext, attempt, backup, error)
  })
  const notRestoredNotes = backupOwnerContext === ctx ? describeWhatIsNotRestored(backup, scope.kind, request) : []
  const plan = addNotes(addNotesFirst(basePlan, warnings), notRestoredNotes.map(onlyInReport))
  return { ...withDifferentEnsembleWarning(plan, backup, ctx.file), madeFrom: { ...request, backup: backup.backup } }
}

type Rebuild = (ctx: ClusterContext, node: string, acceptedRisks: RestoreOptions['accepted']) => Promise<DcosPlan>

const rebuilds: { readonly [W in RestoreScope['kind']]?: Rebuild } = {
  zookeeper: planZookeeperRebuild,
  'replicated-log': planReplicatedLogRebuild,
}

/**
 * Plans `--node`: one master gets its data from the others. Returns undefined if this restore needs a backup.
 * @throws DcosctlError USAGE, REFUSED
 */
async function planRebuildFromOtherMasters(
  ctx: ClusterContext,
  backupName: string | null,
  restoreOptions: RestoreOptions,
): Promise<DcosPlan | undefined> {
  const { node, scope, accepted } = restoreOptions
  const planNodeRebuild = node === undefined ? undefined : rebuilds[scope.kind]
  if (node === undefined || !planNodeRebuild) return undefined
  assertClusterHasFeature(
    ctx.file,
    'shell',
    '--node',
    ...(ctx.file.masters.length > 2 ? [formatManualRebuild(node)] : []),
  )
  rejectInapplicableRestoreOptions(restoreOptions, ['at', 'into'])
  const masterNames = listMasterNames(ctx)
  if (!masterNames.includes(node))
    throw refusedError(
      `There is no ${getMasterOrMemberNoun(ctx)} ${node} in ${ctx.file.cluster.name}.`,
      `one of these:  ${masterNames.join(', ')}`,
    )
  const rebuildPlan = await planNodeRebuild(ctx, node, accepted)
  if (backupName === null) return rebuildPlan
  const unusedBackupNote = `The backup you named (${backupName}) is not used: ${node} gets its data from the other ${getMasterOrMemberNoun(ctx)}s.`
  return addNotesFirst(rebuildPlan, [unusedBackupNote])
}
