// Reads from the plan and state of a recovery what other commands need to know.
import { z } from 'zod'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { RunState } from '../../engine/state.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import {
  flattenPart,
  listActions,
  listTopLevelParts,
  listTopLevelSteps,
  type NodeName,
  type PartId,
} from '../../plan/types.ts'

const sourcedActionSchema = z.object({ source: z.object({ backup: z.string() }) })

/** Returns the agents that a recovery has steps for. There is no Mesos to discover them from when it is resumed. */
export const listAgentsInRecovery = ({
  stages,
}: DcosPlan): readonly { readonly node: NodeName; readonly address: string }[] =>
  stages
    .flatMap(({ parts }) => parts)
    .flatMap(stagePart => (stagePart.kind === 'rolling' ? stagePart.lanes.flatMap(({ parts }) => parts) : []))
    .flatMap(lanePart => (lanePart.kind === 'step' ? [lanePart.action] : []))
    .filter(action => action.type === 'reset-cluster-id' || action.type === 'write-master-list')

/** Returns the agents whose step in a recovery has failed. Only masters have a lane in its first stage. */
export function listFailedAgentsOfRecovery({ plan, rollings }: RunState): readonly NodeName[] {
  if (!getRunbookTraits(plan).replacesMasters) return []
  return [...rollings.values()]
    .flatMap(({ lanes }) => [...lanes])
    .flatMap(([laneNode, { is }]) => (is === 'stopped' && !rollings.get('stop')?.lanes.has(laneNode) ? [laneNode] : []))
}

/** Returns the backup that a recovery reads, or a placeholder if all of its data is a survivor's. */
export const nameBackupOfRecovery = ({ plan }: RunState): string =>
  listActions(plan)
    .map(action => sourcedActionSchema.safeParse(action).data?.source.backup)
    .find(backup => backup !== undefined) ?? 'BACKUP'

const isLaneDone = ({ is }: { readonly is: string }): boolean => is === 'finished'

/** Returns undefined unless the run is a recovery that holds services. */
export function describeHeldServices({ plan, rollings: rollingStates }: RunState): string | undefined {
  if (!getRunbookTraits(plan).holdsServices) return undefined
  const listLanes = (rollingId: string) => [...(rollingStates.get(rollingId)?.lanes.values() ?? [])]
  const isRollingDone = (rollingId: string) => listLanes(rollingId).length > 0 && listLanes(rollingId).every(isLaneDone)
  const held = listTopLevelParts(plan as DcosPlan)
    .flatMap(part => (part.kind === 'rolling' && !isRollingDone(part.id) ? flattenPart(part) : []))
    .flatMap(part => (part.kind === 'step' && part.action.type === 'release-services' ? part.action.services : []))
  if (held.length === 0 || listLanes('stop').every(({ is }) => is === 'waiting')) return undefined
  if (held.every(service => service === 'adminRouter'))
    return 'Marathon runs your apps again. Admin Router stays stopped on the masters until the users are back.'
  const heldServicesText = isRollingDone('start')
    ? 'Marathon, Metronome and Admin Router'
    : 'ZooKeeper, Mesos, Marathon and the databases'
  return `${heldServicesText} stay stopped on the masters until a recovery has finished. Tasks keep running.`
}

/** Returns the way past users that a recovery can't load. Without one, it could never finish. */
export const suggestGoingOnWithoutUsers = ({ plan }: RunState, failedPart: PartId): readonly Suggestion[] =>
  getRunbookTraits(plan).holdsServices &&
  listTopLevelSteps(plan).some(({ id, action }) => id === failedPart && action.type === 'restore-iam')
    ? [
        suggest`or go on without the users; the first to log in then becomes administrator:  dcosctl run resolve ${failedPart} --as done --reason '…'`,
      ]
    : []
