// Says what a rollout has changed on its hosts, and which nodes it has left out of service. Pure.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { wasFoundInPlace } from '../../engine/needless-hooks.ts'
import type { RunState } from '../../engine/state.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { collapseNameRanges } from '../../plan/ranges.ts'
import { type Lane, listTopLevelSteps, type NodeName, type Step } from '../../plan/types.ts'

const listLanes = ({ plan, dropped }: RunState): readonly Lane[] =>
  listRollouts(plan).flatMap(({ lanes }) => lanes.filter(({ node }) => !dropped.has(node)))

const listLaneSteps = ({ parts }: Lane): readonly Step[] => parts.filter(part => part.kind === 'step')

export interface HostChange {
  readonly node: NodeName
  readonly rebooted: boolean
  readonly changes: string
}

export function listHostChanges(runState: RunState): readonly HostChange[] {
  return listLanes(runState).flatMap(lane => {
    const hostChangesGate = lane.parts.find(part => part.kind === 'gate' && part.check.ask === 'host-changes')
    const hostChangesVerdict = hostChangesGate && runState.gates.get(hostChangesGate.id)?.verdict
    const rebooted = listLaneSteps(lane).some(({ id, action }) => action.do === 'reboot-node' && runState.names.has(id))
    return hostChangesVerdict?.well ? { node: lane.node, rebooted, changes: hostChangesVerdict.saw } : []
  })
}

export const formatHostChanges = (hostChanges: readonly HostChange[]): readonly string[] =>
  [...Map.groupBy(hostChanges, ({ rebooted, changes }) => `${rebooted ? 'rebooted' : 'not rebooted'}, ${changes}`)].map(
    ([rebootAndChangesText, hostsWithSameChanges]) =>
      `${formatShortList(collapseNameRanges(hostsWithSameChanges.map(({ node }) => node).toSorted(compareNamesNaturally)))}: ${rebootAndChangesText}.`,
  )

/**
 * Lists the agents that are still drained, and the nodes whose second hook has not run.
 * @param deactivatedNodes as Mesos has them now. Undefined if it does not answer.
 */
export function listNodesOutOfService(runState: RunState, deactivatedNodes?: readonly NodeName[]) {
  const hasStepBegun = (step: Step): boolean => runState.steps.get(step.id)?.is !== 'not-started'
  const listNodesTakenOut = (
    lanes: readonly Lane[],
    isTakeOutStep: (step: Step) => boolean,
    isPutBackStep: (step: Step) => boolean,
  ): readonly NodeName[] =>
    lanes
      .filter(lane => listLaneSteps(lane).some(step => isTakeOutStep(step) && hasStepBegun(step)))
      .filter(lane =>
        listLaneSteps(lane).some(step => isPutBackStep(step) && runState.steps.get(step.id)?.is !== 'finished'),
      )
      .map(({ node }) => node)
  const allLanes = listRollouts(runState.plan).flatMap(({ lanes }) => lanes)
  const ownSteps = listTopLevelSteps(runState.plan)
  const laneOfReinstall = ownSteps.flatMap(({ action }) =>
    action.do === 'drain-agent' && 'node' in action ? { node: String(action.node), parts: ownSteps } : [],
  )
  const stillDrainedNodes = listNodesTakenOut(
    [...(deactivatedNodes ? allLanes : listLanes(runState)), ...laneOfReinstall],
    ({ action }) => action.do === 'drain-agent',
    ({ action }) => action.do === 'activate-agent',
  ).filter(node => deactivatedNodes?.includes(node) ?? true)
  // Also a node that is gone, since another machine may have its address and its place in a load balancer.
  const nodesAwaitingAfterHook = listNodesTakenOut(
    allLanes,
    step => !wasFoundInPlace(runState, step),
    ({ action }) => 'hook' in action && action.hook === 'afterNode',
  )
  return [
    ...(stillDrainedNodes.length > 0
      ? [
          {
            state: `${deactivatedNodes ? 'Still drained' : 'Mesos does not say whether these are still drained'}: ${formatShortList(stillDrainedNodes)}.`,
            suggestion: suggest`give them work again once they are well:  dcosctl node activate ${stillDrainedNodes}`,
          },
        ]
      : []),
    ...(nodesAwaitingAfterHook.length > 0
      ? [
          {
            state: `hooks.afterNode has not run for ${formatShortList(nodesAwaitingAfterHook)}.`,
            suggestion: 'run that hook by hand',
          },
        ]
      : []),
  ]
}
