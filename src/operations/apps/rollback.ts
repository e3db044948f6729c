// Plans the rollback of an unfinished blue-green or canary deployment.

import { buildAppRollbackPlan, getNextVersionAppId } from '../../../runbooks/deploy-blue-green.ts'
import { refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import {
  fetchCurrentDefinition,
  fetchDefinitionAtVersion,
  findDeploymentsAffecting,
} from '../../clients/marathon/apps.ts'
import { blueGreenReplacedVersionLabel } from '../../clients/marathon/blue-green-labels.ts'
import { getInstanceCount } from '../../clients/marathon/definition.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes, type KeyNote } from '../../plan/notes.ts'
import { listActions } from '../../plan/types.ts'
import { fetchLiveApps } from './app-sources.ts'
import { assessReturnToVersion } from './deploy/change-app.ts'
import { findMarathonLbApps, getAppLabel } from './deploy/side-by-side.ts'
import { withVolumesOfDeletedApps } from './lost-volumes.ts'
import { assessLowerings, toLoweringNote } from './lowering/assess.ts'
import { assessRollback, listRollbackNotes } from './lowering/roll-back.ts'

/**
 * Returns the plan for `apps rollback`, without changing anything.
 * @throws DcosctlError REFUSED if the app has no unfinished deployment
 */
export async function planAppRollback(ctx: ClusterContext, appId: string): Promise<DcosPlan> {
  const { marathon } = await findMarathonLeader(ctx)
  const newVersionApp = await fetchCurrentDefinition(marathon, 'app', getNextVersionAppId(appId))
  const oldAppVersion = newVersionApp && getAppLabel(newVersionApp, blueGreenReplacedVersionLabel)
  if (!newVersionApp || oldAppVersion === undefined)
    throw refusedError(
      `${appId} has no unfinished deployment.`,
      suggest`return to its version in a backup:  dcosctl restore BACKUP --only ${`marathon:${appId}`} --how overwrite --plan`,
      suggest`or deploy its file:  dcosctl apps apply FILE`,
    )
  const liveApps = await fetchLiveApps(ctx)
  const balancerIds = findMarathonLbApps(liveApps)
  const deploymentIds = await findDeploymentsAffecting(marathon, 'app', getNextVersionAppId(appId))
  const plan = buildAppRollbackPlan({
    cluster: ctx.file.cluster,
    app: appId,
    version: oldAppVersion,
    instances: getInstanceCount('app', await fetchDefinitionAtVersion(marathon, appId, oldAppVersion)),
    // True if traffic can be moved back gradually. While the new version is still being deployed, Marathon only allows
    // removing it.
    nextHasTraffic: getInstanceCount('app', newVersionApp) > 1 && deploymentIds.length === 0 && balancerIds.length > 0,
    balancerAppIds: balancerIds,
    timing: getGateTimeouts(ctx.file).agent,
  })
  const notes = [...(await describeLowerCount(ctx, appId, oldAppVersion)), ...(await describeLastInstance(ctx, plan))]
  return withVolumesOfDeletedApps(ctx, addNotes(plan, notes), liveApps)
}

/** The app has a count to lower if somebody has scaled it up since the deployment began. */
async function describeLowerCount(ctx: ClusterContext, appId: string, version: string): Promise<readonly KeyNote[]> {
  const lowering = await assessReturnToVersion(ctx, appId, version)
  if (lowering) return [toLoweringNote(lowering)]

  const { marathon } = await findMarathonLeader(ctx)
  const [deploymentId] = await findDeploymentsAffecting(marathon, 'app', appId)
  return deploymentId === undefined ? [] : listRollbackNotes(await assessRollback(ctx, deploymentId))
}

/** The new version needs no acceptance, since the old one takes its traffic. */
async function describeLastInstance(ctx: ClusterContext, plan: DcosPlan): Promise<readonly KeyNote[]> {
  const scalings = listActions(plan).filter(action => action.type === 'scale-app')
  const changes = scalings.map(({ kind, id, instances }) => ({ kind, id, newCount: instances }))
  const lowerings = await assessLowerings(ctx, changes)
  return lowerings.filter(({ isOutage }) => !isOutage).map(toLoweringNote)
}
