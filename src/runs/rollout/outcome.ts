// Says what a rollout has changed on its hosts, and which nodes it has left out of service. Pure.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { RunState } from '../../engine/state.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { collapseNameRanges } from '../../plan/ranges.ts'
import type { Lane, NodeName, Step } from '../../plan/types.ts'

const listLanes = ({ plan, dropped }: RunState): readonly Lane[] =>
  listRollouts(plan).flatMap(({ lanes }) => lanes.filter(({ node }) => !dropped.has(node)))

const listLaneSteps = ({ parts }: Lane): readonly Step[] => parts.filter(part => part.kind === 'step')

export interface HostChange {
  readonly node: NodeName
  readonly rebooted: boolean
  readonly changes: string
}

export function listHostChanges(state: RunState): readonly HostChange[] {
  return listLanes(state).flatMap(lane => {
    const hostChangesGate = lane.parts.find(part => part.kind === 'gate' && part.check.ask === 'host-changes')
    const verdict = hostChangesGate && state.gates.get(hostChangesGate.id)?.verdict
    const rebooted = listLaneSteps(lane).some(({ id, action }) => action.do === 'reboot-node' && state.names.has(id))
    return verdict?.well ? { node: lane.node, rebooted, changes: verdict.saw } : []
  })
}

export const formatHostChanges = (hostChanges: readonly HostChange[]): readonly string[] =>
  [...Map.groupBy(hostChanges, ({ rebooted, changes }) => `${rebooted ? 'rebooted' : 'not rebooted'}, ${changes}`)].map(
    ([changeText, similarHosts]) =>
      `${formatShortList(collapseNameRanges(similarHosts.map(({ node }) => node).toSorted(compareNamesNaturally)))}: ${changeText}.`,
  )

/** Lists the agents that are still drained, and the nodes whose second hook has not run. */
export function listNodesOutOfService(state: RunState) {
  const hasStepBegun = (step: Step): boolean => state.steps.get(step.id)?.is !== 'not-started'
  const listNodes = (
    lanes: readonly Lane[],
    isTakeOutStep: (step: Step) => boolean,
    isPutBackStep: (step: Step) => boolean,
  ): readonly NodeName[] =>
    lanes
      .filter(lane => listLaneSteps(lane).some(step => isTakeOutStep(step) && hasStepBegun(step)))
      .filter(lane =>
        listLaneSteps(lane).some(step => isPutBackStep(step) && state.steps.get(step.id)?.is !== 'finished'),
      )
      .map(({ node }) => node)
  const drainedNodes = listNodes(
    listLanes(state),
    ({ action }) => action.do === 'drain-agent',
    ({ action }) => action.do === 'activate-agent',
  )
  // Also a node that is gone, since another machine may have its address and its place in a load balancer.
  const nodesAwaitingHook = listNodes(
    listRollouts(state.plan).flatMap(({ lanes }) => lanes),
    () => true,
    ({ action }) => 'hook' in action && action.hook === 'afterNode',
  )
  return [
    ...(drainedNodes.length > 0
      ? [
          {
            state: `Still drained: ${formatShortList(drainedNodes)}.`,
            suggestion: suggest`give them work again once they are well:  dcosctl node activate ${drainedNodes}`,
          },
        ]
      : []),
    ...(nodesAwaitingHook.length > 0
      ? [
          {
            state: `hooks.afterNode has not run for ${formatShortList(nodesAwaitingHook)}.`,
            suggestion: 'run that hook by hand',
          },
        ]
      : []),
  ]
}
