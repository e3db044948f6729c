// Takes readings of metrics and compares them over time. Services that didn't answer are left out.

import type { HealthCheckDataSource } from './health-check-data.ts'
import type { MetricsReading } from './history.ts'

/** Returns the value as a count, or 0 if the server sent anything else. */
const parseCount = (rawValue: number | string | undefined): number => {
  const count = Number(rawValue)
  return count >= 0 && count <= Number.MAX_SAFE_INTEGER ? count : 0
}

export async function takeMetricsReading(cluster: HealthCheckDataSource): Promise<MetricsReading> {
  const [mesos, zookeeper, hosts] = await Promise.all([cluster.mesos(), cluster.zookeeper(), cluster.masterHosts()])
  const leaders = mesos.flatMap(answer => {
    if (!('value' in answer) || answer.value['master/elected'] !== 1) return []
    const readMetric = (name: string) => parseCount(answer.value[`master/${name}`])
    return {
      master: answer.node,
      seconds: readMetric('uptime_secs'),
      failed: readMetric('tasks_failed'),
      lost: readMetric('tasks_lost') + readMetric('tasks_error'),
      killed: readMetric('tasks_killed'),
      removed: readMetric('slave_removals'),
      returned: readMetric('slave_reregistrations'),
      away: readMetric('slaves_disconnected') + readMetric('slaves_unreachable'),
    }
  })
  const sizes = zookeeper.flatMap(answer => {
    const readMetric = (name: string) => ('value' in answer ? parseCount(answer.value.get(name)) : 0)
    const znodes = readMetric('zk_znode_count')
    const clients = readMetric('zk_num_alive_connections')
    const watches = readMetric('zk_watch_count')
    return znodes > 0 ? [{ znodes, bytes: readMetric('zk_approximate_data_size'), clients, watches }] : []
  })
  const [largestTree] = sizes.toSorted((a, b) => b.znodes - a.znodes)
  const sum = (metric: 'clients' | 'watches') => sizes.reduce((total, size) => total + size[metric], 0)
  const starts = hosts.flatMap(answer =>
    'value' in answer
      ? Object.entries(answer.value.starts).map(([unit, startInfo]) => [`${answer.node} ${unit}`, startInfo] as const)
      : [],
  )
  return {
    at: new Date(cluster.now).toISOString(),
    leader: leaders[0],
    zookeeper: largestTree && { ...largestTree, clients: sum('clients'), watches: sum('watches') },
    starts: Object.fromEntries(starts),
  }
}

/**
 * Splits the metrics readings into `since`, those of the requested period plus a new one, and `earlier`, those before.
 * A comparison needs at least two in `since`.
 */
export async function splitReadingsByPeriod(cluster: HealthCheckDataSource) {
  const { past, periodSeconds, now } = cluster
  // Start at the newest reading that is old enough: nightly readings are never exactly a day apart.
  const start = Math.max(
    0,
    past.findLastIndex(({ at }) => Date.parse(at) <= now - periodSeconds * 1000),
  )
  return { since: [...past.slice(start), await takeMetricsReading(cluster)], earlier: past.slice(0, start + 1) }
}

/**
 * Counts a task or agent event between the first and last reading, from the Mesos leader's counters; undefined if fewer
 * than two readings have them. Events on a leader that exited after its last reading are missed.
 */
export function countTaskOrAgentEvents(
  readings: readonly MetricsReading[],
  event: 'failed' | 'lost' | 'killed' | 'removed' | 'returned',
): number | undefined {
  const leaders = readings.flatMap(({ leader }) => leader ?? [])
  if (leaders.length < 2) return undefined
  return leaders.slice(1).reduce((sum, leader, index) => {
    const previous = leaders[index]
    const count = leader[event] ?? 0
    // A leader that steps down exits, so the counters of a different or restarted one start at 0.
    if (previous?.master === leader.master && previous.seconds <= leader.seconds)
      return sum + Math.max(0, count - (previous[event] ?? count))
    // Every agent re-registers with a new leader, so those re-registrations don't count.
    return event === 'returned' ? sum : sum + count
  }, 0)
}

/** Returns how many tasks failed, were lost or were killed between the first and last reading. */
export function countFailedTasks(readings: readonly MetricsReading[], isKilledCounted: boolean): number | undefined {
  const failed = countTaskOrAgentEvents(readings, 'failed')
  const lost = countTaskOrAgentEvents(readings, 'lost')
  const killed = isKilledCounted ? countTaskOrAgentEvents(readings, 'killed') : 0
  return failed === undefined || lost === undefined || killed === undefined ? undefined : failed + lost + killed
}

/**
 * Returns how often, at least, each service restarted, keyed by `MASTER UNIT`. Before systemd 235, several restarts
 * between two readings count as one.
 */
export function countServiceRestarts(readings: readonly MetricsReading[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  const startByUnit = new Map<string, MetricsReading['starts'][string]>()
  for (const { starts } of readings) {
    for (const [unit, start] of Object.entries(starts)) {
      const previousStart = startByUnit.get(unit)
      startByUnit.set(unit, start)
      if (!previousStart || previousStart.last === start.last) continue
      const newRestarts = (start.restarts ?? 0) - (previousStart.restarts ?? 0)
      counts.set(unit, (counts.get(unit) ?? 0) + Math.max(1, newRestarts))
    }
  }
  return counts
}

/** Returns the minutes between the first and last reading. */
export const getMinutesBetweenReadings = (readings: readonly MetricsReading[]): number =>
  (Date.parse(readings.at(-1)?.at ?? '') - Date.parse(readings[0]?.at ?? '')) / 60_000 || 0
