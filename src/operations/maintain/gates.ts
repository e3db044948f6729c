// The checks around the maintenance of a host.

import { formatShortList } from '../../base/text/format.ts'
import { formatNodeProblems } from '../../base/text/node-problems.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getClusterKindAdapter } from '../../cluster/context/kind.ts'
import { findUnsupportedDocker } from '../../cluster/dcos/host-compatibility.ts'
import { suggestUnitRestart } from '../../cluster/dcos/units.ts'
import { fetchBootFacts, fetchNextBoot, survivesRebootWanted } from '../../cluster/discovery/boot.ts'
import { fetchFrameworkTasks, mapReturningFrameworks } from '../../cluster/discovery/framework-tasks.ts'
import {
  discoverAgents,
  fetchAgentStatus,
  fetchAgents,
  findAgentOnMachine,
  type PlannedAgent,
} from '../../cluster/discovery/mesos-leader.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { checkEveryNode, formatNOfNNodes } from '../../cluster/gates/every-node.ts'
import { listVersionChanges } from '../../cluster/host/boot-facts.ts'
import type { NextBoot } from '../../cluster/host/next-boot.ts'
import type { Action } from '../../plan/actions.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { Check } from '../../plan/checks.ts'
import { isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import type { MissingTask } from '../../plan/facts/task-ledger.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { CheckVerdict, Lane, NodeName } from '../../plan/types.ts'
import { plansCompleteCheck } from '../frameworks/plans-complete-gate.ts'
import { fetchWorkloads } from './fetch-workloads.ts'
import { findMachineDifferences } from './same-machine-gate.ts'
import { listObstacles, type Obstacle } from './workloads.ts'

export const survivesRebootCheck: GateCheck<'survives-reboot'> = async (check, ctx, _signal, _isRetry, run) => {
  const undropped = check.nodes.filter(node => !run?.dropped.has(node))
  const bootByNode = new Map<NodeName, NextBoot>()
  const remedy = (node: NodeName) => bootByNode.get(node)?.suggestion ?? suggest`see why:  dcosctl status`
  const texts = { wanted: survivesRebootWanted, passText: formatNOfNNodes(undropped, 'node'), remedy }
  const verdict = await checkEveryNode(undropped, texts, async node => {
    const boot = await fetchNextBoot(ctx, node)
    bootByNode.set(node, boot)
    return boot.problem && `would not be back, since ${boot.problem}`
  })
  const warnings = undropped.flatMap(node => {
    const warning = bootByNode.get(node)?.warning
    return warning ? { node, message: `on ${node}, ${warning}` } : []
  })
  return verdict.well && warnings.length > 0 ? { ...verdict, warning: formatNodeProblems(warnings) } : verdict
}

export const dockerSupportedCheck: GateCheck<'docker-supported'> = async (check, ctx) => {
  const { Docker: dockerVersion } = (await fetchBootFacts(ctx, check.node)).versions
  const wanted = 'the same Docker, or a supported one'
  const saw = `Docker ${dockerVersion ?? 'is not installed'}`
  const problem = dockerVersion === undefined ? 'Docker is gone' : findUnsupportedDocker(dockerVersion, check.version)
  if (dockerVersion === check.before.Docker || problem === undefined) return { well: true, saw, wanted }
  const suggestion = suggest`install the old Docker again and pin it on all nodes; or accept this one for all:  ${gateOverrideCommandTemplate}`
  return { well: false, saw: problem, wanted, remedy: suggestion, differences: [saw] }
}

export const hostChangesCheck: GateCheck<'host-changes'> = async ({ node, before }, ctx, _signal, _isRetry, run) => {
  const [{ versions, needsReboot }, differences = []] = await Promise.all([
    fetchBootFacts(ctx, node),
    findMachineDifferences(ctx, node, run?.run),
  ])
  const same = `the same ${getClusterKindAdapter(ctx).hostSoftware}`
  const texts = omitFalse(
    listVersionChanges(before, versions).join(', ') || same,
    differences.length > 0 &&
      formatShortList(
        differences.map(({ text }) => text),
        '; ',
      ),
    needsReboot === true && 'it still asks for a reboot',
  )
  return { well: true, saw: texts.join('; '), wanted: 'an answer' }
}

type TaskCheck = Extract<Check, { ask: 'can-lose-tasks' }>

/** Returns why the agent's maintenance can't be checked, or would differ from the plan. */
async function findAgentObstacle(
  ctx: ClusterContext,
  check: TaskCheck,
): Promise<{ readonly saw: string; readonly remedy: Suggestion } | undefined> {
  const { node, staysDrained, isActivated } = check
  const agent = findAgentOnMachine(ctx, (await fetchAgents(ctx)).agents, check)
  if (!agent) return undefined
  if (isAwaitingReregistration(agent))
    return {
      saw: `${node} has not registered with the new leader, so its tasks are unknown`,
      remedy: suggestUnitRestart(node, 'agent'),
    }
  const change =
    staysDrained && agent.standing === 'active'
      ? 'was activated since the plan, and would stay drained'
      : isActivated && isAgentDeactivated(agent) && 'was taken out of service since the plan, and would be activated'
  const remedy = suggest`the plan no longer fits ${node}; end this run, and plan again:  dcosctl run abandon --reason '…'`
  return change ? { saw: `${node} ${change}`, remedy } : undefined
}

/** It names all that is in the way, since an override covers only that. */
export async function checkCapacity(
  ctx: ClusterContext,
  check: TaskCheck,
  lacking: readonly MissingTask[],
  { signal, isRetry }: { readonly signal: AbortSignal; readonly isRetry: boolean | undefined },
): Promise<CheckVerdict> {
  const wanted = 'every app keeps its capacity'
  // Before the tasks are listed, since the agent may register in between.
  const ofAgent = isRetry ? undefined : await findAgentObstacle(ctx, check)
  const [workloads, { id }] = await Promise.all([fetchWorkloads(ctx), fetchAgentStatus(ctx, check)])
  const letTasksEnd = suggest`let jobs finish, and give apps healthy instances on other agents; or let these tasks end:  ${gateOverrideCommandTemplate}`
  const obstacles: Obstacle[] = [
    ...(ofAgent ? [{ name: ofAgent.saw, message: ofAgent.saw, suggestion: ofAgent.remedy }] : []),
    ...listObstacles(workloads, id, [], check, lacking).map(obstacle => ({ ...obstacle, suggestion: letTasksEnd })),
  ]
  for (const { schedulerAppId: app, countByAgentId } of workloads) {
    if (app === undefined || !countByAgentId.has(id)) continue
    const verdict = await plansCompleteCheck({ ask: 'plans-complete', app }, ctx, signal)
    if (!verdict.well) obstacles.push({ name: app, message: `in ${app}, ${verdict.saw}`, suggestion: verdict.remedy })
  }
  if (!obstacles[0])
    return { well: true, saw: check.accepted.length > 0 ? `${wanted}, or its outage is accepted` : wanted, wanted }
  const { suggestion: remedy } = obstacles[0]
  const saw = formatShortList(
    obstacles.map(({ message }) => message),
    '; ',
  )
  const differences = obstacles.flatMap(each => each.differences ?? `before ${check.node}: ${each.message}`)
  return { well: false, saw, wanted, differences, ...(remedy && { remedy }) }
}

export const appsSpreadCheck: GateCheck<'apps-spread'> = async ({ apps }, ctx) => {
  const [workloads, agents] = await Promise.all([fetchWorkloads(ctx), discoverAgents(ctx)])
  const gathered = workloads.flatMap(({ name, countByAgentId }) =>
    [...countByAgentId]
      .filter(([, count]) => count > 1 && countByAgentId.size === 1 && apps.includes(name))
      .map(
        ([agentId, count]) =>
          `all ${count} instances of ${name} run on ${agents.find(({ id }) => id === agentId)?.name}`,
      ),
  )
  const saw = formatShortList(gathered, '; ') || 'each on several agents'
  return {
    well: true,
    saw,
    wanted: 'an answer',
    ...(gathered.length > 0 && { warning: `${saw}. Marathon spreads an app when you restart it` }),
  }
}

type DcosLane = Lane<Action, Check>

const listLaneChecks = ({ parts }: DcosLane): readonly Check[] =>
  parts.flatMap(lanePart => (lanePart.kind === 'gate' ? lanePart.check : []))
const findTaskCheck = (lane: DcosLane) => listLaneChecks(lane).find(candidate => candidate.ask === 'can-lose-tasks')
const listServices = (lane: DcosLane): readonly string[] =>
  listLaneChecks(lane).flatMap(check =>
    check.ask === 'plans-complete' ? check.app : check.ask === 'can-lose-tasks' ? (check.mustReturn ?? []) : [],
  )

/**
 * Returns a function that says why an agent must wait for the other busy ones. What would keep it waiting without
 * them is left to its gate, which can be overridden.
 */
export async function createConflictFinder(
  ctx: ClusterContext,
  lanes: readonly DcosLane[],
  busyNodes: readonly NodeName[],
  listLacking: () => Promise<readonly MissingTask[]>,
): Promise<(node: NodeName) => string | undefined> {
  const busyLanes = lanes.filter(({ node }) => busyNodes.includes(node))
  if (!busyLanes.some(findTaskCheck)) return () => undefined
  const [workloads, { agents }, tasks, lacking] = await Promise.all([
    fetchWorkloads(ctx),
    fetchAgents(ctx),
    fetchFrameworkTasks(ctx),
    listLacking(),
  ])
  const returningByAgentId = mapReturningFrameworks(ctx, tasks)
  const listReturning = (agentId: string): readonly string[] => returningByAgentId.get(agentId) ?? []
  const getId = (planned: PlannedAgent): string => findAgentOnMachine(ctx, agents, planned)?.id ?? planned.id
  const laneByNode = new Map(lanes.map(lane => [lane.node, lane]))
  return node => {
    const lane = laneByNode.get(node)
    const canLoseTasksCheck = lane && findTaskCheck(lane)
    const otherBusyLanes = busyLanes.filter(busyLane => busyLane !== lane)
    if (!canLoseTasksCheck || otherBusyLanes.length === 0) return undefined
    const busyAgentIds = otherBusyLanes.flatMap(otherLane => findTaskCheck(otherLane) ?? []).map(getId)
    // Mesos no longer lists the tasks of a drained agent, and their scheduler may not have noticed yet.
    // The plan, in turn, lacks the tasks that have started since.
    const busyServiceIds = new Set([...otherBusyLanes.flatMap(listServices), ...busyAgentIds.flatMap(listReturning)])
    const sharedServiceId = [...listServices(lane), ...listReturning(getId(canLoseTasksCheck))].find(serviceId =>
      busyServiceIds.has(serviceId),
    )
    return sharedServiceId
      ? `${sharedServiceId} has to recover first`
      : listObstacles(workloads, getId(canLoseTasksCheck), busyAgentIds, canLoseTasksCheck, lacking)[0]?.message
  }
}
