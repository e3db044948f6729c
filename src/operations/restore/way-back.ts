// The backup with which a restore begins, and the command that goes back to it.

import { planZookeeperBackupObject } from '../../../runbooks/backup.ts'
import { getBackupStrategyForClusterKind } from '../../backup/create/backup-strategy.ts'
import { takeBackup, takeBackupHandler } from '../../backup/create/take-backup.ts'
import { DcosctlError, errorMessage, ignoreMissing } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { type ShellCommand, type Suggestion, suggest, toFlags } from '../../base/text/suggestion.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { toStoreFlag, withStoreTimeLimit } from '../../cluster/context/stores.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { findMetronomeLeader } from '../../cluster/discovery/marathon/metronome.ts'
import { discoverEnsembleFacts } from '../../cluster/discovery/zookeeper/ensemble.ts'
import type { StepContext } from '../../engine/ports.ts'
import type { RunState } from '../../engine/state.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import type { Action, ActionOf } from '../../plan/actions.ts'
import { backupObjectKinds } from '../../plan/backup-objects.ts'
import { optionalStep, stage, step } from '../../plan/builders.ts'
import { applyConsent } from '../../plan/consent.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes, wayBackNote } from '../../plan/notes.ts'
import { riskNote } from '../../plan/risks.ts'
import {
  type Acceptance,
  type ActionData,
  isAccepted,
  listTopLevelSteps,
  type Plan,
  type Step,
} from '../../plan/types.ts'
import { getNameOfBackupBeforeRestore } from '../../store/manifest.ts'
import { daysKeptAfterRestore } from '../../store/restored.ts'
import { StoreError } from '../../store/store.ts'
import { stopsOnlyCopy } from './zookeeper/only-in-memory.ts'

export const noWayBackRisk = 'no-way-back'

type BackUpFirst = ActionOf<'back-up-before-restore'>

export interface BackupFirstRequest {
  /** Set if the restore overwrites or deletes something that it does not set aside. It says what undoes that. */
  readonly back?: BackUpFirst['back'] | undefined
  readonly keepVolumes?: boolean | undefined
  readonly accepted: readonly Acceptance[]
}

const noteNoWayBack = (description: string) => riskNote({ name: noWayBackRisk, description, extent: 1 })

/** For a tree that no member has on disk. The restore is an emergency, so it does not wait long. */
const fromMemory = { back: { only: 'path:/', how: 'mirror' }, fromMemoryWithin: 120 } as const

/** Returns the plan with a backup before its first step, if it needs one. It goes to the store of `ctx`. */
export async function withBackupFirst(
  ctx: ClusterContext,
  plan: DcosPlan,
  { keepVolumes, accepted, ...request }: BackupFirstRequest,
): Promise<DcosPlan> {
  const savesMemory = stopsOnlyCopy(plan)
  const { back } = savesMemory ? fromMemory : request
  if (!back && !(keepVolumes && (await doesZookeeperAnswer(ctx)))) return plan
  const namesNoStore = (error: unknown) => error instanceof DcosctlError && !ctx.file.store
  const store = (await ignoreMissing(ctx.store(), namesNoStore))?.where
  if (store === undefined)
    return addNotes(plan, [noteNoWayBack('The cluster file names no store, so the present data is not backed up.')])
  const backUp = step('take', `Back up the present data to ${store}`, {
    type: 'back-up-before-restore',
    store,
    encryption: ctx.file.encryption ?? 'none',
    ...(back && { back }),
    ...(keepVolumes && { keepsVolumes: true }),
    ...(savesMemory && fromMemory),
  })
  const mayFail = isAccepted(accepted, noWayBackRisk)
  // What clients write between this backup and the stop is in no copy, so the new data is staged before.
  const firstWork = savesMemory ? findFirstStop(plan) : findFirstWork(plan)
  if (firstWork === -1) return plan
  const purpose = back ? 'The result prints the command that goes back to it.' : 'It knows the newer volumes.'
  return addNotes(withWayBackStage(plan, mayFail ? optionalStep(backUp) : backUp, firstWork), [
    wayBackNote(`The run begins with a backup, which is kept for ${daysKeptAfterRestore} days. ${purpose}`),
    ...(mayFail ? [noteNoWayBack("If the present data can't be backed up, the run goes on without that.")] : []),
  ])
}

const findFirstWork = ({ stages }: DcosPlan): number =>
  stages.findIndex(({ parts }) => parts.some(({ kind }) => kind !== 'gate'))

const findFirstStop = ({ stages }: DcosPlan): number =>
  stages.findIndex(({ parts }) => parts.some(({ kind }) => kind === 'during'))

/** Puts the step after the plan's first checks, and before its first change. */
export const withWayBackStage = (plan: DcosPlan, keep: Step<Action>, position = findFirstWork(plan)): DcosPlan => ({
  ...plan,
  stages: plan.stages.toSpliced(position, 0, stage('way-back', 'Keep a way back', [keep])),
})

const doesZookeeperAnswer = (ctx: ClusterContext): Promise<boolean> =>
  discoverEnsembleFacts(ctx, 'api').then(
    () => true,
    () => false,
  )

const isBackUpFirst = (action: ActionData): action is BackUpFirst => action.type === 'back-up-before-restore'

export function findBackupFirst(plan: Plan) {
  const [found] = listTopLevelSteps(plan).flatMap(({ action, ...part }) =>
    isBackUpFirst(action) ? { ...part, action } : [],
  )
  return found
}

/**
 * Spares a run that would only pause at its backup. It takes a write to know that, so no planner can ask.
 * @throws DcosctlError REFUSED
 */
export async function refuseIfBackupCannotBeStored(ctx: ClusterContext, plan: DcosPlan): Promise<void> {
  const backUp = findBackupFirst(plan)
  if (!backUp || backUp.optional) return
  try {
    await withStoreTimeLimit((await openStoreNamedInPlan(ctx, backUp.action.store)).check())
  } catch (error) {
    const description = `The present data can't be backed up first, so there would be no way back: ${errorMessage(error).replace(/\.$/, '')}.`
    applyConsent(addNotes(plan, [noteNoWayBack(description)]), {}, '')
  }
}

export const backUpBeforeRestoreHandler: ActionHandler<'back-up-before-restore'> = {
  async probe(action, ctx, stepContext) {
    const store = await openStoreNamedInPlan(ctx, action.store)
    const run = getNameOfBackupBeforeRestore(stepContext.run)
    return takeBackupHandler.probe(
      toTakeBackup(action, 'files', []),
      { ...ctx, store: async () => store },
      { ...stepContext, run },
    )
  },

  perform: (action, ctx, stepContext) =>
    takeBackupBeforeChange(action, ctx, stepContext, getNameOfBackupBeforeRestore(stepContext.run)),
}

export async function takeBackupBeforeChange(
  action: BackUpFirst,
  ctx: ClusterContext,
  stepContext: StepContext,
  backupName: string,
): Promise<string> {
  const { back, keepsVolumes, fromMemoryWithin } = action
  const { signal, log } = stepContext
  const timeLimit = fromMemoryWithin === undefined ? undefined : AbortSignal.timeout(fromMemoryWithin * 1000)
  const limitedSignal = timeLimit ? AbortSignal.any([signal, timeLimit]) : signal
  const take = async (method: 'files' | 'api') =>
    takeBackup(
      toTakeBackup(action, method, await listObjects(ctx, action, method)),
      ctx,
      { ...stepContext, signal: limitedSignal, run: backupName },
      { run: stepContext.run, ...(back && { only: back.only }), ...(keepsVolumes && { keepsVolumes }) },
    )
  const method = timeLimit ? 'api' : getBackupStrategyForClusterKind(ctx).defaultMethod
  try {
    // A restore by path needs no access to the files, so the account may have none.
    return await take(method).catch((error: unknown) => {
      if (method === 'api' || !readsZookeeper(action) || signal.aborted || error instanceof StoreError) throw error
      log(`reading ZooKeeper through its API: ${errorMessage(error)}`)
      return take('api')
    })
  } catch (error) {
    if (signal.aborted) throw error
    throw new DcosctlError('FAILED', {
      what: timeLimit?.aborted
        ? `ZooKeeper's tree could not be saved within ${formatDuration(fromMemoryWithin ?? 0)}`
        : errorMessage(error),
      next: [
        suggest`to do without this backup, abandon the run, and repeat its command with:  --accept ${noWayBackRisk} --reason '…'`,
      ],
    })
  }
}

const toTakeBackup = (
  action: BackUpFirst,
  method: 'files' | 'api',
  objects: readonly PlannedBackupObject[],
): ActionOf<'take-backup'> => ({
  type: 'take-backup',
  store: action.store,
  encryption: action.encryption,
  method,
  absent: [],
  // ZooKeeper itself is never left out.
  ...(readsZookeeper(action) && { mayLack: true }),
  objects: [...objects, { name: 'control/dcosctl.yaml', what: 'cluster-file', from: 'control-host' }],
})

const readsZookeeper = ({ back }: BackUpFirst): boolean => !back || /^(path|service):/.test(back.only)

const listObjectsOf = (service: 'marathon' | 'metronome', { node }: { readonly node: string }) =>
  backupObjectKinds.flatMap(({ kind, place }) =>
    place?.of === service ? { name: place.name, what: kind, from: node } : [],
  )

/** The sources are chosen when the step runs. It waits for no leader that the restore does not need. */
async function listObjects(
  ctx: ClusterContext,
  action: BackUpFirst,
  method: 'files' | 'api',
): Promise<readonly PlannedBackupObject[]> {
  const listApps = async () => listObjectsOf('marathon', await findMarathonLeader(ctx))
  if (action.back?.only === 'metronome') return listObjectsOf('metronome', await findMetronomeLeader(ctx))
  if (!readsZookeeper(action)) return listApps()
  const { from, orElse } = await discoverEnsembleFacts(ctx, method)
  const apps = action.keepsVolumes || action.back?.only.startsWith('service:') ? await listApps().catch(() => []) : []
  return [planZookeeperBackupObject(method, { from, orElse }), ...apps]
}

/** Returns the backup with which a run has begun, and the flags that open it. */
export function findBackupBeforeRestore({ run, plan, steps }: RunState) {
  const backUp = findBackupFirst(plan)
  if (!backUp || steps.get(backUp.id)?.is !== 'finished') return undefined
  const flags = getFlagsToOpenBackup(plan, backUp.action)
  return { backup: getNameOfBackupBeforeRestore(run), back: backUp.action.back, flags }
}

export function getFlagsToOpenBackup(plan: Plan, { encryption }: BackUpFirst): readonly ShellCommand[] {
  const request = plan.madeFrom?.command === 'restore' ? plan.madeFrom : undefined
  return toFlags({
    store: request?.otherCluster === undefined && toStoreFlag(request?.store),
    'age-identity': encryption !== 'none' && (request?.identity ?? 'FILE'),
  })
}

/** Returns what the report of a run says about that backup. */
export function describeWayBack(state: RunState): readonly Suggestion[] {
  const found = findBackupBeforeRestore(state)
  if (!found) return []
  const { backup, back, flags } = found
  if (!back) return [`Backup ${backup} has the data from before this run.`]
  return [suggest`To go back to the data from before this run:  dcosctl restore ${backup} ${toFlags(back)} ${flags}`]
}
