// Gathers what `assessRestarts` needs.

import { DcosctlError, errorMessage, OperationError } from '../../../base/errors.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import { hasPersistentVolumes } from '../../../clients/marathon/rules/volumes.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { fetchServices } from '../../../cluster/discovery/marathon/services.ts'
import type { KeyNote } from '../../../plan/notes.ts'
import type { VolumeGuard } from '../../../plan/volumes.ts'
import { hasSdkPlans } from '../../apps/deploy/side-by-side.ts'
import { decideVolumes } from '../volumes/decide.ts'
import type { AssessedVolumes } from '../volumes/survey.ts'
import { assessRedeployments, assessRestarts, type Restarts } from './restarts.ts'

interface Changes {
  readonly deactivate: VolumeGuard['deactivate']
  readonly activate?: VolumeGuard['deactivate']
  readonly stoppedApp?: string | undefined
}

/** An emergency must not wait, so a restore goes on without the tasks if they can't be read. */
const readServices = (ctx: ClusterContext) =>
  fetchServices(ctx).catch((error: unknown) => {
    if (!(error instanceof DcosctlError || error instanceof OperationError)) throw error
    return `the tasks can't be read (${errorMessage(error).split('\n')[0]?.replace(/\.$/, '')})`
  })

/** @param apps those that exist, with the definitions that they get */
export async function findRedeployments(ctx: ClusterContext, apps: readonly AppOrPod[]): Promise<readonly KeyNote[]> {
  const stateful = apps
    .map(({ id, definition }) => ({ id, definition, top: new DefinitionValueWithPath(definition) }))
    .filter(({ definition, top }) => hasSdkPlans(definition) || hasPersistentVolumes(top))
  if (stateful.length === 0) return []
  const capacities = stateful.map(({ id, top }) => {
    const strategy = top.at('upgradeStrategy').value ? top.at('upgradeStrategy') : top.at('scheduling').at('upgrade')
    return [id, Number(strategy.at('minimumHealthCapacity').value ?? 1)] as const
  })
  return assessRedeployments(await readServices(ctx), new Map(capacities))
}

export async function findRestarts(
  ctx: ClusterContext,
  atRisk: AssessedVolumes,
  changes: Changes,
): Promise<Restarts & { readonly risksOfKeeping: readonly string[] }> {
  const services = atRisk.keepObstacle === 'no-leader' ? 'Mesos has no leader' : await readServices(ctx)
  const restarts = assessWithChanges(atRisk, services, changes)

  const { deactivate, keptOn } = decideVolumes(atRisk, true)
  const activate = changes.activate?.filter(({ id }) => !keptOn.includes(id)) ?? []
  const ifKept =
    keptOn.length > 0 ? assessWithChanges(atRisk, services, { ...changes, deactivate, activate }).notes : []
  return { ...restarts, risksOfKeeping: ifKept.flatMap(({ risk }) => risk?.name ?? []) }
}

function assessWithChanges(
  atRisk: AssessedVolumes,
  services: Awaited<ReturnType<typeof readServices>>,
  { deactivate, activate = [], stoppedApp }: Changes,
): Restarts {
  const lacksLeader = atRisk.keepObstacle === 'no-leader'
  const deactivatedIds = new Set([
    ...atRisk.volumes.flatMap(({ agentId, isDeactivated }) => (isDeactivated ? agentId : [])),
    ...deactivate.map(({ id }) => id),
  ])
  for (const { id } of activate) deactivatedIds.delete(id)
  const losesCount = deactivate.filter(({ id }) => !atRisk.unasked.some(agent => agent.id === id)).length
  const hasActiveAgent = lacksLeader || activate.length > 0 || atRisk.activeCount > losesCount
  return assessRestarts({ ...atRisk, services, deactivatedIds, hasActiveAgent, stoppedApp })
}
