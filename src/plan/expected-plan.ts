// Decides whether a plan stays within the one that `--expect-plan` names.

import { formatCount } from '../base/text/format.ts'
import { listAddedFields, listPlanDifferences } from './compare.ts'
import type { DcosPlan } from './dcos-plan.ts'
import type { Loss } from './notes.ts'
import { isAccepted, listChecks, listSteps } from './types.ts'

export interface PlanFlags {
  readonly plan?: boolean | undefined
  /** The file to save the plan to. */
  readonly out?: string | undefined
  /** The file with the plan that was approved. */
  readonly 'expect-plan'?: string | undefined
}

/** A plan that is only shown may name the risks that a run must accept. One that is saved or compared accepts them. */
export const isOnlyShown = (flags: PlanFlags): boolean =>
  flags.plan === true && flags.out === undefined && flags['expect-plan'] === undefined

/** Describes what the new plan does otherwise, and what more it loses. It may accept less, and for other reasons. */
export function listDeviations(expectedPlan: DcosPlan, newPlan: DcosPlan): readonly string[] {
  if (expectedPlan.runbook !== newPlan.runbook) return [`it is the plan of another command: ${expectedPlan.title}`]
  const expectedActions = new Map(listSteps(expectedPlan).map(({ id, action }) => [id, action]))
  return [
    ...listPlanDifferences({ ...expectedPlan, accepted: newPlan.accepted }, newPlan),
    ...listSteps(newPlan).flatMap(({ id, action }) => listAddedFields(id, expectedActions.get(id), action)),
    ...newPlan.accepted
      .filter(({ what }) => !isAccepted(expectedPlan.accepted, what))
      .map(({ what }) => `--accept ${what} is not in the plan`),
    ...listNewOutages(expectedPlan, newPlan),
    ...listNewTaskLosses(expectedPlan, newPlan),
    ...listNewNotedLosses(expectedPlan, newPlan),
  ]
}

const groupNotedLosses = ({ keyNotes = [] }: DcosPlan): ReadonlyMap<string, readonly Loss[]> =>
  Map.groupBy(
    keyNotes.flatMap(({ losses = [] }) => losses),
    ({ what }) => what,
  )

const sumCounts = (losses: readonly Loss[]): number => losses.reduce((sum, { count = 0 }) => sum + count, 0)

const hasNewerZnodes = (loss: Loss, expected: readonly Loss[]): boolean =>
  expected.every(({ newestCzxid }) => BigInt(loss.newestCzxid ?? 0) > BigInt(newestCzxid ?? 0))

function listNewNotedLosses(expectedPlan: DcosPlan, newPlan: DcosPlan): readonly string[] {
  const expectedLosses = groupNotedLosses(expectedPlan)
  return [...groupNotedLosses(newPlan)].flatMap(([what, losses]) => {
    const expected = expectedLosses.get(what)
    if (!expected) return `${what} is not in the plan`
    if (sumCounts(losses) > sumCounts(expected))
      return `${what}: ${sumCounts(expected)} in the plan, and ${sumCounts(losses)} now`
    if (losses.some(loss => hasNewerZnodes(loss, expected))) return `${what}: some are newer than those in the plan`
    return []
  })
}

/** Returns the apps and frameworks that may fall below their capacity, each with whether it may stop altogether. */
const listOutages = (plan: DcosPlan): ReadonlyMap<string, boolean> =>
  new Map(
    listChecks(plan).flatMap(check =>
      check.ask === 'can-lose-tasks'
        ? check.accepted.map(name => [name, !check.mustServe?.includes(name)] as const)
        : [],
    ),
  )

function listNewOutages(expectedPlan: DcosPlan, newPlan: DcosPlan): readonly string[] {
  const expectedOutages = listOutages(expectedPlan)
  return [...listOutages(newPlan)].flatMap(([name, mayStop]) => {
    if (!expectedOutages.has(name)) return `the outage of ${name} is not in the plan`
    return mayStop && !expectedOutages.get(name) ? `${name} keeps serving in the plan, and would stop now` : []
  })
}

/** A task that starts again elsewhere gets another UUID. What stands before that names its app or pod. */
const getTaskName = (taskId: string): string =>
  taskId.replace(/[._-]*(instance-)?[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}.*/, '') || taskId

function summarizeTaskLosses(plan: DcosPlan) {
  const checks = listChecks(plan).filter(check => check.ask === 'tasks-survive')
  const tasks = checks.flatMap(({ accepted }) =>
    accepted.flatMap(({ framework, ids }) => ids.map(id => ({ framework, id }))),
  )
  return {
    tasksByName: Map.groupBy(tasks, ({ framework, id }) => `${getTaskName(id)} of framework ${framework}`),
    /** Any task of these may end. */
    frameworks: new Set(checks.flatMap(({ acceptedFrameworks }) => acceptedFrameworks)),
  }
}

function listNewTaskLosses(expectedPlan: DcosPlan, newPlan: DcosPlan): readonly string[] {
  const expected = summarizeTaskLosses(expectedPlan)
  const { tasksByName, frameworks } = summarizeTaskLosses(newPlan)
  return [
    ...[...frameworks]
      .filter(framework => !expected.frameworks.has(framework))
      .map(framework => `the end of later tasks of framework ${framework} is not in the plan`),
    ...[...tasksByName].flatMap(([name, tasks]) => {
      const expectedCount = expected.tasksByName.get(name)?.length ?? 0
      return tasks.length <= expectedCount || tasks.every(({ framework }) => expected.frameworks.has(framework))
        ? []
        : `${name} loses ${formatCount(expectedCount, 'task')} in the plan, and would lose ${tasks.length} now`
    }),
  ]
}
