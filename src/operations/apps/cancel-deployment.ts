// Plans `apps cancel`, and implements its only step.
import { deploymentCancelled } from '../../../runbooks/cancel-deployment.ts'
import { Failed, refused } from '../../base/errors.ts'
import { rollBackDeployment, stopDeployment } from '../../clients/marathon/apps.ts'
import { type Deployment, deployments } from '../../clients/marathon/marathon.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import type { Does } from '../../cluster/context/does.ts'
import type { World } from '../../cluster/context/world.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { DeploymentStalled, followDeployments } from './deploy/follow-deployment.ts'

/** Finds a deployment by its id, or by an app or pod that it changes. Marathon allows only one per app at a time. */
async function findDeployment(world: World, named: string): Promise<Deployment | undefined> {
  const all = await deployments((await leadingMarathon(world)).marathon)
  const path = named.replace(/^\/?/, '/')
  return all.find(each => each.id === named || [...each.affectedApps, ...each.affectedPods].includes(path))
}

/**
 * Returns the plan for `apps cancel`, without changing anything.
 * @throws DcosctlError REFUSED
 */
export async function planCancel(world: World, named: string, onlyStop: boolean): Promise<DcosPlan> {
  const found = await findDeployment(world, named)
  if (!found)
    throw refused(`No deployment of ${named} is running.`, 'see those that are:  dcosctl check no-deployments')
  return deploymentCancelled(world.file.cluster, {
    do: 'cancel-deployment',
    deployment: found.id,
    how: onlyStop ? 'stop' : 'roll-back',
    changes: [
      ...found.affectedApps.map(id => ({ kind: 'app' as const, id })),
      ...found.affectedPods.map(id => ({ kind: 'pod' as const, id })),
    ],
    within: patienceOf(world.file).agent.within,
  })
}

export const cancelDeployment: Does<'cancel-deployment'> = {
  /** This run is never resumed. If the deployment is gone, it ended some other way, and `perform` reports that. */
  look: async () => 'absent',

  async perform({ deployment, how, changes, within }, world, context) {
    if (!(await findDeployment(world, deployment))) throw new Failed('it has ended meanwhile, and nothing was undone')
    const { marathon } = await leadingMarathon(world)
    await (how === 'stop' ? stopDeployment : rollBackDeployment)(marathon, deployment)
    for (const change of changes)
      await followDeployments(world, { ...change, within }, context).catch((error: unknown) => {
        throw error instanceof DeploymentStalled ? new Failed(error.saw) : error
      })
    return how === 'stop' ? 'it is stopped' : 'it is rolled back'
  },
}
