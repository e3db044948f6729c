// Gates that several runbooks use.

import { formatFullList } from '../src/base/text/format.ts'
import { forbidOverride, gate } from '../src/plan/builders.ts'
import type { Check, ClusterBaseline, StoppedApplication } from '../src/plan/checks.ts'
import type { AgentFacts, ClusterFacts } from '../src/plan/facts/facts.ts'
import type { Gate, GateTiming, NodeName } from '../src/plan/types.ts'

type CheckGate = Gate<Check>
type Masters = readonly NodeName[]

export const exhibitorAllServingGate = (masters: Masters, timing: GateTiming): CheckGate =>
  gate('all-serving', 'Exhibitor: every master is serving', { ask: 'all-serving', masters }, timing)

export const zookeeperQuorumGate = (masters: Masters, timing: GateTiming, downMasters: Masters = []): CheckGate =>
  gate(
    'zookeeper-quorum',
    'ZooKeeper: one leader, all others follow',
    { ask: 'zookeeper-quorum', masters, ...(downMasters.length > 0 && { unreached: downMasters }) },
    timing,
  )

export const oneMesosLeaderGate = (masters: Masters, timing: GateTiming): CheckGate =>
  gate('one-mesos-leader', 'Mesos: one master leads', { ask: 'one-mesos-leader', masters }, timing)

/** Checks that the masters have recovered their registrar logs. `title` should name those masters. */
export const registrarRecoveredGate = (title: string, masters: Masters, timing: GateTiming): CheckGate =>
  gate('registrar-recovered', title, { ask: 'registrar-recovered', masters }, timing)

/** Checks that Mesos can write to its registry, because a leader exits if a write fails. */
export const mesosRegistryWritableGates = (masters: Masters, timing: GateTiming): readonly CheckGate[] => [
  oneMesosLeaderGate(masters, timing),
  registrarRecoveredGate('Mesos: registrar logs recovered', masters, timing),
]

/** Checks Mesos' masters and agents. `agents` names the agents that must be active, or is `all-known`. */
export const mesosHealthyGates = (
  masters: Masters,
  agents: readonly NodeName[] | 'all-known',
  timing: GateTiming,
): readonly CheckGate[] => [...mesosRegistryWritableGates(masters, timing), agentsRegisteredGate(agents, timing)]

export const agentsRegisteredGate = (agents: readonly NodeName[] | 'all-known', timing: GateTiming): CheckGate =>
  gate(
    'agents-registered',
    agents === 'all-known' ? 'Mesos: every agent is active' : 'Mesos: every other agent is active',
    { ask: 'agents-registered', wanted: agents },
    timing,
  )

/** Returns the gate that checks all masters except `node`. No master may go down while another one is unhealthy. */
export const otherMastersHealthyGate = (node: NodeName, masters: Masters, timing: GateTiming): CheckGate =>
  gate(
    'others-are-well',
    'All other masters are healthy',
    { ask: 'others-are-well', node, others: masters.filter(master => master !== node) },
    timing,
  )

/** Checks what an election needs. `stopping` is the master that goes down next, and may cause one. */
export const mastersCanLeadGate = (masters: Masters, timing: GateTiming, stopping?: NodeName): CheckGate =>
  gate(
    'masters-can-lead',
    stopping === undefined || masters.includes(stopping) ? 'Every master could lead' : 'Every other master could lead',
    { ask: 'masters-can-lead', masters, ...(stopping !== undefined && { stopping }) },
    { ...timing, steady: 0 },
  )

export const marathonConnectedGate = (title: string, masters: Masters, timing: GateTiming): CheckGate =>
  gate('marathon-connected', title, { ask: 'marathon-connected', masters }, timing)

export const noDeploymentsGate = (timing: GateTiming): CheckGate =>
  gate('no-deployments', 'Marathon: no deployment is running', { ask: 'no-deployments' }, timing)

export type AgentNameAddressAndId = Pick<AgentFacts, 'name' | 'address' | 'id'>

interface BaselineExclusions {
  readonly otherAgents?: readonly AgentNameAddressAndId[]
  readonly unreachable?: ClusterBaseline['unreachable']
}

/** Checks that agents and apps are as healthy as they were when the plan was made. */
export const healthyAsBeforeGate = (
  agents: readonly AgentNameAddressAndId[],
  { frameworkId, apps }: ClusterFacts['marathon'],
  timing: GateTiming,
  { otherAgents = [], unreachable = [] }: BaselineExclusions = {},
): CheckGate => {
  const toBaselineAgents = (list: typeof agents) => list.map(({ name, address, id }) => ({ node: name, address, id }))
  const baseline = {
    frameworkId,
    agents: toBaselineAgents(agents),
    ...(otherAgents.length > 0 && { otherAgents: toBaselineAgents(otherAgents) }),
    ...(unreachable.length > 0 && { unreachable }),
    apps,
  }
  return gate('as-before', 'Agents and apps are as healthy as before', { ask: 'as-before', baseline }, timing)
}

export const clocksDisksAndDatabasesHealthyGate = (masters: Masters, timing: GateTiming): CheckGate =>
  gate('hosts-ready', 'Hosts: clocks, disks and databases are healthy', { ask: 'hosts-ready', masters }, timing)

export const storeWritableGate = (store: string, timing: GateTiming): CheckGate =>
  gate('store-writable', `${store} is writable`, { ask: 'store-writable', store }, timing)

/**
 * Checks that an agent can start again as the same one. `version` is its DC/OS version afterwards; `reinstalls`
 * is true if /opt/mesosphere is replaced.
 */
export const agentCanStartGate = (
  node: NodeName,
  version: string,
  reinstalls: boolean,
  timing: GateTiming,
): CheckGate =>
  gate('attributes-kept', `${node} can start again`, { ask: 'attributes-kept', node, version, reinstalls }, timing)

export const mastersCanStartGate = (
  title: string,
  masters: Masters,
  isReinstall: boolean,
  timing: GateTiming,
): CheckGate => gate('masters-can-start', title, { ask: 'masters-can-start', masters, reinstalls: isReinstall }, timing)

/** Stands right before the step that writes, so that a resume asks it again. Returns no gate for no applications. */
export function applicationsStoppedGates(applications: readonly StoppedApplication[], timing: GateTiming): CheckGate[] {
  if (applications.length === 0) return []
  const applicationsText = formatFullList(applications.map(({ name }) => name))
  const title = `${applicationsText} ${applications.length === 1 ? 'is' : 'are'} still stopped`
  const check = { ask: 'applications-stopped', applications } as const
  return [
    forbidOverride(
      'the plan was made for the data of stopped servers',
      gate('applications-stopped', title, check, { ...timing, steady: 0 }),
    ),
  ]
}

export const overlaySubnetsGate = (timing: GateTiming): CheckGate =>
  gate('overlay', 'Agents use their own overlay subnets', { ask: 'overlay-subnets' }, timing)

export const databasesReplicatedGate = (masters: Masters, timing: GateTiming): CheckGate =>
  gate('databases', 'Overlay log, CockroachDB and etcd have all copies', { ask: 'databases-healthy', masters }, timing)

export const memberSyncedGate = (title: string, node: NodeName, peers: Masters, timing: GateTiming): CheckGate =>
  gate('member-is-filled', title, { ask: 'member-is-filled', node, others: peers }, timing)

export const agentActiveGate = (gateId: string, node: NodeName, agentId: string, timing: GateTiming): CheckGate =>
  gate(gateId, `${node} is active`, { ask: 'agent-standing', node, id: agentId, is: 'active' }, timing)
