// Takes readings of metrics and compares them over time. Services that didn't answer are left out.

import type { HealthCheckDataSource } from './health-check-data.ts'
import type { MetricsReading } from './history.ts'

/** Returns the value as a count, or 0 if the server sent anything else. */
const parseCount = (rawValue: number | string | undefined): number => {
  const count = Number(rawValue)
  return count >= 0 && count <= Number.MAX_SAFE_INTEGER ? count : 0
}

export async function takeMetricsReading(cluster: HealthCheckDataSource): Promise<MetricsReading> {
  const [mesos, zkAnswers, hosts] = await Promise.all([cluster.mesos(), cluster.zookeeper(), cluster.masterHosts()])
  const leaderReadings = mesos.flatMap(mesosAnswer => {
    if (!('value' in mesosAnswer) || mesosAnswer.value['master/elected'] !== 1) return []
    const readMetric = (metricName: string) => parseCount(mesosAnswer.value[`master/${metricName}`])
    return {
      master: mesosAnswer.node,
      seconds: readMetric('uptime_secs'),
      failed: readMetric('tasks_failed'),
      lost: readMetric('tasks_lost') + readMetric('tasks_error'),
      killed: readMetric('tasks_killed'),
      removed: readMetric('slave_removals'),
      returned: readMetric('slave_reregistrations'),
      away: readMetric('slaves_disconnected') + readMetric('slaves_unreachable'),
    }
  })
  const zookeeperReadings = zkAnswers.flatMap(zookeeperAnswer => {
    const readMetric = (name: string) => ('value' in zookeeperAnswer ? parseCount(zookeeperAnswer.value.get(name)) : 0)
    const znodes = readMetric('zk_znode_count')
    const clientCount = readMetric('zk_num_alive_connections')
    const watches = readMetric('zk_watch_count')
    return znodes > 0 ? [{ znodes, bytes: readMetric('zk_approximate_data_size'), clients: clientCount, watches }] : []
  })
  const [largestTree] = zookeeperReadings.toSorted((a, b) => b.znodes - a.znodes)
  const sumOf = (metric: 'clients' | 'watches') => zookeeperReadings.reduce((total, size) => total + size[metric], 0)
  const unitStarts = hosts.flatMap(answer =>
    'value' in answer
      ? Object.entries(answer.value.starts).map(([unit, startInfo]) => [`${answer.node} ${unit}`, startInfo] as const)
      : [],
  )
  return {
    at: new Date(cluster.now).toISOString(),
    leader: leaderReadings[0],
    zookeeper: largestTree && { ...largestTree, clients: sumOf('clients'), watches: sumOf('watches') },
    starts: Object.fromEntries(unitStarts),
  }
}

/**
 * Splits the metrics readings into `since`, those of the requested period plus a new one, and `earlier`, those before.
 * A comparison needs at least two in `since`.
 */
export async function splitReadingsByPeriod(dataSource: HealthCheckDataSource) {
  const { past, periodSeconds, now } = dataSource
  // Start at the newest reading that is old enough: nightly readings are never exactly a day apart.
  const start = Math.max(
    0,
    past.findLastIndex(({ at }) => Date.parse(at) <= now - periodSeconds * 1000),
  )
  return { since: [...past.slice(start), await takeMetricsReading(dataSource)], earlier: past.slice(0, start + 1) }
}

/**
 * Counts a task or agent event between the first and last reading, from the Mesos leader's counters; undefined if fewer
 * than two readings have them. Events on a leader that exited after its last reading are missed.
 */
export function countTaskOrAgentEvents(
  readings: readonly MetricsReading[],
  eventKind: 'failed' | 'lost' | 'killed' | 'removed' | 'returned',
): number | undefined {
  const leaderReadings = readings.flatMap(({ leader }) => leader ?? [])
  if (leaderReadings.length < 2) return undefined
  return leaderReadings.slice(1).reduce((sum, leaderReading, index) => {
    const previousReading = leaderReadings[index]
    const counterValue = leaderReading[eventKind] ?? 0
    // A leader that steps down exits, so the counters of a different or restarted one start at 0.
    if (previousReading?.master === leaderReading.master && previousReading.seconds <= leaderReading.seconds)
      return sum + Math.max(0, counterValue - (previousReading[eventKind] ?? counterValue))
    // Every agent re-registers with a new leader, so those re-registrations don't count.
    return eventKind === 'returned' ? sum : sum + counterValue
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
  const restartsByUnit = new Map<string, number>()
  const startByUnit = new Map<string, MetricsReading['starts'][string]>()
  for (const { starts } of readings) {
    for (const [masterAndUnit, startInfo] of Object.entries(starts)) {
      const previousStart = startByUnit.get(masterAndUnit)
      startByUnit.set(masterAndUnit, startInfo)
      if (!previousStart || previousStart.last === startInfo.last) continue
      const newRestartCount = (startInfo.restarts ?? 0) - (previousStart.restarts ?? 0)
      restartsByUnit.set(masterAndUnit, (restartsByUnit.get(masterAndUnit) ?? 0) + Math.max(1, newRestartCount))
    }
  }
  return restartsByUnit
}

/** Returns the minutes between the first and last reading. */
export const getMinutesBetweenReadings = (readings: readonly MetricsReading[]): number =>
  (Date.parse(readings.at(-1)?.at ?? '') - Date.parse(readings[0]?.at ?? '')) / 60_000 || 0
