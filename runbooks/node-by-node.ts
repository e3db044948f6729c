// Stages that work on one master at a time and on a few agents at a time, and check the cluster in between.

import type { Action, NodeRole } from '../src/plan/actions.ts'
import { gate, lane, rolling } from '../src/plan/builders.ts'
import type { AppTaskCountBaseline, Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { listAppsMissingTasks } from '../src/plan/facts/missing-tasks.ts'
import type { TaskFacts } from '../src/plan/facts/tasks.ts'
import type { Gate, GateTiming, NodeName, RollingPart, Step } from '../src/plan/types.ts'
import { oneNodeAtATime } from './common.ts'
import {
  agentCanStartGate,
  agentsRegisteredGate,
  exhibitorAllServingGate,
  marathonConnectedGate,
  mastersCanLeadGate,
  mastersCanStartGate,
  mesosHealthyGates,
  noDeploymentsGate,
  oneMesosLeaderGate,
  otherMastersHealthyGate,
  registrarRecoveredGate,
  zookeeperQuorumGate,
} from './gates.ts'
import { tasksKeptGate, tasksSurviveGate, toUpgradeTarget } from './tasks.ts'

export interface GateTimeouts {
  readonly cluster: GateTiming
  readonly master: GateTiming
  readonly agent: GateTiming
}

/** Limits for a rollout over agents: how many at once, canaries, soak time and allowed failures. */
export interface AgentRolloutLimits {
  readonly atMost: number
  readonly canaries: number
  readonly soak: number
  readonly failures: number
}

/** The step that takes a node down and starts it again, and the version expected afterwards. */
export interface PerNodeRolloutOperation {
  step(node: NodeName): Step<Action>
  version(node: NodeName): string
  /** True if the step replaces /opt/mesosphere. */
  readonly isReinstall: boolean
  /** The digest of the DC/OS package ids that the node must have after a configuration change. */
  readonly packages?: string | undefined
}

/** Returns the plan's lock mode. Stopping a single master also stops ZooKeeper, which holds the lock. */
export const chooseLockModeByMasterCount = (masters: readonly unknown[]): DcosPlan['lock'] =>
  masters.length === 1 ? 'changing-without-zookeeper' : 'changing'

export const clusterHealthyGates = (
  masters: readonly NodeName[],
  wantedAgents: readonly NodeName[] | 'all-known',
  timing: GateTiming,
): readonly Gate<Check>[] => [
  exhibitorAllServingGate(masters, timing),
  zookeeperQuorumGate(masters, timing),
  ...mesosHealthyGates(masters, wantedAgents, timing),
  noDeploymentsGate(timing),
]

/** Runs `nodeOperation` on the masters in `targetMasters`, one at a time. `activeAgents` are the agents that were active before. */
export const buildMasterRollout = (
  allMasters: readonly NodeName[],
  targetMasters: readonly NodeName[],
  activeAgents: readonly NodeName[] | 'all-known',
  nodeOperation: PerNodeRolloutOperation,
  timeouts: GateTimeouts,
): RollingPart<Action, Check> =>
  rolling(
    'masters',
    'Masters',
    oneNodeAtATime('by-rank', timeouts.cluster),
    targetMasters.map(node => lane(node, buildMasterParts(node, allMasters, activeAgents, nodeOperation, timeouts))),
  )

/** The step that takes a master down, with the gates before and after it. */
export const buildMasterParts = (
  node: NodeName,
  allMasters: readonly NodeName[],
  activeAgents: readonly NodeName[] | 'all-known',
  nodeOperation: PerNodeRolloutOperation,
  timeouts: GateTimeouts,
): readonly (Step<Action> | Gate<Check>)[] => [
  otherMastersHealthyGate(node, allMasters, timeouts.cluster),
  mastersCanLeadGate(allMasters, timeouts.cluster, node),
  mastersCanStartGate(`${node} can start again`, [node], nodeOperation.isReinstall, timeouts.cluster),
  nodeOperation.step(node),
  exhibitorAllServingGate(allMasters, timeouts.master),
  registrarRecoveredGate(`${node} has recovered its registrar log`, [node], timeouts.master),
  nodeHealthyGate(node, 'master', nodeOperation, timeouts.master),
  oneMesosLeaderGate(allMasters, timeouts.master),
  marathonConnectedGate(`Marathon answers on ${node}, and can launch tasks`, [node], timeouts.master),
  // Wait for the agents, which have to re-register with each new Mesos leader.
  agentsRegisteredGate(activeAgents, timeouts.master),
]

export const buildAgentRollout = (
  agents: readonly { readonly name: NodeName; readonly id: string }[],
  /** The state of the apps before the run changes anything. */
  appBaselines: readonly AppTaskCountBaseline[],
  taskFacts: TaskFacts,
  nodeOperation: PerNodeRolloutOperation,
  { atMost, canaries, soak, failures }: AgentRolloutLimits,
  timeouts: GateTimeouts,
): RollingPart<Action, Check> => {
  const appsMissingTasks = listAppsMissingTasks(appBaselines)
  return rolling(
    'agents',
    'Agents',
    { order: 'as-listed', atMost, canaries, soak, budget: { failures }, patience: timeouts.cluster },
    agents.map(({ name: node, id }) =>
      lane(node, [
        agentCanStartGate(node, nodeOperation.version(node), nodeOperation.isReinstall, timeouts.cluster),
        // After the soak time, this gate shows whether the canary agents made any app less healthy.
        gate(
          'apps-no-worse',
          'Apps are as healthy as before',
          { ask: 'apps-no-worse', node, baseline: appsMissingTasks },
          timeouts.agent,
        ),
        tasksSurviveGate(
          node,
          taskFacts,
          nodeOperation.isReinstall ? toUpgradeTarget(nodeOperation.version(node), nodeOperation.packages) : undefined,
          timeouts.agent,
        ),
        nodeOperation.step(node),
        gate(
          'agent-registered',
          `${node} is back in Mesos with its old id`,
          { ask: 'agent-registered', node, id },
          timeouts.agent,
        ),
        nodeHealthyGate(node, 'agent', nodeOperation, timeouts.agent),
        tasksKeptGate(`${node} has kept the tasks of the plan`, [{ name: node, id }], taskFacts, timeouts.cluster),
      ]),
    ),
  )
}

/**
 * Checks a node's version and health. The upgrade script's exit code 0 proves nothing: its own checks have not worked
 * since DC/OS 1.12.
 */
export function nodeHealthyGate(
  node: NodeName,
  role: NodeRole,
  { version, packages }: Pick<PerNodeRolloutOperation, 'version' | 'packages'>,
  timing: GateTiming,
): Gate<Check> {
  const checkFields = { node, role, version: version(node), ...(packages !== undefined && { packages }) }
  const title = `${node} runs ${checkFields.version} and its checks pass`
  return gate('node-is-well', title, { ask: 'node-is-well', ...checkFields }, timing)
}
