// Plans `node restart`: selects and orders the nodes, and refuses unsafe restarts.
import { restart } from '../../../runbooks/restart.ts'
import { refused, wrongUsage } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { finishAdvice } from '../../cluster/dcos/interrupted-swap.ts'
import { units } from '../../cluster/dcos/units.ts'
import { withEstimates } from '../../cluster/discovery/estimates.ts'
import { whoLeads } from '../../cluster/discovery/leaders.ts'
import { discoverAgents } from '../../cluster/discovery/mesos-leader.ts'
import { askNode } from '../../cluster/discovery/node.ts'
import { refusedAgents } from '../../cluster/discovery/refused-agents.ts'
import { surveyMarathon } from '../../cluster/discovery/survey.ts'
import type { OneService } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { Acceptance, NodeName } from '../../plan/types.ts'
import { type ChosenNodes, chooseNodes } from './choose-nodes.ts'
import { planRestartService } from './plan-restart-service.ts'

export interface RestartFlags extends ChosenNodes {
  readonly reason: string | undefined
  readonly service?: OneService | undefined
  readonly plan?: boolean
  readonly accept?: readonly string[] | undefined
}

const outage = 'single-master-outage'

/**
 * Returns the plan for `node restart`, without changing anything.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planRestart(world: World, flags: RestartFlags, by: string): Promise<DcosPlan> {
  if (flags.service) return planRestartService(world, flags, flags.service, flags.reason)
  const reason = flags.reason ?? (flags.plan ? 'not given yet' : undefined)
  if (reason === undefined) throw wrongUsage('A restart needs a reason, for the journal.', "say why:  --reason '…'")
  const chosen = new Set(await chooseNodes(world, flags))
  const { file } = world
  const allMasters = masterNames(world)
  const masters = allMasters.filter(name => chosen.has(name))
  const accepted = masters.length > 0 && allMasters.length === 1 ? [acceptedOutage({ ...flags, reason }, by)] : []
  const [leads, listed, marathon] = await Promise.all([whoLeads(world), discoverAgents(world), surveyMarathon(world)])
  const agents = listed.filter(({ name }) => chosen.has(name))
  await refuseRefused(
    world,
    [...chosen].filter(
      name => !masters.includes(name) && !agents.some(agent => agent.name === name && agent.standing === 'active'),
    ),
  )
  refuseUnregistered(chosen, [...masters, ...agents.map(({ name }) => name)])
  const plan = restart({
    cluster: file.cluster,
    allMasters,
    masters: await withVersions(
      world,
      masters.map(name => ({ name, leads: leads.get(name) ?? [] })),
    ),
    agents: await withVersions(world, agents),
    otherAgents: listed.filter(({ name }) => !chosen.has(name)),
    marathon,
    reason,
    limits: { ...file.upgrade.agents, soak: 0 },
    patience: patienceOf(file),
    accepted,
  })
  return withEstimates(plan)
}

/**
 * A restart doesn't help an agent that Mesos rejects.
 * @throws DcosctlError REFUSED
 */
async function refuseRefused(world: World, inactive: readonly NodeName[]): Promise<void> {
  const [agent] = await refusedAgents(world, inactive)
  if (agent) throw refused(`${agent.why}.`, agent.remedy)
}

/**
 * Refuses unregistered agents, because the id that they must come back with is unknown.
 * @throws DcosctlError REFUSED
 */
function refuseUnregistered(chosen: ReadonlySet<NodeName>, found: readonly NodeName[]): void {
  const missing = [...chosen].find(name => !found.includes(name))
  if (missing === undefined) return
  throw refused(
    `${missing} is not registered with Mesos, so dcosctl can't check its return.`,
    `restart its agent by hand:  dcosctl node exec ${missing} --sudo -- systemctl restart ${units.agent}`,
  )
}

/**
 * Adds each node's current version, which it must still run after the restart.
 * @throws DcosctlError REFUSED if a node has no version or an interrupted installation
 */
const withVersions = <N extends { readonly name: NodeName }>(world: World, nodes: readonly N[]) =>
  mapParallel(nodes, nodesAtOnce, async (node): Promise<N & { readonly version: string }> => {
    const { version, brokenSwap } = await askNode(world, node.name)
    if (version !== undefined && brokenSwap === undefined) return { ...node, version }
    throw refused(
      `A package installation was interrupted on ${node.name}. Its services can't be restarted safely.`,
      finishAdvice,
    )
  })

/** @throws DcosctlError REFUSED */
function acceptedOutage({ accept, reason }: RestartFlags & { readonly reason: string }, by: string): Acceptance {
  if (accept?.includes(outage)) return { what: outage, by, reason }
  throw refused(
    'There is only one master: while it restarts, the cluster has no ZooKeeper, no Mesos leader and no Marathon.',
    `accept the outage:  --accept ${outage}`,
  )
}
