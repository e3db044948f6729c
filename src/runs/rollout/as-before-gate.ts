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
import { omitFalse } from '../../plan/builders.ts'
import { findCrowdedAgent } from '../../plan/facts/services.ts'
import { getServiceKey, isPinned } from '../../plan/facts/task-ledger.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { sanitizeServiceName } from '../../plan/values.ts'
import { type LedgerView, readLedger } from './ledger.ts'
import { judgeMissingTasks } from './task-gates.ts'

export const asBeforeCheck: GateCheck<'as-before'> = async (
  { baseline, spreadApps = [], idsMayChange },
  ctx,
  { run },
) => {
  const expected = 'the same agents, apps as healthy as before, the same Marathon framework'
  const [ownNodes, ownApps] = [
    new Set(baseline.agents.map(({ node }) => node)),
    new Set(baseline.apps.map(({ id }) => id)),
  ]
  const [{ agents }, { info }, view] = await Promise.all([
    fetchAgents(ctx),
    findMarathonLeader(ctx),
    readLedger(ctx, run, {
      concerns(task, { isExcused, drainedNodes }) {
        const isOwnTurn = ownNodes.has(task.node) && !drainedNodes.has(task.node) && !run.dropped.has(task.node)
        const isAwaited = !isPinned(task) || isOwnTurn || !isExcused(task.node)
        return task.isApp === true && (ownApps.has(task.service) || ownNodes.has(task.node)) && isAwaited
      },
    }),
  ])
  const worse: { readonly text: string; readonly name?: string; readonly isNewId?: true }[] = []
  // An agent that was drained in the meantime does not count as lost.
  const connectedAgents = agents.filter(({ state }) => state !== 'not active')
  const currentAgentIdByNode = new Map(connectedAgents.map(connected => [getAgentName(ctx, connected), connected.id]))
  const baselineAgents = baseline.agents.filter(({ node }) => !run.dropped.has(node))
  for (const { node, id: baselineId } of baselineAgents) {
    const id = currentAgentIdByNode.get(node)
    if (id === undefined) worse.push({ text: `agent ${node} is gone`, name: nameAbsentAgent(node) })
    else if (id !== baselineId && !idsMayChange && !run.accepted?.has(nameNewId(node, id)))
      worse.push({ text: `agent ${node} has a new id`, name: nameNewId(node, id), isNewId: true })
  }
  if (baseline.frameworkId !== info.frameworkId)
    worse.push({ text: `Marathon's framework id is ${info.frameworkId ?? 'none'}` })
  const appsVerdict = judgeMissingTasks(view, expected)
  if (worse.length === 0 && appsVerdict.passed) {
    const warning = await warnOfAbsentSchedulers(ctx).catch(
      error => `can't tell whether all schedulers are connected: ${errorMessage(error)}`,
    )
    const observed = `agents: ${baselineAgents.length}, apps: ${baseline.apps.length}`
    // Another machine at a patched agent's address lacks the patch, also if its id was accepted.
    const namesNewIds = idsMayChange || (run.plan && getRunbookTraits(run.plan).patchesHosts)
    const unseenIds = (namesNewIds ? baselineAgents : []).flatMap(({ node, id: plannedId }) => {
      const id = currentAgentIdByNode.get(node) ?? plannedId
      return id === (run.newIds?.get(node) ?? plannedId) ? [] : { node, id }
    })
    const warnings = omitFalse(
      warning ?? false,
      warnOfGatheredApps(view, spreadApps),
      unseenIds.length > 0 &&
        `new ids that no turn has seen, so these may be other machines: ${formatShortList(unseenIds.map(({ node }) => node))}`,
    ).join('; ')
    const [newId] = unseenIds
    return { passed: true, observed, expected, ...(warnings && { warning: warnings }), ...(newId && { newId }) }
  }
  if (worse.length === 0) return appsVerdict
  const observed = formatShortList(
    worse.map(({ text }) => text),
    '; ',
  )
  const suggestion =
    appsVerdict.passed && worse.every(({ isNewId }) => isNewId)
      ? suggest`an old id does not return, and a new machine lacks the work of this run. Accept the new id:  ${gateOverrideCommandTemplate}`
      : suggest`see the whole cluster:  dcosctl status`
  const verdict = {
    passed: false,
    observed,
    expected,
    suggestion,
    differences: worse.map(({ text, name }) => name ?? text),
  }
  return mergeFailures([verdict, appsVerdict], expected) ?? verdict
}

/** Marathon fills the first offer that it gets, and moves nothing back. */
function warnOfGatheredApps({ snapshot }: LedgerView, spreadApps: readonly string[]): string | false {
  const gathered = spreadApps.flatMap(service => {
    const { instances = [] } = snapshot.services.get(getServiceKey({ service, isApp: true })) ?? {}
    const crowd = findCrowdedAgent(instances)
    if (!crowd) return []
    const share = crowd.count === instances.length ? 'all' : `${crowd.count} of the`
    return `${share} ${instances.length} instances of ${service} run on ${crowd.node}`
  })
  const advice = 'The constraint hostname:UNIQUE or hostname:MAX_PER:N keeps an app spread'
  return gathered.length > 0 && `${formatShortList(gathered, '; ')}. ${advice}`
}

/** Some schedulers never find a new leader. Their tasks run on, but nobody replaces one that ends. */
async function warnOfAbsentSchedulers(ctx: ClusterContext): Promise<string | undefined> {
  const tasks = await fetchMesosTasks(await getMesosLeaderClient(ctx))
  const names = new Set(
    tasks.flatMap(({ framework, hasEnded }) =>
      hasEnded || framework.connected ? [] : sanitizeServiceName(framework.name),
    ),
  )
  if (names.size === 0) return undefined
  return `the scheduler of ${formatShortList([...names])} is not connected to Mesos. Restart it, if it does not find the leading master by itself`
}
