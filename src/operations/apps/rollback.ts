// Plans the rollback of an unfinished blue-green or canary deployment.
import { besideId } from '../../../runbooks/deploy-beside.ts'
import { rollBackApp } from '../../../runbooks/roll-back-app.ts'
import { refused } from '../../base/errors.ts'
import { currentDefinition, definitionAt, deploymentsOf } from '../../clients/marathon/apps.ts'
import { instancesOf } from '../../clients/marathon/definition.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import type { World } from '../../cluster/context/world.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { liveApps } from './app-sources.ts'
import { balancersAmong } from './deploy/can-run-beside.ts'
import { labelOf, replacesLabel } from './deploy/side-by-side.ts'

/**
 * Returns the plan for `apps rollback`, without changing anything.
 * @throws DcosctlError REFUSED if the app has no unfinished deployment
 */
export async function planRollback(world: World, app: string): Promise<DcosPlan> {
  const { marathon } = await leadingMarathon(world)
  const beside = await currentDefinition(marathon, 'app', besideId(app))
  const version = beside && labelOf(beside, replacesLabel)
  if (!beside || version === undefined)
    throw refused(
      `${app} has no unfinished deployment.`,
      `return to its version in a backup:  dcosctl restore BACKUP --only marathon:${app} --how overwrite --plan`,
      'or deploy its file:  dcosctl apps apply FILE',
    )
  const balancers = balancersAmong(await liveApps(world))
  const underWay = await deploymentsOf(marathon, 'app', besideId(app))
  return rollBackApp({
    cluster: world.file.cluster,
    app,
    version,
    instances: instancesOf('app', await definitionAt(marathon, app, version)),
    // While the new version is still being deployed, Marathon only allows removing it.
    hasTraffic: instancesOf('app', beside) > 1 && underWay.length === 0 && balancers.length > 0,
    balancers,
    patience: patienceOf(world.file).agent,
  })
}
