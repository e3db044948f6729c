// The checks that every upgrade waits for.

import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { exhibitor } from '../../cluster/dcos/exhibitor.ts'
import { versionOn } from '../../cluster/discovery/node.ts'
import { someAgents } from '../../cluster/discovery/some-agents.ts'
import { compareVersions } from '../../cluster/gates/one-version.ts'
import type { Check } from '../../plan/checks.ts'
import type { Finding, HealthCheck } from '../health-check.ts'
import type { Observed } from '../observed.ts'

type Gate = Omit<HealthCheck, 'isBasic' | 'ask' | 'severity'> & {
  gate(cluster: Observed): Check
}

const basic = ({ gate, ...check }: Gate): HealthCheck => ({
  ...check,
  severity: 'error',
  isBasic: true,
  ask: async cluster => cluster.gate(gate(cluster)),
})

const upgrading = 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/upgrading/'

async function oneVersion({ world, masters }: Observed): Promise<Finding> {
  const { agents, drained, rest } = await someAgents(world)
  // Drained agents are under maintenance and may be switched off, so compare only those that answer.
  const asked = await mapParallel(drained, nodesAtOnce, async ({ name }) =>
    (await versionOn(world, name)) === undefined ? [] : [name],
  )
  const nodes = [...masters, ...agents.map(({ name }) => name), ...asked.flat()]
  const { verdict, versions } = await compareVersions({ nodes }, world)
  return {
    ...verdict,
    ...(rest !== undefined && { saw: `${verdict.saw}; ${rest}` }),
    ...(versions === 2 && { severity: 'note' }),
    ...(versions > 2 && { severity: 'warning' }),
  }
}

export const basicChecks: readonly HealthCheck[] = [
  basic({
    id: 'all-serving',
    title: `${exhibitor.says}: every master is serving`,
    category: 'masters',
    why: `${exhibitor.says} runs ZooKeeper on the masters. While one master is not serving, the next failure can stop the whole cluster.`,
    source: upgrading,
    gate: ({ masters }) => ({ ask: 'all-serving', masters }),
  }),
  basic({
    id: 'zookeeper-quorum',
    title: 'ZooKeeper: one leader, all others follow',
    category: 'zookeeper',
    why: 'Mesos and Marathon keep their state in ZooKeeper. Without a quorum, they stop working.',
    source: 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html',
    gate: ({ masters }) => ({ ask: 'zookeeper-quorum', masters }),
  }),
  basic({
    id: 'one-mesos-leader',
    title: 'Mesos: one master leads',
    category: 'mesos',
    why: "Without a leader, no new task can start, and frameworks don't learn that a task has ended.",
    source: 'https://mesos.apache.org/documentation/latest/high-availability/',
    looks: { times: 3, apart: 10 },
    gate: ({ masters }) => ({ ask: 'one-mesos-leader', masters }),
  }),
  basic({
    id: 'registrar-recovered',
    title: 'Mesos: registrar logs recovered',
    category: 'mesos',
    why: 'The masters keep the list of agents in a replicated log, which a majority of them needs. If fewer have it, the leader stops at the next change to the list.',
    source: upgrading,
    gate: ({ masters }) => ({ ask: 'registrar-recovered', masters }),
  }),
  basic({
    id: 'agents-registered',
    title: 'Mesos: every agent is active',
    category: 'agents',
    why: "Tasks keep running on an agent that Mesos can't reach, but nobody controls them. After some minutes they are started again elsewhere.",
    source: upgrading,
    gate: () => ({ ask: 'agents-registered', wanted: 'all-known' }),
  }),
  basic({
    id: 'no-deployments',
    title: 'Marathon: no deployment is running',
    category: 'apps',
    why: "An upgrade during a deployment can break the migration of Marathon's state (MARATHON-8712).",
    source: 'https://github.com/mesosphere/marathon/blob/master/changelog.md',
    gate: () => ({ ask: 'no-deployments' }),
  }),
  {
    id: 'one-version',
    title: 'DC/OS: all nodes run the same version',
    category: 'masters',
    severity: 'error',
    isBasic: true,
    why: "Two versions are normal only during an upgrade, so they are a note. Three or more are a warning. A node whose version can't be read is an error.",
    source: upgrading,
    ask: oneVersion,
  },
]
