// Asks all that must stay true during a rollout of DC/OS: of masters, agents, tasks, apps, and the operator's hook.

import { errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { fetchAgents, getAgentName } from '../../cluster/discovery/mesos-leader.ts'
import { createSharedAnswers, maxSharedAgeMs } from '../../cluster/discovery/request-cache.ts'
import { allAgentsRegisteredCheck } from '../../cluster/gates/agents-registered.ts'
import { describeDeletedApp, fetchRecentApps } from '../../cluster/gates/as-before.ts'
import { checkAwaitedTasks } from '../../cluster/gates/awaited-tasks.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { checkNodesPassDcosChecks } from '../../cluster/gates/dcos-checks.ts'
import { mergeFailures } from '../../cluster/gates/every-node.ts'
import { checkHosts, wasHostJustReady } from '../../cluster/gates/hosts-ready.ts'
import { type ClusterCheck, clusterGateChecks } from '../../cluster/gates/index.ts'
import { findNodeOutage } from '../../cluster/gates/service-answers.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { listMasterConditions } from '../../plan/rollout-conditions.ts'
import { type CheckVerdict, listDifferences, type NodeName, type RolloutBaseline } from '../../plan/types.ts'
import { askCheckHook } from './hooks.ts'
import { getRolloutProgress, type RolloutProgress } from './progress.ts'

interface Question extends RolloutProgress {
  readonly ctx: ClusterContext
  readonly signal: AbortSignal
  readonly run: GateRunInfo
  /** The node that goes down next. */
  readonly node: NodeName | undefined
  /** Set if its step may be what makes it healthy. */
  readonly repairedNode: NodeName | undefined
  readonly isDown: boolean
  readonly maxAgeMs: number
}

type Condition = (question: Question) => Promise<CheckVerdict | readonly CheckVerdict[]>

const wanted = 'healthy masters, and no agent, task or app lost'

const installsDcos = (run: GateRunInfo | undefined): boolean => run?.plan?.madeFrom?.command === 'upgrade'

const answerOrUnknown = <T>(topic: string, answer: Promise<T>): Promise<T | CheckVerdict> =>
  answer.catch((error: unknown) => {
    const remedy = findErrorSuggestion(error)
    const saw = `can't check ${topic}: ${errorMessage(error).replace(/\.$/, '')}`
    return {
      well: false,
      unknown: true,
      saw,
      wanted,
      differences: [`no answer about ${topic}`],
      ...(remedy && { remedy }),
    }
  })

const shareMasterVerdicts = createSharedAnswers<readonly CheckVerdict[]>()

const askClusterCheck = <A extends ClusterCheck['ask']>(
  check: Extract<ClusterCheck, { ask: A }>,
  { ctx, signal }: Question,
): Promise<CheckVerdict> => clusterGateChecks[check.ask](check, ctx, signal)

export const rolloutConditions: Readonly<Record<string, Condition>> = {
  async 'the masters'(question) {
    const { ctx, repairedNode, maxAgeMs } = question
    const masters = listMasterNames(ctx)
    const except = masters.find(master => master === repairedNode)
    const gates = listMasterConditions(masters, { within: 0, every: 0, steady: 0 }, except)
    return shareMasterVerdicts(ctx, except ?? '', maxAgeMs, () =>
      Promise.all(gates.map(({ id, check }) => answerOrUnknown(id, askClusterCheck(check, question)))),
    )
  },

  /** A reboot or a full disk could take a second master down. */
  async "the masters' hosts"({ ctx, node = '', repairedNode, run }) {
    const masters = listMasterNames(ctx)
    return installsDcos(run) && masters.includes(node)
      ? checkHosts(
          ctx,
          masters.filter(master => master !== repairedNode),
        )
      : []
  },

  /** A repair ignores the agents that were broken before it. */
  async 'the agents'({ ctx, signal, run, node, repairsNodes, plannedAgents, excusedNodes }) {
    const { agents } = await fetchAgents(ctx)
    if (repairsNodes && !run.baseline?.agents) {
      const active = agents.flatMap(agent => (agent.standing === 'active' ? getAgentName(ctx, agent) : []))
      return { well: true, saw: '', wanted, baseline: { agents: active } }
    }
    const names = (run.baseline?.agents ?? plannedAgents).filter(name => name !== node && !excusedNodes.has(name))
    return allAgentsRegisteredCheck({ ask: 'agents-registered', wanted: names }, ctx, signal)
  },

  /** A drained agent may be switched off. */
  async 'the agents that are done'({ ctx, watchedAgents, maxAgeMs }) {
    if (watchedAgents.length === 0) return []
    const drained = (await fetchAgents(ctx)).agents.filter(isAgentDeactivated).map(agent => getAgentName(ctx, agent))
    return checkNodesPassDcosChecks(
      ctx,
      watchedAgents.filter(name => !drained.includes(name)),
      { maxAgeMs },
    )
  },

  /** A failed node excuses no task: the next one could take a second replica. */
  async 'the tasks'({ ctx, run, node, isDown, workingNodes, touchedNodes, maxAgeMs }) {
    return checkAwaitedTasks(ctx, run, {
      isExcused: other => other === node || workingNodes.has(other) || run.held.has(other) || run.dropped.has(other),
      isTouched: other => touchedNodes.has(other),
      records: other => (other === node ? !isDown : touchedNodes.size === 0),
      maxAgeMs,
    })
  },

  /** Until the first agent stops, a restore can still take the masters back. */
  async 'the apps'({ ctx, run, node = '', touchedNodes, plannedApps }) {
    const masters = listMasterNames(ctx)
    if ([...touchedNodes].some(name => !masters.includes(name))) return []
    if (touchedNodes.size === 0 && !masters.includes(node)) return []
    const apps = new Set((await fetchRecentApps(ctx)).map(({ id }) => id))
    if (touchedNodes.size === 0) return { well: true, saw: '', wanted, baseline: { apps: [...apps] } }
    const differences = (run.baseline?.apps ?? plannedApps).filter(id => !apps.has(id)).map(describeDeletedApp)
    const remedy = suggest`if nobody has deleted them, see "Go back after a failed upgrade" in runbooks/manual/emergencies/lost-masters.md; to go on without them:  ${gateOverrideCommandTemplate}`
    return differences.length === 0
      ? []
      : { well: false, saw: formatShortList(differences, '; '), wanted, remedy, differences }
  },

  async 'hooks.check'({ ctx, signal, run, node, isDown, nodesOut }) {
    return run.plan?.hooks?.check && !isDown ? askCheckHook(ctx, signal, { run: run.run, node, nodesOut }, run) : []
  },
}

/** After a failure, no lane is satisfied with an older answer. */
const getMemory = oncePerContext(() => ({ hasFailed: false }))

const noRun: GateRunInfo = { dropped: new Set(), held: new Set() }

export const stillHealthyCheck: GateCheck<'still-healthy'> = async (
  { node, isRepair },
  ctx,
  signal,
  isRetry,
  run = noRun,
) => {
  const mayRepair = isRetry === true || isRepair === true
  const outage = node === undefined ? 'none' : await findNodeOutage(ctx, node, mayRepair)
  if (isRetry && outage === 'whole') return { well: true, saw: `${node} is down, and has to come back first`, wanted }
  const memory = getMemory(ctx)
  const isAgentsTurn = node !== undefined && !listMasterNames(ctx).includes(node)
  const question: Question = {
    ...getRolloutProgress(run),
    ctx,
    signal,
    run,
    node,
    repairedNode: mayRepair ? node : undefined,
    isDown: outage !== 'none',
    maxAgeMs: isAgentsTurn ? (memory.hasFailed ? 1000 : maxSharedAgeMs) : 0,
  }
  const answers = await Promise.all(
    Object.entries(rolloutConditions).map(([topic, ask]) => answerOrUnknown(topic, ask(question))),
  )
  const isAccepted = (verdict: CheckVerdict): boolean => listDifferences(verdict).every(name => run.accepted?.has(name))
  const verdicts = answers.flat().filter(verdict => verdict.well || !isAccepted(verdict))
  const failure = mergeFailures(verdicts, wanted)
  memory.hasFailed = failure !== undefined
  if (failure) return failure
  const warning = [...new Set(verdicts.flatMap(verdict => verdict.warning ?? []))].join('; ')
  const differences = verdicts.flatMap(listDifferences)
  const { tasks = [], ...lists }: RolloutBaseline = Object.assign({}, ...verdicts.map(({ baseline }) => baseline))
  const baseline = { ...lists, ...(tasks.length > 0 && { tasks }) }
  return {
    well: true,
    saw: verdicts.length < answers.flat().length ? 'but for what you have accepted' : 'nothing is lost',
    wanted,
    ...(warning && { warning }),
    ...(differences.length > 0 && { differences }),
    ...(Object.keys(baseline).length > 0 && { baseline }),
  }
}

/** What was broken before is not the new release's fault, and is found before the agent stops. */
export const healthyBeforeTurnCheck: GateCheck<'healthy-before-turn'> = async (
  { node },
  ctx,
  _signal,
  isRetry,
  run,
) => {
  const wanted = "a healthy host, and DC/OS' own checks passing"
  if (isRetry) return { well: true, saw: 'its step has begun, and may repair it', wanted }
  const verdicts = await Promise.all([
    checkNodesPassDcosChecks(ctx, [node]),
    ...(installsDcos(run) && !wasHostJustReady(ctx, node) ? [checkHosts(ctx, [node])] : []),
  ])
  const failure = mergeFailures(verdicts, wanted)
  if (failure)
    return (await findNodeOutage(ctx, node, false)) === 'whole'
      ? { well: true, saw: 'it is down already', wanted, warning: `${node} was down before its turn` }
      : failure
  const warning = verdicts.flatMap(verdict => verdict.warning ?? []).join('; ')
  return { well: true, saw: 'its checks pass', wanted, ...(warning && { warning }) }
}

export const hookPassesCheck: GateCheck<'hook-passes'> = (_check, ctx, signal, _isRetry, run) =>
  askCheckHook(ctx, signal, { run: run?.run, node: undefined, nodesOut: [] }, run)
