// Finds apps that lack more tasks than before.
import type { AppTaskCountBaseline } from '../checks.ts'

/** Counts the tasks that an app lacks. Unhealthy tasks count as missing. */
const countMissingTasks = ({ instances, running, unhealthy }: AppTaskCountBaseline): number =>
  Math.max(0, instances - running) + unhealthy

interface Missing {
  readonly id: string
  readonly tasks: number
}

export const listAppsMissingTasks = (apps: readonly AppTaskCountBaseline[]): readonly Missing[] =>
  apps.map(app => ({ id: app.id, tasks: countMissingTasks(app) })).filter(({ tasks }) => tasks > 0)

/** Returns the apps that lack more tasks than before, worst first. */
export function listDegradedApps(
  currentAppTaskCounts: readonly AppTaskCountBaseline[],
  appsMissingTasksBefore: readonly Missing[],
): readonly AppTaskCountBaseline[] {
  const oldMissingCountById = new Map(appsMissingTasksBefore.map(({ id, tasks }) => [id, tasks]))
  return currentAppTaskCounts
    .filter(app => countMissingTasks(app) > (oldMissingCountById.get(app.id) ?? 0))
    .toSorted((a, b) => countMissingTasks(b) - countMissingTasks(a))
}

export const describeMissingTasks = (app: AppTaskCountBaseline): string =>
  `${app.id} lacks ${countMissingTasks(app)} of ${app.instances}`

/** Marathon takes any number of instances. */
const maxNamedTasks = 100

/** Names each missing task by its number, so that an override of two covers one, but not three. */
export const nameMissingTasks = (app: AppTaskCountBaseline): readonly string[] =>
  Array.from(
    { length: Math.min(countMissingTasks(app), maxNamedTasks) },
    (_, index) => `app ${app.id} lacks ${index + 1}`,
  )
