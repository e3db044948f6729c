// Plans a restore, from the command line or from a saved plan.

import { resolve } from 'node:path'
import { DcosctlError, usageError } from '../../base/errors.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import { writeStderr } from '../../base/text/terminal.ts'
import { assertClusterHasFeature } from '../../cli/cluster-kinds.ts'
import { toUserFacingError } from '../../cli/operator-error.ts'
import { whoami } from '../../cli/whoami.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, listCopyStoreNames } from '../../cluster/context/stores.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { AcceptedRisk, PlanCommandLineOptions, RestoreMode } from '../../plan/types.ts'
import { clusterFeatureByRestoreKind } from '../../store/restorable.ts'
import { toRestoreAttempt } from './alternatives.ts'
import { type ApplicationFlags, rejectApplicationChoices, toApplicationChoices } from './applications/options.ts'
import { checkBackupRestorable, explainRestoreFailure, withRestoreAlternatives } from './bad-backup.ts'
import { planEtcdRestore } from './etcd/plan-etcd.ts'
import { planIamRestore } from './iam/plan-iam.ts'
import { planMetronomeRestore } from './jobs/plan-metronome.ts'
import { parseAtFlag, parseOnlyFlag, type RestorePlanner, type RestoreScope } from './options.ts'
import { withDifferentEnsembleWarning } from './other-members.ts'
import { describeWhatIsNotRestored } from './outcome.ts'
import { planMarathonRestore } from './plan-marathon.ts'
import { planRebuildFromOtherMasters } from './rebuild.ts'
import { planReplicatedLogRestore } from './replicated-log/plan-replicated-log.ts'
import { planSubtreeRestore } from './subtree/plan-subtree.ts'
import { formatUnknownAcceptValueWarning, loadTrustedBackup, unsavedIamAcceptFlagValue } from './trusted-backup.ts'
import { planZookeeperRestore } from './zookeeper/plan-zookeeper.ts'
import { getRestoreStrategyForClusterKind } from './zookeeper/strategy.ts'

export const restorePlanners: { readonly [W in RestoreScope['what']]: RestorePlanner } = {
  zookeeper: planZookeeperRestore,
  path: planSubtreeRestore,
  'replicated-log': planReplicatedLogRestore,
  marathon: planMarathonRestore,
  etcd: planEtcdRestore,
  iam: planIamRestore,
  metronome: planMetronomeRestore,
}

export interface RestoreFlags extends ApplicationFlags {
  readonly only?: string | undefined
  readonly at?: string | undefined
  readonly into?: string | undefined
  readonly how: RestoreMode
  readonly 'skip-counters-above'?: number | undefined
  readonly node?: string | undefined
  readonly identity?: string | undefined
  readonly store?: string | undefined
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
}

/**
 * Returns the plan for the command line's flags.
 * @throws DcosctlError USAGE, REFUSED, CHECK_FAILED
 */
export async function planRestore(
  ctx: ClusterContext,
  named: string | undefined,
  flags: RestoreFlags,
): Promise<DcosPlan> {
  if (flags.only === undefined) {
    throw usageError(
      'Say what to restore with --only.',
      `see what the backup contains:  dcosctl backup show ${named ?? 'latest'}`,
      `then, for example:  dcosctl restore ${named ?? 'latest'} --only ${getRestoreStrategyForClusterKind(ctx).exampleScope} --plan`,
    )
  }
  const { only, at = null, into = null, how, node = null, identity, accept = [], reason = '' } = flags
  const unknown = formatUnknownAcceptValueWarning(accept)
  if (unknown !== undefined) writeStderr(`${unknown}\n`)
  const { user } = whoami()
  return planRestoreFromRequest(
    ctx,
    {
      command: 'restore',
      backup: named ?? null,
      only,
      at,
      into,
      how,
      ...(flags['skip-counters-above'] !== undefined && { skipCountersAbove: flags['skip-counters-above'] }),
      node,
      identity: identity === undefined ? null : resolve(identity),
      ...(flags.store !== undefined && { store: flags.store }),
      ...toApplicationChoices(flags),
    },
    accept.map(what => ({ what, by: user, reason })),
  )
}

/**
 * Returns the plan for a request as it is recorded in a saved plan.
 * @throws the same errors as `planRestore`
 */
export async function planRestoreFromRequest(
  opened: ClusterContext,
  from: Extract<PlanCommandLineOptions, { command: 'restore' }>,
  acceptable: readonly AcceptedRisk[],
): Promise<DcosPlan> {
  const ctx = getContextForStore(opened, from.store)
  const only = parseOnlyFlag(from.only)
  assertClusterHasFeature(ctx.file, clusterFeatureByRestoreKind[only.what], `--only ${only.what}`)
  const { skipCountersAbove } = from
  if (skipCountersAbove !== undefined && only.what !== 'path' && only.what !== 'zookeeper')
    throw usageError(`--skip-counters-above can't be used with --only ${only.what}.`, 'see:  dcosctl restore --help')
  const at = from.at === null ? undefined : parseAtFlag(from.at)
  const [into, node, identity] = [from.into ?? undefined, from.node ?? undefined, from.identity ?? undefined]
  const options = { only, at, into, how: from.how, skipCountersAbove, node, identity, accepted: acceptable }
  if ((only.what !== 'zookeeper' && only.what !== 'path') || node !== undefined) rejectApplicationChoices(from)
  const rebuilt = await planRebuildFromOtherMasters(ctx, from.backup, options)
  if (rebuilt) return { ...rebuilt, madeFrom: { ...from, backup: null } }
  if (from.backup === null) {
    throw usageError(
      'Say which backup to restore.',
      `the newest:  dcosctl restore latest --only ${shellQuoteIfNeeded(from.only)} --plan`,
      'see them all:  dcosctl backup list',
    )
  }
  const attempt = toRestoreAttempt(from)
  const { manifest: backup, accepted } = await loadTrustedBackup(ctx, from.backup, acceptable).catch(
    async (error: unknown) => {
      const failure = listCopyStoreNames(ctx).length > 0 ? toUserFacingError(error) : error
      throw failure instanceof DcosctlError ? await withRestoreAlternatives(ctx, attempt, failure) : error
    },
  )
  const doubts = await checkBackupRestorable(ctx, attempt, backup)
  const forPlanner = acceptable.filter(({ what }) => only.what === 'iam' && what === unsavedIamAcceptFlagValue)
  const planner = getRestoreStrategyForClusterKind(ctx).planners?.[only.what] ?? restorePlanners[only.what]
  const planned = await planner(ctx, backup, {
    ...options,
    accepted: [...accepted, ...forPlanner],
    acceptable,
    forApplications: from,
  }).catch(async (error: unknown) => {
    throw await explainRestoreFailure(ctx, attempt, backup, error)
  })
  const reportNotes = [...(planned.reportNotes ?? []), ...describeWhatIsNotRestored(backup, only.what, from)]
  const plan = { ...planned, notes: [...doubts, ...planned.notes], ...(reportNotes.length > 0 && { reportNotes }) }
  return { ...withDifferentEnsembleWarning(plan, backup, ctx.file), madeFrom: { ...from, backup: backup.backup } }
}
