// Gates that several runbooks use.

import { formatFullList } from '../src/base/text/format.ts'
import { forbidOverride, gate } from '../src/plan/builders.ts'
import type { Check, ClusterBaseline, StoppedApplication } from '../src/plan/checks.ts'
import type { AgentFacts, ClusterFacts } from '../src/plan/facts/facts.ts'
import type { Gate, GateTiming, NodeName } from '../src/plan/types.ts'

type CheckGate = Gate<Check>
type Masters = readonly NodeName[]

/** For a gate that waits for ZooKeeper alone: a server is back within seconds, and `srvr` costs it nothing. */
export const pollEverySecond = (timing: GateTiming): GateTiming => ({ ...timing, every: Math.min(timing.every, 1) })

export const exhibitorAllServingGate = (masterNames: Masters, timing: GateTiming): CheckGate =>
  gate('all-serving', 'Exhibitor: every master is serving', { type: 'all-serving', masters: masterNames }, timing)

export const zookeeperQuorumGate = (masterNames: Masters, timing: GateTiming, downMasters: Masters = []): CheckGate =>
  gate(
    'zookeeper-quorum',
    'ZooKeeper: one leader, all others follow',
    { type: 'zookeeper-quorum', masters: masterNames, ...(downMasters.length > 0 && { unreached: downMasters }) },
    timing,
  )

export const oneMesosLeaderGate = (masterNames: Masters, timing: GateTiming): CheckGate =>
  gate('one-mesos-leader', 'Mesos: one master leads', { type: 'one-mesos-leader', masters: masterNames }, timing)

/** Checks that the masters have recovered their registrar logs. `gateTitle` should name those masters. */
export const registrarRecoveredGate = (gateTitle: string, masterNames: Masters, timing: GateTiming): CheckGate =>
  gate('registrar-recovered', gateTitle, { type: 'registrar-recovered', masters: masterNames }, timing)

/** Checks that Mesos can write to its registry, because a leader exits if a write fails. */
export const mesosRegistryWritableGates = (masterNames: Masters, timing: GateTiming): readonly CheckGate[] => [
  oneMesosLeaderGate(masterNames, timing),
  registrarRecoveredGate('Mesos: registrar logs recovered', masterNames, timing),
]

/** Checks Mesos' masters and agents. `agents` names the agents that must be active, or is `all-known`. */
export const mesosHealthyGates = (
  masterNames: Masters,
  agents: readonly NodeName[] | 'all-known',
  timing: GateTiming,
): readonly CheckGate[] => [...mesosRegistryWritableGates(masterNames, timing), agentsRegisteredGate(agents, timing)]

export const agentsRegisteredGate = (wantedAgents: readonly NodeName[] | 'all-known', timing: GateTiming): CheckGate =>
  gate(
    'agents-registered',
    wantedAgents === 'all-known' ? 'Mesos: every agent is active' : 'Mesos: every other agent is active',
    { type: 'agents-registered', expected: wantedAgents },
    timing,
  )

/** Returns the gate that checks all other masters. No master may go down while another one is unhealthy. */
export const otherMastersHealthyGate = (excludedMaster: NodeName, masters: Masters, timing: GateTiming): CheckGate =>
  gate(
    'others-are-well',
    'The other masters keep a quorum',
    {
      type: 'others-are-well',
      node: excludedMaster,
      others: masters.filter(candidate => candidate !== excludedMaster),
    },
    timing,
  )

/** Checks what an election needs. `stopping` is the master that goes down next, and may cause one. */
export const mastersCanLeadGate = (masters: Masters, timing: GateTiming, stopping?: NodeName): CheckGate =>
  gate(
    'masters-can-lead',
    stopping === undefined || masters.includes(stopping) ? 'Every master could lead' : 'Every other master could lead',
    { type: 'masters-can-lead', masters, ...(stopping !== undefined && { stopping }) },
    { ...timing, steady: 0 },
  )

/** It copies the members' files, so it is asked once, and has half an hour to answer. */
export const filesCompleteGate = (members: Masters): CheckGate =>
  forbidOverride(
    'the server would start without data that it has only in its memory',
    gate(
      'files-complete',
      `ZooKeeper on ${members.length === 1 ? members[0] : 'each master'} has its whole tree on disk`,
      { type: 'files-complete', members },
      { within: 0, every: 1800, steady: 0 },
    ),
  )

export const marathonConnectedGate = (gateTitle: string, masterNames: Masters, timing: GateTiming): CheckGate =>
  gate('marathon-connected', gateTitle, { type: 'marathon-connected', masters: masterNames }, timing)

/** @param of the apps, pods and groups whose deployments count; by default all */
export const noDeploymentsGate = (timing: GateTiming, of?: readonly string[]): CheckGate =>
  gate(
    'no-deployments',
    `Marathon: no deployment is running${of ? ' for these apps' : ''}`,
    { type: 'no-deployments', ...(of && { of }) },
    timing,
  )

/** @param targetVersion the version of DC/OS that an upgrade installs */
export const groupByHasNumberGate = (timing: GateTiming, targetVersion?: string): CheckGate =>
  gate(
    'group-by-has-number',
    'Marathon: no constraint would stop its launches',
    { type: 'group-by-has-number', ...(targetVersion !== undefined && { targetVersion }) },
    { ...timing, steady: 0 },
  )

export type AgentNameAddressAndId = Pick<AgentFacts, 'name' | 'address' | 'id'>

interface BaselineExclusions {
  readonly otherAgents?: readonly AgentNameAddressAndId[]
  readonly unreachable?: ClusterBaseline['unreachable']
  readonly spreadApps?: readonly string[]
  readonly idsMayChange?: boolean
}

/** Checks that agents and apps are as healthy as they were when the plan was made. */
export const healthyAsBeforeGate = (
  agents: readonly AgentNameAddressAndId[],
  { frameworkId, apps }: ClusterFacts['marathon'],
  timing: GateTiming,
  { otherAgents = [], unreachable = [], spreadApps = [], idsMayChange }: BaselineExclusions = {},
): CheckGate => {
  const toBaselineAgents = (list: typeof agents) => list.map(({ name, address, id }) => ({ node: name, address, id }))
  const baseline = {
    frameworkId,
    agents: toBaselineAgents(agents),
    ...(otherAgents.length > 0 && { otherAgents: toBaselineAgents(otherAgents) }),
    ...(unreachable.length > 0 && { unreachable }),
    apps,
  }
  const asBeforeCheck = {
    type: 'as-before',
    baseline,
    ...(spreadApps.length > 0 && { spreadApps }),
    ...(idsMayChange && { idsMayChange }),
  } as const
  return gate('as-before', 'Agents and apps are as healthy as before', asBeforeCheck, timing)
}

export const hostsReadyGate = (masters: Masters, timing: GateTiming): CheckGate =>
  gate('hosts-ready', 'Hosts: clocks and disks are healthy', { type: 'hosts-ready', masters }, timing)

export const storeWritableGate = (storeLocation: string, timing: GateTiming): CheckGate =>
  gate('store-writable', `${storeLocation} is writable`, { type: 'store-writable', store: storeLocation }, timing)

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
  gate('attributes-kept', `${node} can start again`, { type: 'attributes-kept', node, version, reinstalls }, timing)

export const mastersCanStartGate = (
  title: string,
  masters: Masters,
  isReinstall: boolean,
  timing: GateTiming,
): CheckGate =>
  gate('masters-can-start', title, { type: 'masters-can-start', masters, reinstalls: isReinstall }, timing)

/** Stands right before the step that writes, so that a resume asks it again. Returns no gate for no applications. */
export function applicationsStoppedGates(applications: readonly StoppedApplication[], timing: GateTiming): CheckGate[] {
  if (applications.length === 0) return []
  const applicationNamesText = formatFullList(applications.map(({ name }) => name))
  const gateTitle = `${applicationNamesText} ${applications.length === 1 ? 'is' : 'are'} still stopped`
  const stillStoppedCheck = { type: 'applications-stopped', applications } as const
  return [
    forbidOverride(
      'the plan was made for the data of stopped servers',
      gate('applications-stopped', gateTitle, stillStoppedCheck, { ...timing, steady: 0 }),
    ),
  ]
}

export const overlaySubnetsGate = (timing: GateTiming): CheckGate =>
  gate('overlay', 'Agents use their own overlay subnets', { type: 'overlay-subnets' }, timing)

export const databasesReplicatedGate = (masters: Masters, timing: GateTiming): CheckGate =>
  gate('databases', 'Overlay log, CockroachDB and etcd have all copies', { type: 'databases-healthy', masters }, timing)

export const memberSyncedGate = (gateTitle: string, node: NodeName, peers: Masters, timing: GateTiming): CheckGate =>
  gate('member-is-filled', gateTitle, { type: 'member-is-filled', node, others: peers }, timing)

export const agentActiveGate = (gateId: string, agentName: NodeName, agentId: string, timing: GateTiming): CheckGate =>
  gate(gateId, `${agentName} is active`, { type: 'agent-state', node: agentName, id: agentId, is: 'active' }, timing)
