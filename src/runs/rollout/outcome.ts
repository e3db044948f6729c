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

const listSteps = ({ parts }: Lane): readonly Step[] => parts.filter(part => part.kind === 'step')

export interface HostChange {
  readonly node: NodeName
  readonly rebooted: boolean
  readonly changes: string
}

export function listHostChanges(state: RunState): readonly HostChange[] {
  return listLanes(state).flatMap(lane => {
    const gate = lane.parts.find(part => part.kind === 'gate' && part.check.ask === 'host-changes')
    const verdict = gate && state.gates.get(gate.id)?.verdict
    const rebooted = listSteps(lane).some(({ id, action }) => action.do === 'reboot-node' && state.names.has(id))
    return verdict?.well ? { node: lane.node, rebooted, changes: verdict.saw } : []
  })
}

export const formatHostChanges = (hosts: readonly HostChange[]): readonly string[] =>
  [...Map.groupBy(hosts, ({ rebooted, changes }) => `${rebooted ? 'rebooted' : 'not rebooted'}, ${changes}`)].map(
    ([text, group]) =>
      `${formatShortList(collapseNameRanges(group.map(({ node }) => node).toSorted(compareNamesNaturally)))}: ${text}.`,
  )

/** Lists the agents that are still drained, and the nodes whose second hook has not run. */
export function listNodesOutOfService(state: RunState) {
  const hasBegun = (step: Step): boolean => state.steps.get(step.id)?.is !== 'not-started'
  const listNodes = (
    lanes: readonly Lane[],
    takesOut: (step: Step) => boolean,
    putsBack: (step: Step) => boolean,
  ): readonly NodeName[] =>
    lanes
      .filter(lane => listSteps(lane).some(step => takesOut(step) && hasBegun(step)))
      .filter(lane => listSteps(lane).some(step => putsBack(step) && state.steps.get(step.id)?.is !== 'finished'))
      .map(({ node }) => node)
  const drained = listNodes(
    listLanes(state),
    ({ action }) => action.do === 'drain-agent',
    ({ action }) => action.do === 'activate-agent',
  )
  // Also a node that is gone, since another machine may have its address and its place in a load balancer.
  const withoutHook = listNodes(
    listRollouts(state.plan).flatMap(({ lanes }) => lanes),
    () => true,
    ({ action }) => 'hook' in action && action.hook === 'afterNode',
  )
  return [
    ...(drained.length > 0
      ? [
          {
            state: `Still drained: ${formatShortList(drained)}.`,
            suggestion: suggest`give them work again once they are well:  dcosctl node activate ${drained}`,
          },
        ]
      : []),
    ...(withoutHook.length > 0
      ? [
          {
            state: `hooks.afterNode has not run for ${formatShortList(withoutHook)}.`,
            suggestion: 'run that hook by hand',
          },
        ]
      : []),
  ]
}
