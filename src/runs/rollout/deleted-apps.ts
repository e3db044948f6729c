// Says which apps and jobs have gone during a rollout, and how to restore those that nobody may have meant to delete.

import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { RunState } from '../../engine/state.ts'
import type { Presence } from '../../plan/memory.ts'
import { listSteps } from '../../plan/types.ts'

/** By app: the newest backup that has it. `isRead` is false for one that could not be opened, and so may lack it. */
export type BackupsOfApps = ReadonlyMap<string, { readonly backup: string; readonly isRead: boolean }>

/** Masters must not stay on two versions, and a restore can take them back until the first agent stops. */
export const pausesRollout = (state: Presence, isMastersTurn: boolean): boolean =>
  state === 'lost-with-most' || (state === 'lost-with-version' && !isMastersTurn)

export const listGoneJobs = ({ memory }: RunState): readonly string[] =>
  [...memory.jobs].flatMap(([id, state]) => (state === 'present' ? [] : id))

/** A run's first backup is named like the run. */
export function describeGoneJobs(state: RunState): readonly Suggestion[] {
  const { deleted = [], lost = [] } = Object.groupBy(listGoneJobs(state), id =>
    state.memory.jobs.get(id) === 'deleted' ? 'deleted' : 'lost',
  )
  const backup = listSteps(state.plan).some(({ action }) => action.type === 'take-backup') ? state.run : 'latest'
  return [
    ...(deleted.length > 0 ? [`Jobs deleted during the run: ${formatShortList(deleted)}.`] : []),
    ...(lost.length > 0
      ? [
          suggest`Jobs have vanished: ${formatShortList(lost)}. Restore them:  dcosctl restore ${backup} --only metronome`,
        ]
      : []),
  ]
}

export const listGoneApps = ({ memory }: RunState): readonly string[] =>
  [...memory.apps].flatMap(([id, state]) => (state === 'present' ? [] : id))

/** These have paused the run. */
export const listLostApps = ({ memory }: RunState): readonly string[] =>
  [...memory.apps].flatMap(([id, state]) => (state === 'present' || state === 'deleted' ? [] : id))

export function describeGoneApps(state: RunState, backups: BackupsOfApps = new Map()): readonly Suggestion[] {
  const lost = listLostApps(state)
  const deleted = listGoneApps(state).filter(id => !lost.includes(id))
  const notFound = lost.filter(id => !backups.has(id))
  return [
    ...(deleted.length > 0 ? [`Deleted during the run: ${formatShortList(deleted)}.`] : []),
    ...[...backups].map(
      ([id, { backup, isRead }]) =>
        suggest`${id} has vanished. Restore it${isRead ? '' : ', if this backup has it'}:  dcosctl restore ${backup} --only ${`marathon:${id}`}`,
    ),
    ...(notFound.length > 0 ? [`Vanished, and not found in a backup: ${notFound.join(', ')}.`] : []),
  ]
}
