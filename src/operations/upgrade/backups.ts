// The steps that a rollout adds to its first backup: later ones, and copies of all.
import { randomBytes } from 'node:crypto'
import {
  type BackupCopyResult,
  copyNewBackup,
  describeFailedCopies,
  toFailedCopyResult,
} from '../../backup/copy/copy.ts'
import { withRecordingOfWrittenBackup } from '../../backup/copy/lost-backups.ts'
import { planBackupByMethod } from '../../backup/create/backup-method.ts'
import { takeBackupHandler } from '../../backup/create/take-backup.ts'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { mainStoreName } from '../../cluster/config/schema.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { probeStore, trackStoreErrors } from '../../cluster/context/store-failures.ts'
import { getContextForStore, getStoreName, listCopyStoreNames } from '../../cluster/context/stores.ts'
import { getSkewCorrectedBackupTime } from '../../cluster/discovery/store/backup-time.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { recordPendingCopyToMainStore } from '../../cluster/discovery/store/written-backups.ts'
import { whoami } from '../../cluster/lock/whoami.ts'
import { StepInDoubtError } from '../../engine/errors.ts'
import type { StepContext } from '../../engine/ports.ts'
import { createRunName } from '../../engine/runs.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { haveTasksEnded } from '../../plan/final-backup.ts'
import { type ActionData, listActions, type PartId } from '../../plan/types.ts'
import { runNameSchema } from '../../plan/values.ts'
import { deleteIncompleteBackup, getBackupFolder } from '../../store/backup-folder.ts'
import { describeBackupGaps } from '../../store/gaps.ts'
import type { Manifest } from '../../store/manifest.ts'
import { getReasonBackupIsNotGood } from '../../store/newest-good.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { type Store, StoreError } from '../../store/store.ts'

export const takeSecondBackupHandler: ActionHandler<'take-second-backup'> = {
  // A backup that already exists still has to be verified, so it is never `in-place`.
  async probe(action, ctx, stepContext) {
    const backupName = getRecordedName(stepContext, stepContext.part)
    if (backupName === undefined) return 'absent'
    const storeLookups = await findBackupInStores(listTargetStores(ctx, action, stepContext), backupName)
    return storeLookups.some(isCommitted) ? 'under-way' : 'absent'
  },

  async perform(action, ctx, stepContext) {
    const memory = stepContext.getRunInfo().memory
    if (action.isFinal && memory && !haveTasksEnded(memory)) return 'no task has ended, so none is needed'

    const storeContexts = listTargetStores(ctx, action, stepContext)
    const earlier = getRecordedName(stepContext, stepContext.part)
    if (earlier !== undefined) {
      const storeLookups = await findBackupInStores(storeContexts, earlier)
      const lookupWithBackup = storeLookups.find(isCommitted)
      if (lookupWithBackup) return checkBackup(ctx, await lookupWithBackup.storeCtx.store(), earlier)
      // Delete what the earlier attempt wrote. Ignore failures, because prune deletes incomplete backups later.
      for (const { storeCtx } of storeLookups.filter(({ found }) => found))
        await deleteIncompleteBackup(await storeCtx.store(), getBackupFolder(ctx.file.cluster, earlier)).catch(() => {})
    }
    const storeFailureMessages: string[] = []
    for (const storeCtx of storeContexts) {
      const { trackedCtx, failure } = trackStoreErrors(storeCtx)
      try {
        const storeProbeError = storeContexts.length > 1 && (await probeStore(trackedCtx))
        if (storeProbeError) throw storeProbeError
        return await takeBackupIn(trackedCtx, action, stepContext)
      } catch (error) {
        if (storeContexts.length === 1 || !failure() || error instanceof StepInDoubtError || stepContext.signal.aborted)
          throw error
        const storeFailureMessage = `store ${getStoreName(storeCtx)} can't be used: ${errorMessage(error)}`
        storeFailureMessages.push(storeFailureMessage)
        stepContext.log(storeFailureMessage, 'warning')
      }
    }
    throw new OperationError(storeFailureMessages.join('; '))
  },
}

const isCopy = (action: ActionData): action is ActionOf<'copy-backup'> => action.type === 'copy-backup'

/** Returns a context for the planned store, then one for each store that the plan copies this backup to. */
function listTargetStores(
  ctx: ClusterContext,
  { store: storeLocation }: ActionOf<'take-second-backup'>,
  stepContext: StepContext,
): readonly ClusterContext[] {
  const copyStoreNames = stepContext
    .planned()
    .filter(isCopy)
    .flatMap(({ takenBy, to }) => (takenBy === stepContext.part ? to : []))
  return [{ ...ctx, store: () => openStoreNamedInPlan(ctx, storeLocation) }, ...contextsForStores(ctx, copyStoreNames)]
}

/** Returns a context for each named store, skipping those that are no longer in the cluster file. */
const contextsForStores = (ctx: ClusterContext, storeNames: readonly string[]): readonly ClusterContext[] =>
  storeNames.filter(storeName => listCopyStoreNames(ctx).includes(storeName)).map(name => getContextForStore(ctx, name))

/**
 * Takes and verifies the backup in one store. Each attempt uses a new name, so two stores never hold different backups
 * with the same name.
 */
async function takeBackupIn(
  ctx: ClusterContext,
  action: ActionOf<'take-second-backup'>,
  stepContext: StepContext,
): Promise<string> {
  const store = await ctx.store()
  const backupAction = await planFreshBackup(ctx, { ...action, store: store.where })
  const backupName = createRunName(await getSkewCorrectedBackupTime(ctx), randomBytes(2).toString('hex'))
  await stepContext.recordName(backupName)
  if (ctx.copy) await recordPendingCopyToMainStore(ctx, backupName)
  await withRecordingOfWrittenBackup(takeBackupHandler).perform(backupAction, ctx, { ...stepContext, run: backupName })
  return checkBackup(ctx, store, backupName)
}

/**
 * Returns the backup name that a step recorded in the journal. The name is validated, because it becomes a path in the
 * store.
 */
const getRecordedName = (stepContext: StepContext, stepId: PartId): string | undefined =>
  runNameSchema.optional().parse(stepContext.nameOf(stepId))

interface StoreLookup {
  readonly storeCtx: ClusterContext
  /** The result of reading the manifest; missing if the store failed. */
  readonly found?: Awaited<ReturnType<typeof readManifest>>
  readonly error?: StoreError
}

const isCommitted = ({ found }: StoreLookup): boolean => found !== undefined && ('manifest' in found || !found.missing)

/** Looks in one store after the other, until one has the backup. */
async function findBackupInStores(storeCtxs: readonly ClusterContext[], name: string): Promise<readonly StoreLookup[]> {
  const lookups: StoreLookup[] = []
  for (const storeCtx of storeCtxs) {
    try {
      lookups.push({ storeCtx, found: await readManifest(await storeCtx.store(), storeCtx.file.cluster.name, name) })
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      lookups.push({ storeCtx, error })
    }
    if (lookups.some(isCommitted)) break
  }
  return lookups
}

/**
 * Plans the backup again, as `dcosctl backup` would now: leaders have moved, and the new version may have more to back
 * up.
 */
async function planFreshBackup(ctx: ClusterContext, { store, encryption }: ActionOf<'take-second-backup'>) {
  const backupPlan = await planBackupByMethod(ctx, { store, encryption, mayLack: true }, {}, whoami().user)
  const backupAction = listActions(backupPlan).find(candidate => candidate.type === 'take-backup')
  if (!backupAction) throw new OperationError('the plan of a backup has no step that takes it')
  return backupAction
}

/**
 * Checks the named backup, and returns a summary for the journal.
 * @throws OperationError unless this specific backup is good and complete
 */
async function checkBackup(ctx: ClusterContext, store: Store, backupName: string): Promise<string> {
  const catalog = await getBackupCatalog(
    { ...ctx, store: async () => store },
    { now: await getSkewCorrectedBackupTime(ctx) },
  )
  const catalogEntry = await catalog.get(backupName)
  if (!catalogEntry || catalogEntry.kind === 'foreign') throw new OperationError(`${backupName} is not in the store`)
  const notGoodReason = getReasonBackupIsNotGood(catalogEntry)
  if (notGoodReason || catalogEntry.kind !== 'whole') throw new OperationError(`${backupName}: ${notGoodReason?.why}`)
  if (catalogEntry.gaps.length > 0) throw new OperationError(describeBackupGaps(catalogEntry.manifest).join(' '))
  return `backup ${backupName}: ${catalogEntry.manifest.objects.length} objects, read back and verified`
}

export const copyBackupHandler: ActionHandler<'copy-backup'> = {
  // Always run the copy: it skips stores that already have the backup, so it is safe to repeat.
  probe: async () => 'absent',

  async perform({ to, takenBy }, ctx, stepContext) {
    const name = takenBy === undefined ? stepContext.run : getRecordedName(stepContext, takenBy)
    if (name === undefined) return noBackupMessage
    const lookups = await findBackupInStores([ctx, ...contextsForStores(ctx, takenBy === undefined ? [] : to)], name)
    const { storeCtx = ctx, found: manifestRead } = lookups.find(isCommitted) ?? {}
    if (!manifestRead) {
      const storeError = lookups.find(storeLookup => storeLookup.error)?.error
      if (!storeError && takenBy !== undefined) return noBackupMessage
      throw storeError ?? new OperationError(`${name} is not in the store`)
    }
    if (!('manifest' in manifestRead)) throw new OperationError(`${name} can't be read: ${manifestRead.problem}`)
    const copyResults = [
      ...(storeCtx === ctx ? [] : await copyToMain(storeCtx, manifestRead.manifest)),
      ...(await copyNewBackup(storeCtx, manifestRead.manifest, to)),
    ]
    const { what: failures } = describeFailedCopies(copyResults)
    if (failures.length > 0) throw new OperationError([...failures, `It is in ${getStoreName(storeCtx)}.`].join(' '))
    return `backup ${name}`
  },
}

/**
 * Copies a backup from a fallback store to the main store. The main store failed a moment ago, so it is tested first.
 */
async function copyToMain(fallbackStoreCtx: ClusterContext, manifest: Manifest): Promise<readonly BackupCopyResult[]> {
  const mainStoreError = await probeStore(getContextForStore(fallbackStoreCtx, mainStoreName))
  return mainStoreError
    ? [{ ...toFailedCopyResult(mainStoreName, mainStoreError), backup: manifest.backup }]
    : copyNewBackup(fallbackStoreCtx, manifest, [mainStoreName])
}

/**
 * The copy step's result if no backup was taken. That is not an error: the step that failed to take the backup has
 * already warned.
 */
const noBackupMessage = 'there is no backup to copy'
