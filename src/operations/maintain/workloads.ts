// Decides whether the apps and frameworks of a cluster can do without the tasks on an agent. Pure.

import type { Problem } from '../../base/findings.ts'
import { formatCount } from '../../base/text/format.ts'
import type { MissingTask } from '../../plan/facts/task-ledger.ts'

/** An app or pod of Marathon, or all tasks of another framework. */
export interface Workload {
  readonly name: string
  readonly isApp: boolean
  readonly countByAgentId: ReadonlyMap<string, number>
  readonly wantedCount: number
  readonly healthyCount: number
  /** The healthy instances that its `minimumHealthCapacity` asks for. Undefined at Marathon's default of 1. */
  readonly minHealthyCount: number | undefined
  readonly hasLocalVolume: boolean
  /** For an SDK service, which brings its tasks back by itself: the app of its scheduler. */
  readonly schedulerAppId?: string | undefined
}

const countOn = ({ countByAgentId }: Workload, agentIds: readonly string[]): number =>
  agentIds.reduce((total, agentId) => total + (countByAgentId.get(agentId) ?? 0), 0)

export const countMissing = ({ wantedCount, healthyCount }: Workload): number => Math.max(0, wantedCount - healthyCount)

export const keepsServing = (workload: Workload, agentId: string): boolean =>
  workload.isApp && workload.healthyCount > countOn(workload, [agentId])

/** Returns the harm that needs an acceptance, if these agents are down together. */
export function describeOutage(workload: Workload, agentIds: readonly string[]): string | undefined {
  const { name, isApp, healthyCount, minHealthyCount = 0, hasLocalVolume, schedulerAppId } = workload
  const lostTaskCount = countOn(workload, agentIds)
  if (lostTaskCount === 0 || schedulerAppId !== undefined) return undefined
  if (!isApp) return `${name} loses ${formatCount(lostTaskCount, 'task')}`
  // Marathon's counts don't say which instances are the healthy ones, so assume that these are.
  const remainingHealthyCount = healthyCount - lostTaskCount
  if (healthyCount === 0 || remainingHealthyCount >= Math.max(1, minHealthyCount)) return undefined
  if (remainingHealthyCount > 0)
    return `${name} keeps ${remainingHealthyCount} of the ${minHealthyCount} healthy instances that it needs`
  return `${name} loses its last healthy instance${hasLocalVolume ? ', and waits for its local volume' : ''}`
}

interface Tolerance {
  readonly accepted: readonly string[]
  readonly mustServe?: readonly string[]
}

export interface Obstacle extends Problem {
  readonly name: string
  /** What an override accepts, if not the message. */
  readonly differences?: readonly string[]
}

/**
 * Lists why the agent can't go down now, while the agents in `otherDownAgentIds` are going down or are down.
 * @param lacking the tasks of apps that the ledger misses
 */
export function listObstacles(
  workloads: readonly Workload[],
  agentId: string,
  otherDownAgentIds: readonly string[],
  { accepted, mustServe = [] }: Tolerance,
  lacking: readonly MissingTask[],
): readonly Obstacle[] {
  const findObstacle = (workload: Workload): Obstacle | [] => {
    const { name, isApp, minHealthyCount, schedulerAppId, wantedCount, healthyCount, hasLocalVolume } = workload
    const outageText = describeOutage(workload, [agentId, ...otherDownAgentIds])
    // Without a healthy instance there is no outage to name, but its tasks may serve: a new leader has yet to ask them.
    const hasSpareInstances = minHealthyCount !== undefined && healthyCount > 0 && outageText === undefined
    if (isApp ? !hasSpareInstances || hasLocalVolume : schedulerAppId !== undefined) {
      // It loses the instances of one agent at a time.
      if (countOn(workload, otherDownAgentIds) > 0) return { name, message: `${name} is losing tasks on another agent` }
      const differences = lacking.flatMap(({ service, difference }) => (isApp && service === name ? difference : []))
      const message = `${name} lacks ${differences.length} of ${formatCount(wantedCount, 'healthy instance')}`
      if (differences.length > 0) return { name, message, differences }
    }
    const isOutageAccepted = accepted.includes(name) && (!mustServe.includes(name) || keepsServing(workload, agentId))
    return isOutageAccepted || outageText === undefined ? [] : { name, message: outageText }
  }
  return workloads.filter(({ countByAgentId }) => countByAgentId.has(agentId)).flatMap(findObstacle)
}
