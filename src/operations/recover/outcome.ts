// Reads from the plan and state of a recovery what other commands need to know.
import type { RunState } from '../../engine/state.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { NodeName } from '../../plan/types.ts'

/** Returns the agents that a recovery has steps for. There is no Mesos to discover them from when it is resumed. */
export const listAgentsInRecovery = ({
  stages,
}: DcosPlan): readonly { readonly node: NodeName; readonly address: string }[] =>
  stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'rolling' ? part.lanes.flatMap(({ parts }) => parts) : []))
    .flatMap(part => (part.kind === 'step' ? [part.action] : []))
    .filter(action => action.do === 'reset-cluster-id' || action.do === 'write-master-list')

/** Returns the agents whose step in a recovery has failed. Only masters have a lane in its first stage. */
export function listFailedAgentsOfRecovery({ plan, rollings }: RunState): readonly NodeName[] {
  if (!getRunbookTraits(plan).replacesMasters) return []
  return [...rollings.values()]
    .flatMap(({ lanes }) => [...lanes])
    .flatMap(([node, { is }]) => (is === 'stopped' && !rollings.get('stop')?.lanes.has(node) ? [node] : []))
}

const isLaneDone = ({ is }: { readonly is: string }): boolean => is === 'finished'

/** Returns undefined unless the run is a recovery that holds services. */
export function describeHeldServices({ plan, rollings }: RunState): string | undefined {
  if (!getRunbookTraits(plan).holdsServices) return undefined
  const lanes = (id: string) => [...(rollings.get(id)?.lanes.values() ?? [])]
  const isDone = (id: string) => lanes(id).length > 0 && lanes(id).every(isLaneDone)
  if (isDone('open') || lanes('stop').every(({ is }) => is === 'waiting')) return undefined
  const services = isDone('start')
    ? 'Marathon, Metronome and Admin Router'
    : 'ZooKeeper, Mesos, Marathon and the databases'
  return `${services} stay stopped on the masters until a recovery has finished. Tasks keep running.`
}
