// What a service is, whether an app, a pod or a framework, and how many instances it can spare. Pure.

import type { NodeName } from '../types.ts'

/** A task, or the tasks of one pod. */
export interface Instance {
  /** As the ledger has them. Only a pod of a framework can have several. */
  readonly names: readonly string[]
  readonly taskId: string
  readonly node: NodeName
  /** Mesos knows nothing against it. Not all of these were seen to serve: see `servingCount`. */
  readonly mayServe: boolean
  /** Also if its executor has it. */
  readonly hasVolume: boolean
}

export interface Service {
  /** The id of an app or a pod, or the name of a framework. */
  readonly name: string
  readonly kind: 'app' | 'pod' | 'framework'
  /** Those that run or are starting. */
  readonly instances: readonly Instance[]
  /** A framework does not say. It wants those that run, and those with a volume that Mesos has seen fail. */
  readonly wantedCount: number
  readonly servingCount: number
  /** The replacements that pass their health checks, if any, and are not yet known to be ready. */
  readonly startingCount: number
  /** The instances that have no place only because an agent is drained or deactivated. See `addDisplacedCounts`. */
  readonly displacedCount?: number
  /** What ties its instances to their agents. Marathon moves one that has only its agent's static reservation. */
  readonly holds: 'volume' | 'reservation' | undefined
  readonly minimumHealthCapacity: number
  /** Its instances don't count: it is in `upgrade.ignoredGroups`. */
  readonly isIgnored: boolean
  /** A framework whose tasks need not return. */
  readonly isBatch: boolean
  /** When an instance that does not serve has last started or ended on an active agent, in seconds since 1970. */
  readonly unsettledAt: number
  /** For an SDK service: the app of its scheduler. */
  readonly schedulerAppId?: string
  /** Of an app or a pod, as Marathon has it. */
  readonly definition?: object
  /** Changes with each new definition, but not with the number of instances. */
  readonly version?: string
  /** How long a task of an app or a pod may take to end. */
  readonly graceSeconds?: number
  /** Set if it has no health check: a replacement counts after this time, unless its readiness is asked. */
  readonly readyAfterSeconds?: number
}

/**
 * Returns how many instances may be down at the same time. With volumes or reservations, those that are down already
 * count. Otherwise pass the number of those that have served as `size`.
 */
export function countSpare(
  { holds, minimumHealthCapacity, wantedCount }: Pick<Service, 'holds' | 'minimumHealthCapacity' | 'wantedCount'>,
  size: number = wantedCount,
): number {
  if (size <= 1) return 0
  if (holds) return 1
  // Marathon's default of 1 is about deployments, which start a new instance first. No drain can meet it.
  const spare = minimumHealthCapacity < 1 ? size - Math.ceil(minimumHealthCapacity * size) : Math.floor(size / 4)
  return Math.min(Math.max(spare, 1), size - 1)
}

export const countDown = ({ wantedCount, servingCount }: Service): number => Math.max(0, wantedCount - servingCount)

/** Returns the agent that runs three quarters of these instances or more, unless there is only one instance. */
export function findCrowdedAgent(instances: readonly Instance[]): { node: NodeName; count: number } | undefined {
  for (const [node, { length: count }] of Map.groupBy(instances, instance => instance.node))
    if (count > 1 && count >= 0.75 * instances.length) return { node, count }
  return undefined
}
