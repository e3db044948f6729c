// Stages that work on one master at a time and on a few agents at a time, and check the cluster in between.

import type { Action, Role } from '../src/plan/actions.ts'
import type { AppBaseline, Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { missingTasks } from '../src/plan/facts/missing-tasks.ts'
import type { Gate, NodeName, Rolling, Step, TimeLimit } from '../src/plan/types.ts'
import { gate, lane, rolling } from '../src/plan/words.ts'
import {
  agentsRegistered,
  allServing,
  attributesKept,
  mesosIsWell,
  noDeployments,
  oneMesosLeader,
  othersAreWell,
  registrarRecovered,
  zookeeperQuorum,
} from './gates.ts'

export interface Waits {
  readonly cluster: TimeLimit
  readonly master: TimeLimit
  readonly agent: TimeLimit
}

/** Limits for a rollout over agents: how many at once, canaries, soak time and allowed failures. */
export interface AgentLimits {
  readonly atMost: number
  readonly canaries: number
  readonly soak: number
  readonly failures: number
}

/** The step that takes a node down and starts it again, and the version expected afterwards. */
export interface Work {
  step(node: NodeName): Step<Action>
  version(node: NodeName): string
  /** True if the step replaces /opt/mesosphere. */
  readonly reinstalls: boolean
  /** The digest of the package ids to expect after a configuration change. */
  readonly packages?: string
}

/** Returns the plan's lock mode. Stopping a single master also stops ZooKeeper, which holds the lock. */
export const lockFor = (masters: readonly unknown[]): DcosPlan['lock'] =>
  masters.length === 1 ? 'changing-without-zookeeper' : 'changing'

export const clusterIsHealthy = (
  masters: readonly NodeName[],
  agents: readonly NodeName[] | 'all-known',
  patience: TimeLimit,
): readonly Gate<Check>[] => [
  allServing(masters, patience),
  zookeeperQuorum(masters, patience),
  ...mesosIsWell(masters, agents, patience),
  noDeployments(patience),
]

/** Runs `work` on the masters in `nodes`, one at a time. `agents` are the agents that were active before. */
export const mastersInTurn = (
  masters: readonly NodeName[],
  nodes: readonly NodeName[],
  agents: readonly NodeName[] | 'all-known',
  work: Work,
  patience: Waits,
): Rolling<Action, Check> =>
  rolling(
    'masters',
    'Masters',
    { order: 'by-rank', atMost: 1, canaries: 0, soak: 0, budget: { failures: 0 }, patience: patience.cluster },
    nodes.map(node =>
      lane(node, [
        othersAreWell(node, masters, patience.cluster),
        work.step(node),
        allServing(masters, patience.master),
        registrarRecovered(`${node} has recovered its registrar log`, [node], patience.master),
        nodeIsHealthy(node, 'master', work, patience.master),
        oneMesosLeader(masters, patience.master),
        // The agents have to re-register with each new leader.
        agentsRegistered(agents, patience.master),
      ]),
    ),
  )

export const agentsInTurn = (
  agents: readonly { readonly name: NodeName; readonly id: string }[],
  /** The state of the apps before the run changes anything. */
  apps: readonly AppBaseline[],
  work: Work,
  { atMost, canaries, soak, failures }: AgentLimits,
  patience: Waits,
): Rolling<Action, Check> => {
  const baseline = missingTasks(apps)
  return rolling(
    'agents',
    'Agents',
    { order: 'as-listed', atMost, canaries, soak, budget: { failures }, patience: patience.cluster },
    agents.map(({ name: node, id }) =>
      lane(node, [
        attributesKept(node, work.version(node), work.reinstalls, patience.cluster),
        // After the soak, this gate shows whether the canaries made any app worse.
        gate(
          'apps-no-worse',
          'Apps are as healthy as before',
          { ask: 'apps-no-worse', node, baseline },
          patience.agent,
        ),
        work.step(node),
        gate(
          'agent-registered',
          `${node} is back in Mesos with its old id`,
          { ask: 'agent-registered', node, id },
          patience.agent,
        ),
        nodeIsHealthy(node, 'agent', work, patience.agent),
      ]),
    ),
  )
}

/**
 * Checks a node's version and health. The upgrade script's exit code 0 proves nothing: its own checks have not worked
 * since DC/OS 1.12.
 */
export function nodeIsHealthy(
  node: NodeName,
  role: Role,
  { version, packages }: Pick<Work, 'version' | 'packages'>,
  patience: TimeLimit,
): Gate<Check> {
  const check = { node, role, version: version(node), ...(packages !== undefined && { packages }) }
  const title = `${node} runs ${check.version} and its checks pass`
  return gate('node-is-well', title, { ask: 'node-is-well', ...check }, patience)
}
