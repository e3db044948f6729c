// Tells the context of a continued run about the nodes that only its plan knows.

import { emptyMachineAcceptFlagValue } from '../../runbooks/reinstall.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../cluster/context/ensemble-kind.ts'
import { getLocation, pinMember } from '../cluster/ensemble/container/location.ts'
import { listMembersInContainers } from '../cluster/ensemble/container/refusals.ts'
import { addChangingMembers } from '../operations/members/cluster-file.ts'
import { allowAcceptedMachines } from '../operations/recover/acceptances.ts'
import { listAgentsInRecovery } from '../operations/recover/outcome.ts'
import { listAgentsInPlan } from '../plan/baselines.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { isAccepted, listTopLevelSteps } from '../plan/types.ts'

/**
 * Adds the plan's nodes to the context, including agents that Mesos no longer lists and machines that were accepted as
 * empty.
 */
export function addPlanNodesToContext(ctx: ClusterContext, plan: DcosPlan): void {
  for (const { action } of listTopLevelSteps(plan)) {
    if (action.type === 'free-disk' && !ctx.file.members)
      ctx.addAgents(action.nodes.map(({ node, address }) => ({ name: node, address })))
    if (action.type === 'install-node') {
      const { node: installedNodeName, address, role } = action
      if (role !== 'master') ctx.addAgents([{ name: installedNodeName, address }])
      if (isAccepted(plan.accepted, emptyMachineAcceptFlagValue)) ctx.mayBeEmpty?.add(installedNodeName)
    }
  }
  addChangingMembers(ctx, plan)
  if (getRunbookTraits(plan).replacesMasters) allowAcceptedMachines(ctx, plan.accepted)
  const plannedAgents = [...listAgentsInPlan(plan), ...listAgentsInRecovery(plan)]
  ctx.addAgents(plannedAgents.map(({ node, address }) => ({ name: node, address })))
  for (const { node, address } of plannedAgents) ctx.plannedNames?.set(address, node)
}

/** Returns the plan with the locations of the containers whose data it swaps. */
export function withContainerLocations(ctx: ClusterContext, plan: DcosPlan): DcosPlan {
  const { keepsZookeeperData, swapEffect } = getRunbookTraits(plan)
  const locations = listMembersInContainers(ctx.file).flatMap(({ name }) => {
    const location = getLocation(getEnsembleMember(ctx, name))
    return location && (keepsZookeeperData || swapEffect) ? [[name, location] as const] : []
  })
  return locations.length > 0 ? { ...plan, locations: Object.fromEntries(locations) } : plan
}

/** From now on, a container with other volumes stops the run: they lack what the run has put into the earlier ones. */
export function pinContainers(ctx: ClusterContext, { locations = {} }: DcosPlan): void {
  for (const member of listMembersInContainers(ctx.file)) {
    const location = locations[member.name]
    if (location) ctx.pinnedMembers?.set(member.name, pinMember(member, location))
  }
}
