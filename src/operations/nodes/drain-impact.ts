// Works out which tasks end when agents are drained one at a time, and how many keep running.

import { z } from 'zod'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import type { AppOrPod } from '../../clients/marathon/apps-in-groups.ts'
import { parseMarathonTaskId } from '../../clients/marathon/task-id.ts'
import type { MesosTask } from '../../clients/mesos/tasks.ts'
import { omitFalse } from '../../plan/builders.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { Loss } from '../../plan/losses.ts'
import type { NodeName } from '../../plan/types.ts'

/** The effect of a drain on one app, one pod, or all tasks of another framework. */
export interface DrainImpact {
  readonly name: string
  readonly kind: 'app' | 'pod' | 'framework'
  readonly on: readonly { readonly node: NodeName; readonly count: number }[]
  /** The number of instances in the whole cluster. */
  readonly total: number
  /** True if it has a persistent volume on the agent, and so can't start elsewhere. */
  readonly isBound: boolean
  /** The minimum number of instances that should always run; 0 if none is configured. */
  readonly atLeast: number
}

export interface RunningTasksAndApps {
  readonly tasks: readonly MesosTask[]
  readonly apps: readonly AppOrPod[]
  /** Marathon's framework id. */
  readonly marathon: string | null
  /** The tasks that hold a persistent volume, as `FRAMEWORK-ID/TASK-ID`. */
  readonly withVolume?: ReadonlySet<string>
}

/** Groups Marathon's tasks by their app or pod, and all others by their framework. */
export const groupRunningTasks = <
  T extends { readonly id: string; readonly framework: { readonly id: string; readonly name: string } },
>(
  runningTasks: readonly T[],
  marathonFrameworkId: string | null,
): ReadonlyMap<string, readonly T[]> =>
  Map.groupBy(
    runningTasks,
    ({ id, framework }) => (framework.id === marathonFrameworkId && parseMarathonTaskId(id)?.app) || framework.name,
  )

export function assessDrainImpact(
  agentsToDrain: readonly { readonly name: NodeName; readonly id: string }[],
  { tasks: allTasks, apps, marathon: marathonId, withVolume }: RunningTasksAndApps,
): readonly DrainImpact[] {
  const runningTasks = allTasks.filter(({ hasEnded }) => !hasEnded)
  return [...groupRunningTasks(runningTasks, marathonId)]
    .flatMap(([name, groupTasks]): readonly DrainImpact[] => {
      const appOrPod = apps.find(({ id }) => id === name)
      const countInstances = (taskSubset: readonly MesosTask[]) =>
        new Set(taskSubset.map(({ id }) => parseMarathonTaskId(id)?.instanceId ?? id)).size
      const on = agentsToDrain
        .map(({ name: node, id }) => ({ node, count: countInstances(groupTasks.filter(({ agent }) => agent === id)) }))
        .filter(nodeAndCount => nodeAndCount.count > 0)
      if (on.length === 0) return []
      const { isBound: isAppBound, atLeast = 0 } = readAvailabilityRules(appOrPod?.definition)
      const isBound =
        isAppBound ||
        groupTasks.some(
          task =>
            withVolume?.has(`${task.framework.id}/${task.id}`) && agentsToDrain.some(({ id }) => id === task.agent),
        )
      return [{ name, kind: appOrPod?.kind ?? 'framework', on, total: countInstances(groupTasks), isBound, atLeast }]
    })
    .toSorted((a, b) => rankRisk(b) - rankRisk(a) || compareNamesNaturally(a.name, b.name))
}

const capacitySchema = z.object({ minimumHealthCapacity: z.number().default(1) }).optional()
const volumesSchema = z.array(z.object({ persistent: z.unknown().optional() })).optional()
const availabilitySchema = z.object({
  instances: z.number().default(1),
  upgradeStrategy: capacitySchema,
  container: z.object({ volumes: volumesSchema }).nullish(),
  // The equivalent fields of a pod: instance count, upgrade strategy and volumes.
  scaling: z.object({ instances: z.number().default(1) }).optional(),
  scheduling: z.object({ upgrade: capacitySchema }).optional(),
  volumes: volumesSchema,
})

export function readAvailabilityRules(appDefinition: unknown): {
  readonly isBound: boolean
  readonly atLeast: number | undefined
} {
  const fields = availabilitySchema.safeParse(appDefinition).data
  const minimumHealthShare = (fields?.upgradeStrategy ?? fields?.scheduling?.upgrade)?.minimumHealthCapacity ?? 1
  const instanceCount = fields?.scaling?.instances ?? fields?.instances ?? 1
  return {
    isBound: [...(fields?.container?.volumes ?? []), ...(fields?.volumes ?? [])].some(({ persistent }) => persistent),
    // A `minimumHealthCapacity` of 1 is Marathon's default and no drain can meet it, so treat it as unset.
    atLeast: minimumHealthShare < 1 ? Math.ceil(minimumHealthShare * instanceCount) : undefined,
  }
}

/** Returns how many instances keep running while the agent with most of them is drained. */
const countRemaining = ({ on, total }: DrainImpact): number => total - Math.max(...on.map(({ count }) => count))

const rankRisk = (impact: DrainImpact): number =>
  impact.isBound ? 3 : countRemaining(impact) === 0 ? 2 : countRemaining(impact) < impact.atLeast ? 1 : 0

/** Tasks that end and start elsewhere are no loss, as long as enough of them keep running. */
export const listDrainLosses = (impact: DrainImpact): readonly Loss[] =>
  omitFalse(
    rankRisk(impact) > 0 && { what: `the outage of ${impact.name}` },
    rankRisk(impact) > 1 && { what: `the stop of all of ${impact.name}` },
  )

/** Formats a line such as `/shop/web: 1 of 3 instances; 2 keep running`. */
export function formatDrainImpact(impact: DrainImpact): string {
  const { name: workload, kind, on: countsByNode, total, isBound, atLeast: minRunning } = impact
  const drainedInstanceCount = countsByNode.reduce((sum, { count }) => sum + count, 0)
  const unitWord = kind === 'framework' ? 'task' : 'instance'
  const perNodeText = formatShortList(countsByNode.map(({ node, count }) => `${count} on ${node}`))
  const countText = total === 1 ? `its only ${unitWord}` : `${drainedInstanceCount} of ${formatCount(total, unitWord)}`
  const summary = `${workload}: ${countText}${countsByNode.length > 1 ? ` (${perNodeText})` : ''}`
  if (isBound) return `${summary}. DOWN until you activate the agent: its data is there`
  if (countRemaining(impact) === 0) return `${summary}. DOWN until ${total === 1 ? 'it runs' : 'they run'} elsewhere`
  const fullSummary = `${summary}; ${countRemaining(impact)} ${countRemaining(impact) === 1 ? 'keeps' : 'keep'} running`
  return countRemaining(impact) < minRunning ? `${fullSummary}, FEWER than the ${minRunning} it wants` : fullSummary
}
