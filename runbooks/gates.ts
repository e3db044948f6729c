// Gates that several runbooks use.

import type { Baseline, Check } from '../src/plan/checks.ts'
import type { AgentFacts, Facts } from '../src/plan/facts/facts.ts'
import type { Gate, NodeName, TimeLimit } from '../src/plan/types.ts'
import { gate } from '../src/plan/words.ts'

type Asked = Gate<Check>
type Masters = readonly NodeName[]

export const allServing = (masters: Masters, patience: TimeLimit): Asked =>
  gate('all-serving', 'Exhibitor: every master is serving', { ask: 'all-serving', masters }, patience)

export const zookeeperQuorum = (masters: Masters, patience: TimeLimit, unreached: Masters = []): Asked =>
  gate(
    'zookeeper-quorum',
    'ZooKeeper: one leader, all others follow',
    { ask: 'zookeeper-quorum', masters, ...(unreached.length > 0 && { unreached }) },
    patience,
  )

export const oneMesosLeader = (masters: Masters, patience: TimeLimit): Asked =>
  gate('one-mesos-leader', 'Mesos: one master leads', { ask: 'one-mesos-leader', masters }, patience)

/** Checks that the masters have recovered their registrar logs. `title` should name those masters. */
export const registrarRecovered = (title: string, masters: Masters, patience: TimeLimit): Asked =>
  gate('registrar-recovered', title, { ask: 'registrar-recovered', masters }, patience)

/** Checks that Mesos can write to its registry, because a leader exits if a write fails. */
export const mesosCanSave = (masters: Masters, patience: TimeLimit): readonly Asked[] => [
  oneMesosLeader(masters, patience),
  registrarRecovered('Mesos: registrar logs recovered', masters, patience),
]

/** Checks Mesos' masters and agents. `agents` names the agents that must be active, or is `all-known`. */
export const mesosIsWell = (
  masters: Masters,
  agents: readonly NodeName[] | 'all-known',
  patience: TimeLimit,
): readonly Asked[] => [...mesosCanSave(masters, patience), agentsRegistered(agents, patience)]

export const agentsRegistered = (agents: readonly NodeName[] | 'all-known', patience: TimeLimit): Asked =>
  gate(
    'agents-registered',
    agents === 'all-known' ? 'Mesos: every agent is active' : 'Mesos: every other agent is active',
    { ask: 'agents-registered', wanted: agents },
    patience,
  )

/** No master may go down while another one is unhealthy. */
export const othersAreWell = (node: NodeName, masters: Masters, patience: TimeLimit): Asked =>
  gate(
    'others-are-well',
    'All other masters are healthy',
    { ask: 'others-are-well', node, others: masters.filter(other => other !== node) },
    patience,
  )

export const noDeployments = (patience: TimeLimit): Asked =>
  gate('no-deployments', 'Marathon: no deployment is running', { ask: 'no-deployments' }, patience)

export type RegisteredAgent = Pick<AgentFacts, 'name' | 'address' | 'id'>

interface NotCompared {
  readonly otherAgents?: readonly RegisteredAgent[]
  readonly unreachable?: Baseline['unreachable']
}

/** Checks that agents and apps are as healthy as they were when the plan was made. */
export const asBefore = (
  agents: readonly RegisteredAgent[],
  { frameworkId, apps }: Facts['marathon'],
  patience: TimeLimit,
  { otherAgents = [], unreachable = [] }: NotCompared = {},
): Asked => {
  const known = (list: typeof agents) => list.map(({ name, address, id }) => ({ node: name, address, id }))
  const baseline = {
    frameworkId,
    agents: known(agents),
    ...(otherAgents.length > 0 && { otherAgents: known(otherAgents) }),
    ...(unreachable.length > 0 && { unreachable }),
    apps,
  }
  return gate('as-before', 'Agents and apps are as healthy as before', { ask: 'as-before', baseline }, patience)
}

export const hostsReady = (masters: Masters, patience: TimeLimit): Asked =>
  gate('hosts-ready', 'Hosts: clocks, disks and databases are healthy', { ask: 'hosts-ready', masters }, patience)

export const storeWritable = (store: string, patience: TimeLimit): Asked =>
  gate('store-writable', `${store} is writable`, { ask: 'store-writable', store }, patience)

/**
 * Checks that an agent will keep its attributes and resources. `version` is its DC/OS version afterwards; `reinstalls`
 * is true if /opt/mesosphere is replaced.
 */
export const attributesKept = (node: NodeName, version: string, reinstalls: boolean, patience: TimeLimit): Asked =>
  gate(
    'attributes-kept',
    `${node} keeps its attributes and resources`,
    { ask: 'attributes-kept', node, version, reinstalls },
    patience,
  )
