// Rolls a deployment back. If that lowers a count while instances wait, it goes in steps.

import type { HttpService } from '../../../clients/http/service.ts'
import {
  fetchCurrentDefinition,
  fetchDefinitionAtVersion,
  fetchStoredVersions,
  rollBackDeployment,
} from '../../../clients/marathon/apps.ts'
import { differsOnlyInCount, getInstanceCount } from '../../../clients/marathon/definition.ts'
import {
  type DeploymentAction,
  fetchDeploymentActions,
  listCreatedIds,
} from '../../../clients/marathon/deployment-actions.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { StepContext } from '../../../engine/ports.ts'
import { changeNote, type KeyNote } from '../../../plan/notes.ts'
import { assessLowerings, type CountChange, countWaitingInstances, type Lowering, toLoweringNote } from './assess.ts'
import { assertOutageIsAccepted, changeCount, lowerInSteps } from './lower-in-steps.ts'

interface EarlierCount extends CountChange {
  readonly countNow: number
}

export interface Rollback {
  readonly deploymentId: string
  /** The counts that dcosctl sets again by itself. If there are none, Marathon rolls the deployment back. */
  readonly counts: readonly EarlierCount[]
  readonly lowerings: readonly Lowering[]
}

const mixedReason =
  'Marathon rolls back all apps of this deployment at once. To go in steps, cancel it with --stop, and deploy the earlier definitions with `dcosctl apps apply`.'
const unknownReason =
  "dcosctl can't find the earlier count. To go in steps, cancel the deployment with --stop, and set the count with `dcosctl apps apply`."

/**
 * Returns how the deployment can be rolled back, without changing anything. Only its changes of a count are of concern:
 * a changed definition is replaced by the rules of its `upgradeStrategy`, unhealthy instances first.
 * @param knownVersion the version from before the deployment, if that changes only one app
 */
export async function assessRollback(
  ctx: ClusterContext,
  deploymentId: string,
  knownVersion?: string,
): Promise<Rollback> {
  const { marathon } = await findMarathonLeader(ctx)
  const actions = await fetchDeploymentActions(marathon, deploymentId)
  const createdIds = listCreatedIds(actions)
  const scaled = actions.filter(({ id, verb }) => verb === 'Scale' && !createdIds.includes(id))
  const waitingCounts = scaled.length > 0 ? await countWaitingInstances(ctx) : new Map<string, number>()
  if (!scaled.some(({ id }) => waitingCounts.has(id))) return { deploymentId, counts: [], lowerings: [] }

  const counts: EarlierCount[] = []
  const unknownCounts: CountChange[] = []
  for (const action of scaled) {
    const count = await findEarlierCount(marathon, action, knownVersion)
    if (count) counts.push(count)
    else unknownCounts.push({ kind: action.kind, id: action.id, newCount: 1, whyAtOnce: unknownReason })
  }
  if (counts.length === actions.length) return { deploymentId, counts, lowerings: await assessLowerings(ctx, counts) }

  const changes = [...counts.map(count => ({ ...count, whyAtOnce: mixedReason })), ...unknownCounts]
  const lowerings = await assessLowerings(ctx, changes)
  // Any unknown count may end all healthy instances.
  const withUnknown = lowerings.map(each => (each.whyAtOnce === unknownReason ? { ...each, isOutage: true } : each))
  return { deploymentId, counts: [], lowerings: withUnknown }
}

/**
 * Marathon does not show what a deployment has replaced, so this takes the newest stored version that differs only in
 * its count.
 */
async function findEarlierCount(
  marathon: HttpService,
  { kind, id }: DeploymentAction,
  knownVersion: string | undefined,
): Promise<EarlierCount | undefined> {
  const live = await fetchCurrentDefinition(marathon, kind, id)
  // A deployment that stops an app shows as a scaling, whatever else it changes.
  if (!live || getInstanceCount(kind, live) === 0) return undefined

  const storedVersions = await fetchStoredVersions(marathon, kind, id)
  const newestFirst = storedVersions.toSorted((a, b) => Date.parse(b) - Date.parse(a))
  for (const version of knownVersion && storedVersions.includes(knownVersion) ? [knownVersion] : newestFirst) {
    const stored = await fetchDefinitionAtVersion(marathon, id, version, kind)
    if (differsOnlyInCount(kind, stored, live))
      return { kind, id, newCount: getInstanceCount(kind, stored), countNow: getInstanceCount(kind, live) }
  }
  return undefined
}

export function listRollbackNotes({ counts, lowerings }: Rollback): readonly KeyNote[] {
  const plainCounts = counts.filter(({ id }) => !lowerings.some(lowering => lowering.id === id))
  return [
    ...plainCounts.map(({ id, countNow, newCount }) => changeNote(`${id} goes from ${countNow} to ${newCount}.`)),
    ...lowerings.map(toLoweringNote),
  ]
}

/** @throws OperationError before any change, if an app would lose more than it can spare and nobody has accepted that */
export async function performRollback(
  ctx: ClusterContext,
  { deploymentId, counts, lowerings }: Rollback,
  within: number,
  stepContext: StepContext,
): Promise<void> {
  for (const lowering of lowerings) assertOutageIsAccepted(lowering, stepContext)
  if (counts.length === 0) return rollBackDeployment((await findMarathonLeader(ctx)).marathon, deploymentId)

  // The first change ends the deployment for all its apps. Those that need no steps go first, since steps can stall.
  for (const count of counts.filter(({ id }) => !lowerings.some(lowering => lowering.id === id)))
    await changeCount(ctx, count, count.countNow, deploymentId)
  for (const lowering of lowerings) await lowerInSteps(ctx, lowering, { within, deploymentId }, stepContext)
}
