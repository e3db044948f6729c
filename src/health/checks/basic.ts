// The basic health checks, which `dcosctl check` runs by default and every upgrade waits for.

import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { exhibitorEndpoint } from '../../cluster/dcos/exhibitor.ts'
import {
  countRunningTasks,
  describeGhostTasks,
  findGhostTasks,
  suggestForGhostTasks,
} from '../../cluster/discovery/marathon/ghost-tasks.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { findRegisteredFrameworks } from '../../cluster/discovery/mesos/frameworks.ts'
import { sampleAgents } from '../../cluster/discovery/mesos/sample-agents.ts'
import { fetchNodeVersion } from '../../cluster/discovery/nodes/node.ts'
import type { ClusterCheck } from '../../cluster/gates/index.ts'
import { compareNodeVersions } from '../../cluster/gates/nodes/installed-version.ts'
import { failVerdict } from '../../plan/verdict.ts'
import { withAgentGaps } from '../checklist/combine-answers.ts'
import type { HealthCheck, HealthFinding } from '../checklist/health-check.ts'
import type { HealthCheckDataSource } from '../checklist/health-check-data.ts'

type GateBackedCheck = Omit<HealthCheck, 'isBasic' | 'ask' | 'severity'> & {
  gate(dataSource: HealthCheckDataSource): ClusterCheck
}

const defineBasicCheck = ({ gate: buildGate, ...checkFields }: GateBackedCheck): HealthCheck => ({
  ...checkFields,
  severity: 'error',
  isBasic: true,
  async ask(dataSource) {
    const verdict = await dataSource.runGate(buildGate(dataSource))
    return verdict.waiting === 'routine' ? { ...verdict, severity: 'warning' } : verdict
  },
})

const upgradeDocsUrl = 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/upgrading/'

async function checkMarathon({ ctx, masters, runGate }: HealthCheckDataSource): Promise<HealthFinding> {
  const onAllMasters = await runGate({ type: 'marathon-connected', masters })
  const onLeader = onAllMasters.passed ? onAllMasters : await runGate({ type: 'marathon-connected', masters: [] })
  if (!onLeader.passed) return onLeader

  const [apps, frameworks] = await Promise.all([
    findMarathonLeader(ctx).then(({ marathon }) => fetchAppStatuses(marathon)),
    findRegisteredFrameworks(ctx),
  ])
  const ghosts = await findGhostTasks(ctx, frameworks, countRunningTasks(apps))
  if (ghosts.length > 0)
    return failVerdict(
      describeGhostTasks(ghosts),
      'a task in Mesos for each instance that Marathon calls running',
      suggestForGhostTasks(frameworks.marathonLeader),
    )

  return onAllMasters.passed ? onAllMasters : { ...onAllMasters, severity: 'warning' }
}

async function checkOneVersion({ ctx, masters: masterNames }: HealthCheckDataSource): Promise<HealthFinding> {
  const { agents: sampledAgents, drained, sampleNote, areAgentsUnlisted } = await sampleAgents(ctx)
  // Drained agents are under maintenance and may be switched off, so compare only those that answer.
  const liveDrainedAgentNames = await mapParallel(drained, maxParallelNodes, async ({ name }) =>
    (await fetchNodeVersion(ctx, name)) === undefined ? [] : [name],
  )
  const nodesToCompare = [...masterNames, ...sampledAgents.map(({ name }) => name), ...liveDrainedAgentNames.flat()]
  const { verdict, versionCount } = await compareNodeVersions({ nodes: nodesToCompare }, ctx)
  const finding: HealthFinding = {
    ...verdict,
    ...(versionCount === 2 && { severity: 'note' }),
    ...(versionCount > 2 && { severity: 'warning' }),
  }
  const observed = [verdict.observed, sampleNote ?? []].flat().join('; ')
  return { ...withAgentGaps(finding, { areAgentsUnlisted }, 'error'), observed }
}

export const basicHealthChecks: readonly HealthCheck[] = [
  defineBasicCheck({
    id: 'all-serving',
    title: `${exhibitorEndpoint.label}: every master is serving`,
    category: 'masters',
    why: `${exhibitorEndpoint.label} runs ZooKeeper on the masters. While one master is not serving, the next failure can stop the whole cluster.`,
    source: upgradeDocsUrl,
    gate: ({ masters }) => ({ type: 'all-serving', masters }),
  }),
  defineBasicCheck({
    id: 'zookeeper-quorum',
    title: 'ZooKeeper: one leader, all others follow',
    category: 'zookeeper',
    why: 'Mesos and Marathon keep their state in ZooKeeper. Without a quorum, they stop working.',
    source: 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html',
    gate: ({ masters }) => ({ type: 'zookeeper-quorum', masters }),
  }),
  defineBasicCheck({
    id: 'one-mesos-leader',
    title: 'Mesos: one master leads',
    category: 'mesos',
    why: "Without a leader, no new task can start, and frameworks don't learn that a task has ended.",
    source: 'https://mesos.apache.org/documentation/latest/high-availability/',
    looks: { times: 3, apart: 10 },
    gate: ({ masters }) => ({ type: 'one-mesos-leader', masters }),
  }),
  defineBasicCheck({
    id: 'registrar-recovered',
    title: 'Mesos: registrar logs recovered',
    category: 'mesos',
    why: 'The masters keep the list of agents in a replicated log, which a majority of them needs. If fewer have it, the leader stops at the next change to the list.',
    source: upgradeDocsUrl,
    gate: ({ masters }) => ({ type: 'registrar-recovered', masters }),
  }),
  defineBasicCheck({
    id: 'agents-registered',
    title: 'Mesos: every agent is active',
    category: 'agents',
    why: "Tasks keep running on an agent that Mesos can't reach, but nobody controls them. After some minutes they are started again elsewhere.",
    source: upgradeDocsUrl,
    gate: () => ({ type: 'agents-registered', expected: 'all-known' }),
  }),
  {
    id: 'marathon-connected',
    title: 'Marathon: it runs on every master, and can launch tasks',
    category: 'apps',
    severity: 'error',
    isBasic: true,
    why: 'A Marathon that has lost Mesos still answers, and calls its apps healthy, but replaces no task. Nor does one that has missed the end of a task. A standby that is down is only a warning.',
    source: 'https://mesosphere.github.io/marathon/docs/high-availability.html',
    ask: checkMarathon,
  },
  defineBasicCheck({
    id: 'no-deployments',
    title: 'Marathon: no deployment is running',
    category: 'apps',
    why: "An upgrade during a deployment can break the migration of Marathon's state (MARATHON-8712).",
    source: 'https://github.com/mesosphere/marathon/blob/master/changelog.md',
    gate: () => ({ type: 'no-deployments' }),
  }),
  {
    id: 'one-version',
    title: 'DC/OS: all nodes run the same version',
    category: 'masters',
    severity: 'error',
    isBasic: true,
    why: "Two versions are normal only during an upgrade, so they are a note. Three or more are a warning. A node whose version can't be read is an error.",
    source: upgradeDocsUrl,
    ask: checkOneVersion,
  },
]
