// Checks that nothing runs worse than when the plan was made, at the end of a run and between two agents.

import { errorMessage } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchMesosTasks } from '../../clients/mesos/tasks.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { mergeFailures } from '../../cluster/gates/every-node.ts'
import { nameNewId } from '../../cluster/gates/mesos/agent-registered.ts'
import { nameAbsentAgent } from '../../cluster/gates/mesos/agents-registered.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import { findCrowdedAgent } from '../../plan/facts/services.ts'
import { getServiceKey, isPinned } from '../../plan/facts/task-ledger.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { CheckVerdict, NodeName } from '../../plan/types.ts'
import { sanitizeServiceName } from '../../plan/values.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { type LedgerView, readLedger } from './ledger.ts'
import { judgeMissingTasks } from './task-gates.ts'

type AsBefore = Extract<Check, { type: 'as-before' }>

/** An agent that the plan has, and that has not left the run. */
interface ComparedAgent {
  readonly node: NodeName
  readonly plannedId: string
  /** Undefined if the agent is not connected to Mesos. An agent that was drained in the meantime still has its id. */
  readonly currentId: string | undefined
}

/** A way in which the cluster is worse than when the plan was made. */
interface Worsening {
  readonly text: string
  /** The name by which an override accepts it. Without one, the text is the name. */
  readonly name?: string
  readonly isNewId?: true
}

const expected = 'the same agents, apps as healthy as before, the same Marathon framework'

export const asBeforeCheck: GateCheck<'as-before'> = async (check, ctx, { run }) => {
  const { baseline } = check
  const [{ agents }, { info }, view] = await Promise.all([
    fetchAgents(ctx),
    findMarathonLeader(ctx),
    readLedgerOfApps(ctx, run, check),
  ])

  const connectedAgents = agents.filter(({ state }) => state !== 'not active')
  const currentIdByNode = new Map(connectedAgents.map(connected => [getAgentName(ctx, connected), connected.id]))
  const comparedAgents = baseline.agents
    .filter(({ node }) => !run.dropped.has(node))
    .map(({ node, id }) => ({ node, plannedId: id, currentId: currentIdByNode.get(node) }))

  const worse = comparedAgents.map(agent => judgeAgent(agent, check, run)).filter(found => found !== undefined)
  if (baseline.frameworkId !== info.frameworkId)
    worse.push({ text: `Marathon's framework id is ${info.frameworkId ?? 'none'}` })
  const appsVerdict = judgeMissingTasks(view, expected)

  if (worse.length > 0) return failAsWorse(worse, appsVerdict)
  if (!appsVerdict.passed) return appsVerdict
  return await passWithWarnings(ctx, run, check, view, comparedAgents)
}

/** Reads the ledger, and picks the missing tasks of apps that this gate waits for. */
function readLedgerOfApps(ctx: ClusterContext, run: GateRunInfo, { baseline }: AsBefore): Promise<LedgerView> {
  const plannedNodes = new Set(baseline.agents.map(({ node }) => node))
  const plannedApps = new Set(baseline.apps.map(({ id }) => id))

  return readLedger(ctx, run, {
    concerns(task, { isExcused, drainedNodes }) {
      if (!task.isApp) return false
      if (!plannedApps.has(task.service) && !plannedNodes.has(task.node)) return false
      if (!isPinned(task) || !isExcused(task.node)) return true

      // The agents of the baseline are what this gate judges, so their excuse holds only if they are drained or dropped.
      return plannedNodes.has(task.node) && !drainedNodes.has(task.node) && !run.dropped.has(task.node)
    },
  })
}

/** An agent must be connected under its old id, unless the plan expects new ids or the operator has accepted this one. */
function judgeAgent(
  { node, plannedId, currentId }: ComparedAgent,
  { idsMayChange }: AsBefore,
  run: GateRunInfo,
): Worsening | undefined {
  if (currentId === undefined) return { text: `agent ${node} is gone`, name: nameAbsentAgent(node) }
  if (currentId === plannedId || idsMayChange) return undefined

  const name = nameNewId(node, currentId)
  if (run.accepted?.has(name)) return undefined
  return { text: `agent ${node} has a new id`, name, isNewId: true }
}

/** An override is suggested only if new ids are all that is wrong, since no waiting mends those. */
function failAsWorse(worse: readonly Worsening[], appsVerdict: CheckVerdict): CheckVerdict {
  const texts = worse.map(({ text }) => text)
  const hasOnlyNewIds = appsVerdict.passed && worse.every(({ isNewId }) => isNewId)
  const suggestion = hasOnlyNewIds
    ? suggest`an old id does not return, and a new machine lacks the work of this run. Accept the new id:  ${gateOverrideCommandTemplate}`
    : suggest`see the whole cluster:  dcosctl status`

  const differences = worse.map(({ text, name }) => name ?? text)
  const verdict = { ...failVerdict(formatShortList(texts, '; '), expected, suggestion), differences }
  return mergeFailures([verdict, appsVerdict], expected) ?? verdict
}

async function passWithWarnings(
  ctx: ClusterContext,
  run: GateRunInfo,
  check: AsBefore,
  view: LedgerView,
  agents: readonly ComparedAgent[],
): Promise<CheckVerdict> {
  const schedulerWarning = await warnOfAbsentSchedulers(ctx).catch(
    error => `can't tell whether all schedulers are connected: ${errorMessage(error)}`,
  )
  const unseenIds = listUnseenIds(agents, check, run)
  const warnings = [schedulerWarning, warnOfGatheredApps(view, check.spreadApps ?? []), warnOfUnseenIds(unseenIds)]

  const observed = `agents: ${agents.length}, apps: ${check.baseline.apps.length}`
  const verdict = passVerdict(observed, expected, warnings.filter(warning => warning !== undefined).join('; '))
  const [newId] = unseenIds
  return newId ? { ...verdict, newId } : verdict
}

/**
 * Returns the agents whose id is not the last that this run has seen, if the run reboots or patches hosts. Another machine
 * at a patched agent's address lacks the patch, also if its id was accepted.
 */
function listUnseenIds(agents: readonly ComparedAgent[], { idsMayChange }: AsBefore, run: GateRunInfo) {
  const namesNewIds = idsMayChange || (run.plan && getRunbookTraits(run.plan).patchesHosts)
  if (!namesNewIds) return []

  const unseenIds: { node: NodeName; id: string }[] = []
  for (const { node, plannedId, currentId = plannedId } of agents) {
    const lastSeenId = run.newIds?.get(node) ?? plannedId
    if (currentId !== lastSeenId) unseenIds.push({ node, id: currentId })
  }
  return unseenIds
}

function warnOfUnseenIds(unseenIds: readonly { readonly node: NodeName }[]): string | undefined {
  if (unseenIds.length === 0) return undefined
  return `new ids that no turn has seen, so these may be other machines: ${formatShortList(unseenIds.map(({ node }) => node))}`
}

/** An app may have gathered on one agent, since Marathon fills the first offer that it gets, and moves nothing back. */
function warnOfGatheredApps({ snapshot }: LedgerView, spreadApps: readonly string[]): string | undefined {
  const gathered: string[] = []
  for (const service of spreadApps) {
    const { instances = [] } = snapshot.services.get(getServiceKey({ service, isApp: true })) ?? {}
    const crowd = findCrowdedAgent(instances)
    if (!crowd) continue
    const share = crowd.count === instances.length ? 'all' : `${crowd.count} of the`
    gathered.push(`${share} ${instances.length} instances of ${service} run on ${crowd.node}`)
  }
  if (gathered.length === 0) return undefined

  const advice = 'The constraint hostname:UNIQUE or hostname:MAX_PER:N keeps an app spread'
  return `${formatShortList(gathered, '; ')}. ${advice}`
}

/** Some schedulers never find a new leader. Their tasks run on, but nobody replaces one that ends. */
async function warnOfAbsentSchedulers(ctx: ClusterContext): Promise<string | undefined> {
  const tasks = await fetchMesosTasks(await getMesosLeaderClient(ctx))
  const orphans = tasks.filter(({ framework, hasEnded }) => !hasEnded && !framework.connected)
  const names = new Set(orphans.map(({ framework }) => sanitizeServiceName(framework.name)))
  if (names.size === 0) return undefined
  return `the scheduler of ${formatShortList([...names])} is not connected to Mesos. Restart it, if it does not find the leading master by itself`
}
