// Finds masters whose replicated logs are empty and can't recover by themselves.
import type { NodeName } from '../../plan/types.ts'
import { masterNames, type World } from '../context/world.ts'
import { healthOf } from './master-health.ts'

/** Mesos fills an empty log only from a majority (apache/mesos src/log/recover.cpp). */
export const canFillEmptyLogs = (complete: number, masters: number): boolean => complete > masters / 2

/** On Mesos 1.12, recovery took 0.2 s after a start with an intact log, and 0.8 s with an empty one. */
const recoveryTimeoutSeconds = 10

/** Returns no masters if a majority has a complete log. An unreachable master is assumed to still have its log. */
export async function mastersWithLostLogs(world: World): Promise<readonly NodeName[]> {
  const masters = masterNames(world)
  const empty = await Promise.all(
    masters.map(async name => {
      const health = await healthOf(world, name).catch(() => undefined)
      return health && !health.recovered && health.uptimeSeconds >= recoveryTimeoutSeconds ? [name] : []
    }),
  )
  const lost = empty.flat()
  return canFillEmptyLogs(masters.length - lost.length, masters.length) ? [] : lost
}

export const sayLostLogs = (lost: readonly NodeName[]): string =>
  `${lost.join(' and ')} ${lost.length === 1 ? 'has' : 'have'} no replicated log to recover from`

const restoreCommand = 'dcosctl restore latest --only replicated-log'
export const restoreAllLogs = `restore the logs of all masters:  ${restoreCommand}`
