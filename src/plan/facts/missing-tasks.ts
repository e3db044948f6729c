// Counts the tasks that apps lack when a plan is made. Its JSON has them, but the gates read the ledger.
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
