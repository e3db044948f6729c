// Suggests what to do about agents that are missing, on hold, or new since the run was planned.

import { DcosctlError } from '../../base/errors.ts'
import { redactUrl } from '../../base/redact-url.ts'
import { formatShortList } from '../../base/text/format.ts'
import { type ShellCommand, type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { suggestUnitRestart } from '../../cluster/dcos/units.ts'
import type { RunStopReason } from '../../engine/events.ts'
import { findGate } from '../../engine/plan-parts.ts'
import type { RunState } from '../../engine/state.ts'
import { listFailedAgentsOfRecovery, nameBackupOfRecovery } from '../../operations/recover/outcome.ts'
import { listRollingParts } from '../../plan/estimate.ts'
import { formatAcceptFlags } from '../../plan/format-accepted.ts'
import type { NodeName } from '../../plan/types.ts'
import { listNodesOutOfService } from '../rollout/outcome.ts'
import { collectRunWarnings } from './upgrade-backups.ts'

const maxNamed = 2

const forgetCommand = (agentId: string): ShellCommand =>
  shell`dcosctl agent forget ${agentId} --accept agent-may-return --reason '…'`

const laneOf = ({ rollings }: RunState, node: NodeName) =>
  [...rollings.values()].flatMap(({ lanes }) => lanes.get(node) ?? [])[0]

/**
 * Returns suggestions for agents that are missing or on hold. `explainsPause` is true if the run waits only for these
 * agents, so that general hints would not help.
 */
export function buildMissingAgentHints(
  stop: RunStopReason,
  runState: RunState,
): { readonly next: readonly Suggestion[]; readonly explainsPause: boolean } {
  const absentAgents = (stop.absent ?? []).filter(({ node, id }) => runState.dropped.get(node) !== id)
  const canBeHeld = (node: NodeName) =>
    !runState.held.has(node) && ['waiting', 'stopped'].includes(laneOf(runState, node)?.is ?? '')
  const forgetOrHoldHints = absentAgents
    .slice(0, maxNamed)
    .flatMap(({ node, id, isUnknown }) => [
      isUnknown
        ? suggest`if ${node} is gone for good, end this run, and start one without it:  dcosctl run abandon --reason '…'`
        : suggest`if ${node} is gone for good, ${laneOf(runState, node) ? 'it leaves the run' : 'remove its id'}:  ${forgetCommand(id)}`,
      ...(canBeHeld(node) ? [suggest`or leave ${node} for later:  dcosctl run hold ${node} --reason '…'`] : []),
    ])
  const rollingPart = listRollingParts(runState.plan).find(({ id }) => id === stop.part)
  const held = [...runState.held.keys()].filter(heldNode => rollingPart?.lanes.some(lane => lane.node === heldNode))
  const releaseHints = held.slice(0, maxNamed).map(node => suggest`when ${node} is ready:  dcosctl run release ${node}`)

  const failedAgents = listFailedAgentsOfRecovery(runState)
  if (failedAgents.length > 0) {
    const names = formatShortList(failedAgents)
    // `agent forget` needs Mesos, and a hold would keep the masters stopped.
    const abandonStep = suggest`if ${names} ${failedAgents.length === 1 ? 'is' : 'are'} gone, give up the tasks there. Abandon this run, and start another:  dcosctl recover ${nameBackupOfRecovery(runState)} ${formatAcceptFlags(runState.plan.accepted)}`
    return stop.why === 'step'
      ? {
          next: [abandonStep, `otherwise repair ${names}`, ...(stop.suggestion ? [stop.suggestion] : [])],
          explainsPause: true,
        }
      : { next: [abandonStep, ...releaseHints], explainsPause: releaseHints.length > 0 }
  }

  const stoppedLaneAgent = absentAgents.find(({ node }) => {
    const laneState = laneOf(runState, node)
    return laneState?.is === 'stopped' && laneState.stop.part === stop.part
  })
  // Leave the advice to others for an interrupted installation, which has its own repair, and for gates that already
  // know why their agent is not back.
  const isAgentUnresponsive =
    stoppedLaneAgent &&
    !stop.canRepair &&
    (stop.why === 'step' || findGate(runState.plan, stop.part)?.check.type === 'attributes-kept')
  const waitsForAgents =
    rollingPart !== undefined && stop.suggestion === undefined && absentAgents.length + held.length > 0
  const explainsPause = Boolean(isAgentUnresponsive) || waitsForAgents
  const agentToRestart = stoppedLaneAgent ?? absentAgents[0]
  // A step that has failed knows more, such as that the node has not booted.
  const stepRemedy = stop.why === 'step' ? stop.suggestion : undefined
  const repairs =
    explainsPause && agentToRestart ? [stepRemedy ?? suggestUnitRestart(agentToRestart.node, 'agent')] : []
  return { next: [...repairs, ...forgetOrHoldHints, ...releaseHints], explainsPause }
}

/** Returns an error if nodes joined during the run. The run never touches them, because its plan did not show them. */
export function nodesJoinedDuringRunError(
  runState: RunState,
  deactivatedNodes?: readonly NodeName[],
): DcosctlError | undefined {
  const { run, plan, status: runStatus } = runState
  const behind = runStatus.is === 'finished' ? (runStatus.behind ?? []) : []
  if (behind.length === 0) return undefined
  const joinedNodeFindingTexts = [...Map.groupBy(behind, ({ observed }) => observed)].map(
    ([findingText, nodesWithFinding]) => `${formatShortList(nodesWithFinding.map(({ node }) => node))}: ${findingText}`,
  )
  const scriptUrl = plan.madeFrom?.command === 'upgrade' ? plan.madeFrom.scriptUrl : undefined
  const scriptUrlToShow = scriptUrl !== undefined && scriptUrl === redactUrl(scriptUrl) ? scriptUrl : 'URL'
  const [whoHas, pronoun] = behind.length === 1 ? ['an agent has', 'it'] : [`${behind.length} agents have`, 'them']
  const runWarnings = collectRunWarnings(runState)
  return new DcosctlError('CHECK_FAILED', {
    what: `Run ${run} has finished, but ${whoHas} joined meanwhile. ${formatShortList(joinedNodeFindingTexts, '; ')}.`,
    state: [
      `The nodes of the plan are done. The run did not touch ${pronoun}.`,
      ...listNodesOutOfService(runState, deactivatedNodes).map(outOfService => outOfService.message),
      ...runWarnings.text,
    ],
    next: [
      ...runWarnings.suggestions,
      ...behind
        .flatMap(({ node, lostId }) =>
          lostId === undefined ? [] : suggest`bring ${node} back; or if it is gone for good:  ${forgetCommand(lostId)}`,
        )
        .slice(0, maxNamed),
      suggest`upgrade ${pronoun}; all others are skipped:  dcosctl upgrade --script-url ${scriptUrlToShow} ${formatAcceptFlags(plan.accepted)}`,
    ],
  })
}
