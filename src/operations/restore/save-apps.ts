// Keeps the definitions of the apps that a run deletes. Who deploys from CI often can't write to the store.

import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { DcosctlError, errorMessage, ignoreMissing } from '../../base/errors.ts'
import { writeFileAtomically } from '../../base/files/atomic-write.ts'
import { type ShellCommand, type Suggestion, shell, suggest, toFlags } from '../../base/text/suggestion.ts'
import { getParentGroupId, isWithinGroup } from '../../clients/marathon/ids.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { withStoreTimeLimit } from '../../cluster/context/stores.ts'
import type { StepContext } from '../../engine/ports.ts'
import { getRunFolder, getRunsFolder } from '../../engine/runs.ts'
import type { RunState } from '../../engine/state.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { step } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listLosses } from '../../plan/expected-plan.ts'
import { appDeletionLoss } from '../../plan/losses.ts'
import { addNotes, wayBackNote } from '../../plan/notes.ts'
import { isRestoreRunbook } from '../../plan/runbooks.ts'
import { type ActionData, listTopLevelSteps, type Plan } from '../../plan/types.ts'
import { getNameOfBackupBeforeRestore } from '../../store/manifest.ts'
import { daysKeptAfterRestore } from '../../store/restored.ts'
import { fetchLiveMarathonState } from '../apps/app-sources.ts'
import { buildAppExportFiles } from '../apps/export.ts'
import { backUpBeforeRestoreHandler, withWayBackStage } from './way-back.ts'

type SaveApps = ActionOf<'save-apps'>

/** Returns the plan with a first step that keeps the apps among its losses. A restore has its own backup. */
export async function withDeletedAppsSaved(ctx: ClusterContext, plan: DcosPlan): Promise<DcosPlan> {
  const ids = listLosses(plan).flatMap(({ what, items = [] }) => (what === appDeletionLoss ? items : []))
  if (ids.length === 0 || isRestoreRunbook(plan.runbook)) return plan

  const store = (await ignoreMissing(ctx.store(), error => error instanceof DcosctlError))?.where ?? null
  const save = step('take', `Save the definitions of the apps to ${store ?? "the run's folder"}`, {
    type: 'save-apps',
    ids,
    store,
    encryption: ctx.file.encryption ?? 'none',
  })
  const how =
    store === null
      ? "The run first saves the deleted apps' definitions in its folder."
      : `The run begins with a backup of the apps, which is kept for ${daysKeptAfterRestore} days. If that fails, it saves their definitions in its folder.`
  return addNotes(withWayBackStage(plan, save), [wayBackNote(`${how} The result prints the command that goes back.`)])
}

/** Returns the deepest group that has all these apps, or the only app. */
function findCommonGroup(ids: readonly string[]): string {
  let group = ids[0] ?? '/'
  while (!ids.every(id => isWithinGroup(id, group))) group = getParentGroupId(group)
  return group
}

const toScope = ({ ids }: SaveApps): string => `marathon:${findCommonGroup(ids)}`.replace(/:\/$/, '')

const toBackup = (action: SaveApps, store: string): ActionOf<'back-up-before-restore'> => ({
  type: 'back-up-before-restore',
  store,
  encryption: action.encryption,
  back: { only: toScope(action) },
})

export const saveAppsHandler: ActionHandler<'save-apps'> = {
  async probe(action, ctx, stepContext) {
    if (action.store === null) return 'absent'
    const probing = backUpBeforeRestoreHandler.probe(toBackup(action, action.store), ctx, stepContext)
    return (await withStoreTimeLimit(probing).catch(() => 'absent')) === 'in-place' ? 'in-place' : 'absent'
  },

  async perform(action, ctx, stepContext) {
    if (action.store === null) return saveInRunFolder(action, ctx, stepContext)
    try {
      await withStoreTimeLimit((await openStoreNamedInPlan(ctx, action.store)).check())
      return await backUpBeforeRestoreHandler.perform(toBackup(action, action.store), ctx, stepContext)
    } catch (error) {
      if (stepContext.signal.aborted) throw error
      stepContext.log(`The apps can't be backed up to the store: ${errorMessage(error)}`, 'warning')
      return saveInRunFolder(action, ctx, stepContext)
    }
  },
}

/** The files are private, because definitions often hold passwords. */
async function saveInRunFolder({ ids }: SaveApps, ctx: ClusterContext, stepContext: StepContext): Promise<string> {
  const folder = join(getRunFolder(getRunsFolder(process.env, ctx.file.cluster.name), stepContext.run), 'apps')
  const live = await fetchLiveMarathonState(ctx)
  const files = buildAppExportFiles({ ...live, apps: live.apps.filter(({ id }) => ids.includes(id)) }, '/')

  await stepContext.recordName(folder)
  for (const { path, text } of files) {
    await mkdir(dirname(join(folder, path)), { recursive: true, mode: 0o700 })
    await writeFileAtomically(join(folder, path), text, 0o600)
  }
  return `saved in ${folder}`
}

const isSaveApps = (action: ActionData): action is SaveApps => action.type === 'save-apps'

export function findSaveApps(plan: Plan): { readonly id: string; readonly action: SaveApps } | undefined {
  return listTopLevelSteps(plan).flatMap(({ id, action }) => (isSaveApps(action) ? { id, action } : []))[0]
}

/** Returns what the report of a run says about the saved apps. */
export function describeSavedApps({ run, plan, steps, names }: RunState): readonly Suggestion[] {
  const save = findSaveApps(plan)
  if (!save || steps.get(save.id)?.is !== 'finished') return []

  const folder = names.get(save.id)
  if (folder !== undefined) return [suggest`To create the deleted apps again:  dcosctl apps apply ${folder}`]

  return [suggest`To create the deleted apps again:  ${buildRestoreOfSavedApps(run, save.action)}`]
}

/** Returns the command for apps that were saved in a store. */
export function buildRestoreOfSavedApps(run: string, action: SaveApps): ShellCommand {
  const flags = toFlags({ only: toScope(action), 'age-identity': action.encryption !== 'none' && 'FILE' })
  return shell`dcosctl restore ${getNameOfBackupBeforeRestore(run)} ${flags}`
}
