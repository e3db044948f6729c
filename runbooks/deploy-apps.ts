// Deploys Marathon apps and pods one at a time, dependencies first.

import { formatCount, formatShortList } from '../src/base/text/format.ts'
import type { AppDefinitionSource } from '../src/plan/actions/app.ts'
import type { ActionOf } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { isNamedBy, sortByDependencies } from '../src/plan/facts/dependencies.ts'
import { appDeletionLoss, toLoss } from '../src/plan/losses.ts'
import { alsoInReport, changeNote, lossNote, type Note, toPlanNotes } from '../src/plan/notes.ts'
import type { RunbookName } from '../src/plan/runbooks.ts'
import type { AcceptedRisk, GateTiming, RestoreMode } from '../src/plan/types.ts'
import { resumablePlanFields } from './common.ts'
import { type BlueGreenOptions, buildBlueGreenSteps } from './deploy-blue-green.ts'
import { noDeploymentsGate } from './gates.ts'

/** An app or pod's desired definition, compared with the one in Marathon. */
export interface ComparedApp {
  readonly kind: 'app' | 'pod'
  readonly id: string
  readonly dependsOn: readonly string[]
  /** The result of the comparison. `missing`: wanted, but not in Marathon; `surplus`: in Marathon, but not wanted. */
  readonly status: 'same' | 'missing' | 'differs' | 'surplus'
  /** The names of the fields that differ between the desired definition and the one in Marathon. */
  readonly fields: readonly string[]
  /** The app's version in Marathon at the time of the comparison; null if it had none. */
  readonly version: string | null
  /** The configured number of instances, before and after the deployment. */
  readonly instancesNow: number
  readonly instancesThen: number
  /** Prerequisites that the operator must provide before the app can run. */
  readonly needs: readonly string[]
}

export interface MarathonGroupChange extends Omit<ActionOf<'put-group'>, 'type' | 'within'> {
  readonly isNew: boolean
}

/** Group changes to apply before and after the apps. Marathon creates all other groups itself. */
export interface GroupChangesAroundDeployment {
  readonly before: readonly MarathonGroupChange[]
  readonly after: readonly MarathonGroupChange[]
  readonly removed: readonly string[]
}

export interface DeployAppsOptions {
  readonly groups?: GroupChangesAroundDeployment
  readonly cluster: DcosPlan['cluster']
  readonly runbook: RunbookName
  readonly title: string
  /** The source of the definitions, as shown in messages, such as `the backup`. */
  readonly sourceLabel: string
  readonly getSource: (appId: string) => AppDefinitionSource
  /** True if Marathon should roll back a deployment that takes too long. */
  readonly rollsBackOnTimeout?: boolean
  /** The apps that need no change, but whose deployment the plan waits for. */
  readonly deployingIds?: readonly string[]
  /** The blue-green settings, by app id, for apps whose new version first runs beside the old one. */
  readonly blueGreenById?: ReadonlyMap<string, BlueGreenOptions> | undefined
  readonly mode: RestoreMode
  readonly risks: readonly AcceptedRisk[]
  /** Timeouts for the gates. `agent.within` also limits each deployment. */
  readonly timeouts: { readonly cluster: GateTiming; readonly agent: GateTiming }
  /** Extra notes for the operator, shown in the plan after the list of changes. */
  readonly remarks: readonly string[]
}

export function buildDeployAppsPlan(comparedApps: readonly ComparedApp[], options: DeployAppsOptions): DcosPlan {
  const { cluster, runbook, title, sourceLabel, getSource, blueGreenById, mode, timeouts } = options
  const rollBackOnTimeoutField = options.rollsBackOnTimeout ? ({ rollBack: true } as const) : {}
  const { before = [], after = [], removed: removedGroups = [] } = options.groups ?? {}
  // Sort against all apps, because a dependency can lead through an app that doesn't change.
  const appsToDeploy = sortByDependencies(
    comparedApps.filter(app => shouldDeploy(app, mode) || options.deployingIds?.includes(app.id)),
    comparedApps,
  )
  const appsToRemove = sortByDependencies(comparedApps.filter(app => shouldRemove(app, mode))).toReversed()
  const appAndPodIdsToDeploy = { apps: getIds(appsToDeploy, 'app'), pods: getIds(appsToDeploy, 'pod') }
  // In a restore, one app that does not start keeps neither the others nor the lock, unless later steps need it.
  const isRestore = runbook === 'restore-marathon'
  const dependencies = comparedApps.flatMap(({ dependsOn }) => dependsOn)
  const endsWithApps = appsToRemove.length + removedGroups.length + after.length === 0
  const mayStall = (app: ComparedApp): boolean =>
    isRestore && endsWithApps && !dependencies.some(dependency => isNamedBy(dependency, app))
  const appsRunningGate = gate(
    'settled',
    'All deployed apps and pods are running',
    { type: 'apps-settled', ...appAndPodIdsToDeploy, ...(isRestore && { onlyWarns: true }) },
    timeouts.agent,
  )
  const { within } = timeouts.agent
  const hasWork = appsToDeploy.length + appsToRemove.length > 0
  // Marathon locks only the apps that a deployment changes, so those of others are no obstacle.
  const idleGate = (apps: readonly ComparedApp[]) =>
    apps.length === 0
      ? []
      : [noDeploymentsGate(timeouts.cluster, [...new Set(apps.flatMap(({ id, dependsOn }) => [id, ...dependsOn]))])]
  const changedApps = [...appsToDeploy, ...appsToRemove].filter(({ status }) => status !== 'same')
  return {
    ...resumablePlanFields(runbook, cluster),
    title,
    notes: toPlanNotes([
      ...omitFalse<Note>(
        !hasWork && before.length + after.length + removedGroups.length === 0 && changeNote('There is nothing to do.'),
      ),
      ...describeChanges(comparedApps, mode, sourceLabel),
      ...(options.deployingIds ?? []).map(id =>
        changeNote(`Will wait for a deployment of ${id} that has begun earlier.`),
      ),
      ...options.remarks,
    ]),
    accepted: options.risks,
    stages: nonEmptyStages(
      stage('preflight', 'Check that Marathon is idle', idleGate(changedApps)),
      stage(
        'groups',
        'Prepare groups',
        before.map(groupChange => groupStep(groupChange, within)),
      ),
      stage(
        'apps',
        'Deploy apps and pods one at a time, dependencies first',
        appsToDeploy.flatMap(app => {
          const { kind: appOrPod, id, status, version } = app
          const blueGreenOptions = blueGreenById?.get(id)
          if (blueGreenOptions && version !== null)
            return buildBlueGreenSteps({ ...app, version }, getSource(id), blueGreenOptions, timeouts.agent)
          return [
            step(
              toPartId(id),
              `${status === 'missing' ? 'Create' : status === 'same' ? 'Wait for the deployment of' : 'Update'} ${id}`,
              {
                type: 'put-app',
                kind: appOrPod,
                id,
                source: getSource(id),
                was: status === 'missing' ? null : version,
                within,
                ...(status !== 'same' && rollBackOnTimeoutField),
                ...(mayStall(app) && { mayStall: true }),
              },
            ),
          ]
        }),
      ),
      stage(
        'surplus',
        `Delete apps and pods that are not in ${sourceLabel}, dependents first`,
        appsToRemove.map(({ kind: appOrPod, id, version }) =>
          step(toPartId(id), `Delete ${id}`, { type: 'remove-app', kind: appOrPod, id, was: version ?? '', within }),
        ),
      ),
      stage(
        'empty-groups',
        `Delete groups that are not in ${sourceLabel}`,
        removedGroups.map(id =>
          step(toPartId(id), `Delete the empty group ${id}`, { type: 'remove-group', id, within }),
        ),
      ),
      stage(
        'group-settings',
        'Update the settings of groups',
        after.map(groupChange => groupStep(groupChange, within)),
      ),
      stage(
        'afterwards',
        'Check that everything runs',
        hasWork ? [...idleGate(isRestore ? [] : [...appsToDeploy, ...appsToRemove]), appsRunningGate] : [],
      ),
    ),
  }
}

function groupStep({ isNew, ...group }: MarathonGroupChange, timeoutSeconds: number) {
  const { id, enforceRole, dependencies } = group
  const groupSettingTexts = omitFalse(
    enforceRole !== undefined && `enforceRole ${enforceRole}`,
    dependencies !== undefined && `depends on ${formatShortList(dependencies) || 'nothing'}`,
  )
  return step(toPartId(id), [`${isNew ? 'Create' : 'Update'} the group ${id}`, ...groupSettingTexts].join(', '), {
    type: 'put-group',
    ...group,
    within: timeoutSeconds,
  } as const)
}

export function selectAppsToDeploy<T extends { readonly id: string }>(
  wantedApps: readonly T[],
  comparedApps: readonly ComparedApp[],
  restoreMode: RestoreMode,
): readonly T[] {
  const idsToDeploy = new Set(comparedApps.filter(app => shouldDeploy(app, restoreMode)).map(({ id }) => id))
  return wantedApps.filter(({ id }) => idsToDeploy.has(id))
}

const shouldDeploy = ({ status }: ComparedApp, restoreMode: RestoreMode): boolean =>
  status === 'missing' || (status === 'differs' && restoreMode !== 'merge')
const shouldRemove = ({ status }: ComparedApp, mode: RestoreMode): boolean => status === 'surplus' && mode === 'mirror'

const getIds = (apps: readonly ComparedApp[], wantedKind: ComparedApp['kind']): readonly string[] =>
  apps.filter(app => app.kind === wantedKind).map(({ id }) => id)

/** Turns the app id `/shop/web` into the step id `shop/web`. The slash comes back when the stage's id is prefixed. */
const toPartId = (appId: string): string => appId.slice(1)

function describeKeptChanges(apps: readonly ComparedApp[], mode: RestoreMode, sourceName: string): readonly string[] {
  const kept = apps.flatMap(app =>
    mode === 'merge' && app.status === 'differs' ? `${app.id} (${formatChangedFields(app)})` : [],
  )
  return omitFalse(
    kept.length > 0 &&
      `Different from ${sourceName}, and kept (--how overwrite would undo that): ${formatShortList(kept)}.`,
  )
}

function describeChanges(comparedApps: readonly ComparedApp[], mode: RestoreMode, sourceName: string): readonly Note[] {
  const getByStatus = (wantedStatus: ComparedApp['status']) => comparedApps.filter(app => app.status === wantedStatus)
  const missingApps = getByStatus('missing')
  const changedApps = getByStatus('differs')
  const surplusApps = getByStatus('surplus')
  const unchangedApps = getByStatus('same')
  const formatIdsWithInstances = (apps: readonly ComparedApp[]) =>
    formatShortList(apps.map(app => `${app.id} (${formatCount(app.instancesThen, 'instance')})`))
  const appsToDeploy = comparedApps.filter(app => shouldDeploy(app, mode))
  const appsToRemove = comparedApps.filter(app => shouldRemove(app, mode))
  const sumInstances = (apps: readonly ComparedApp[], countField: 'instancesNow' | 'instancesThen') =>
    apps.reduce((instanceTotal, app) => instanceTotal + app[countField], 0)
  const instanceCountAfter =
    sumInstances(comparedApps, 'instancesNow') -
    sumInstances([...appsToDeploy, ...appsToRemove], 'instancesNow') +
    sumInstances(appsToDeploy, 'instancesThen')
  return omitFalse<Note>(
    missingApps.length > 0 && changeNote(`Will create: ${formatIdsWithInstances(missingApps)}.`),
    ...(mode === 'merge' ? [] : changedApps.map(describeUpdate).map(changeNote)),
    ...describeKeptChanges(comparedApps, mode, sourceName).map(alsoInReport),
    appsToRemove.length > 0 &&
      lossNote(
        `Will delete, with all tasks: ${formatShortList(appsToRemove.map(app => `${app.id} (${formatCount(app.instancesNow, 'instance')})`))}.`,
        [
          toLoss(
            appDeletionLoss,
            appsToRemove.map(({ id }) => id),
          ),
        ],
      ),
    surplusApps.length > appsToRemove.length &&
      `Not in ${sourceName}, and kept (--how mirror would delete them): ${formatShortList(surplusApps.map(({ id }) => id))}.`,
    unchangedApps.length > 0 && `Same as in ${sourceName}: ${formatShortList(unchangedApps.map(({ id }) => id))}.`,
    changeNote(`Instances: ${sumInstances(comparedApps, 'instancesNow')} now, ${instanceCountAfter} afterwards.`),
    ...appsToDeploy.flatMap(app => (app.needs.length > 0 ? [`${app.id} needs ${app.needs.join('; ')}.`] : [])),
  )
}

export const isOnlyScaled = ({ fields }: ComparedApp): boolean =>
  fields.every(field => field === 'instances' || field === 'scaling')

function describeUpdate(app: ComparedApp): string {
  const taskFateText = isOnlyScaled(app)
    ? describeScaling(app.instancesNow - app.instancesThen)
    : `${app.instancesNow === 1 ? 'its task is' : `its ${app.instancesNow} tasks are`} replaced`
  return `Will update: ${app.id}: ${formatChangedFields(app)}; ${taskFateText}.`
}

const describeScaling = (endingCount: number): string =>
  endingCount > 0 ? `${formatCount(endingCount, 'instance')} will end` : 'running tasks are kept'

const formatChangedFields = ({ fields, instancesNow, instancesThen: newCount }: ComparedApp): string =>
  fields
    .map(field => (field === 'instances' || field === 'scaling' ? `instances ${instancesNow} to ${newCount}` : field))
    .join(', ')
