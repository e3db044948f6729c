// Plans `apps cancel`, and implements its only step.

import { buildCancelDeploymentPlan } from '../../../runbooks/cancel-deployment.ts'
import { OperationError, refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { cancelDeploymentWithoutRollback } from '../../clients/marathon/apps.ts'
import { fetchDeploymentActions, listCreatedIds } from '../../clients/marathon/deployment-actions.ts'
import { fetchDeployments, listAffectedIds, type MarathonDeployment } from '../../clients/marathon/marathon.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { appDeletionLoss, toLoss } from '../../plan/losses.ts'
import { addNotes, lossNote, stopNote } from '../../plan/notes.ts'
import { fetchLiveApps } from './app-sources.ts'
import { DeploymentStalledError, waitForAppDeployments } from './deploy/follow-deployment.ts'
import { withVolumesOfDeletedApps } from './lost-volumes.ts'
import { assessRollback, listRollbackNotes, performRollback } from './lowering/roll-back.ts'

/** Finds a deployment by its id, or by an app or pod that it changes. Marathon allows only one per app at a time. */
async function findDeployment(ctx: ClusterContext, idOrPath: string): Promise<MarathonDeployment | undefined> {
  const deployments = await fetchDeployments((await findMarathonLeader(ctx)).marathon)
  const appId = idOrPath.replace(/^\/?/, '/')
  return deployments.find(each => each.id === idOrPath || listAffectedIds(each).includes(appId))
}

/**
 * Returns the plan for `apps cancel`, without changing anything.
 * @throws DcosctlError REFUSED
 */
export async function planCancelDeployment(ctx: ClusterContext, named: string, noRollback: boolean): Promise<DcosPlan> {
  const deployment = await findDeployment(ctx, named)
  if (!deployment)
    throw refusedError(
      `No deployment of ${named} is running.`,
      suggest`see those that are:  dcosctl check no-deployments`,
    )
  const plan = buildCancelDeploymentPlan(ctx.file.cluster, {
    type: 'cancel-deployment',
    deployment: deployment.id,
    how: noRollback ? 'stop' : 'roll-back',
    changes: [
      ...deployment.affectedApps.map(appId => ({ kind: 'app' as const, id: appId })),
      ...deployment.affectedPods.map(podId => ({ kind: 'pod' as const, id: podId })),
    ],
    within: getGateTimeouts(ctx.file).agent.within,
  })
  if (noRollback) return plan

  const rollback = await assessRollback(ctx, deployment.id)
  const isInSteps = rollback.lowerings.some(({ whyAtOnce }) => whyAtOnce === undefined)
  const noted = addNotes(plan, [...listRollbackNotes(rollback), ...(isInSteps ? [interruptionNote] : [])])
  const { marathon } = await findMarathonLeader(ctx)
  const createdIds = listCreatedIds(await fetchDeploymentActions(marathon, deployment.id))
  if (createdIds.length === 0) return noted

  const deletion = lossNote(`Will delete: ${formatShortList(createdIds)}.`, [toLoss(appDeletionLoss, createdIds)])
  return withVolumesOfDeletedApps(ctx, addNotes(noted, [deletion]), await fetchLiveApps(ctx), createdIds)
}

const interruptionNote = stopNote(
  'The first step ends the deployment. If dcosctl is interrupted after that, lower the count the rest of the way with `dcosctl apps apply`.',
)

export const cancelDeploymentHandler: ActionHandler<'cancel-deployment'> = {
  /**
   * Always report the step as not done, because this run is never resumed. If the deployment is gone, it ended some
   * other way, and `perform` reports that.
   */
  probe: async () => 'absent',

  async perform({ deployment: deploymentId, how, changes: affectedAppsAndPods, within }, ctx, stepContext) {
    if (!(await findDeployment(ctx, deploymentId)))
      throw new OperationError('it has ended meanwhile, and nothing was undone')
    if (how === 'stop') await cancelDeploymentWithoutRollback((await findMarathonLeader(ctx)).marathon, deploymentId)
    else await performRollback(ctx, await assessRollback(ctx, deploymentId), within, stepContext)
    for (const affectedAppOrPod of affectedAppsAndPods)
      await waitForAppDeployments(ctx, { ...affectedAppOrPod, within }, stepContext).catch((error: unknown) => {
        throw error instanceof DeploymentStalledError ? new OperationError(error.progressMessage) : error
      })
    return how === 'stop' ? 'it is stopped' : 'it is rolled back'
  },
}
