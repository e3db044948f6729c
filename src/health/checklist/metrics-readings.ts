// Takes readings of metrics and compares them over time. Services that didn't answer are left out.

import type { HealthCheckDataSource } from './health-check-data.ts'
import type { MetricsReading } from './history.ts'

/** Returns the value as a count, or 0 if the server sent anything else. */
const parseCount = (rawMetricValue: number | string | undefined): number => {
  const count = Number(rawMetricValue)
  return count >= 0 && count <= Number.MAX_SAFE_INTEGER ? count : 0
}

export async function takeMetricsReading(source: HealthCheckDataSource): Promise<MetricsReading> {
  const [mesos, zkAnswers, hostFacts] = await Promise.all([
    source.fetchMetrics(),
    source.fetchMntr(),
    source.inspectMasters(),
  ])
  const mesosLeaderReadings = mesos.flatMap(mesosAnswer => {
    if (!('value' in mesosAnswer) || mesosAnswer.value['master/elected'] !== 1) return []
    const readMesosMetric = (metricName: string) => parseCount(mesosAnswer.value[`master/${metricName}`])
    return {
      master: mesosAnswer.node,
      seconds: readMesosMetric('uptime_secs'),
      failed: readMesosMetric('tasks_failed'),
      lost: readMesosMetric('tasks_lost') + readMesosMetric('tasks_error'),
      killed: readMesosMetric('tasks_killed'),
      removed: readMesosMetric('slave_removals'),
      returned: readMesosMetric('slave_reregistrations'),
      away: readMesosMetric('slaves_disconnected') + readMesosMetric('slaves_unreachable'),
    }
  })
  const zookeeperReadings = zkAnswers.flatMap(zookeeperAnswer => {
    const readCounter = (name: string) => ('value' in zookeeperAnswer ? parseCount(zookeeperAnswer.value.get(name)) : 0)
    const znodes = readCounter('zk_znode_count')
    const clientCount = readCounter('zk_num_alive_connections')
    const watches = readCounter('zk_watch_count')
    return znodes > 0 ? [{ znodes, bytes: readCounter('zk_approximate_data_size'), clients: clientCount, watches }] : []
  })
  const [mostZnodesReading] = zookeeperReadings.toSorted((a, b) => b.znodes - a.znodes)
  const sumOf = (metric: 'clients' | 'watches') => zookeeperReadings.reduce((sum, size) => sum + size[metric], 0)
  const unitStartEntries = hostFacts.flatMap(answer =>
    'value' in answer
      ? Object.entries(answer.value.starts).map(([unit, unitStarts]) => [`${answer.node} ${unit}`, unitStarts] as const)
      : [],
  )
  return {
    at: new Date(source.now).toISOString(),
    leader: mesosLeaderReadings[0],
    zookeeper: mostZnodesReading && { ...mostZnodesReading, clients: sumOf('clients'), watches: sumOf('watches') },
    starts: Object.fromEntries(unitStartEntries),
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
  const mesosLeaderReadings = readings.flatMap(({ leader }) => leader ?? [])
  if (mesosLeaderReadings.length < 2) return undefined
  return mesosLeaderReadings.slice(1).reduce((eventTotal, leaderReading, previousIndex) => {
    const previousReading = mesosLeaderReadings[previousIndex]
    const eventCounterValue = leaderReading[eventKind] ?? 0
    // A leader that steps down exits, so the counters of a different or restarted one start at 0.
    if (previousReading?.master === leaderReading.master && previousReading.seconds <= leaderReading.seconds)
      return eventTotal + Math.max(0, eventCounterValue - (previousReading[eventKind] ?? eventCounterValue))
    // Every agent re-registers with a new leader, so those re-registrations don't count.
    return eventKind === 'returned' ? eventTotal : eventTotal + eventCounterValue
  }, 0)
}

/** Returns how many tasks failed, were lost or were killed between the first and last reading. */
export function countFailedTasks(readings: readonly MetricsReading[], isKilledCounted: boolean): number | undefined {
  const failedSum = countTaskOrAgentEvents(readings, 'failed')
  const lost = countTaskOrAgentEvents(readings, 'lost')
  const killed = isKilledCounted ? countTaskOrAgentEvents(readings, 'killed') : 0
  return failedSum === undefined || lost === undefined || killed === undefined ? undefined : failedSum + lost + killed
}

/**
 * Returns how often, at least, each service restarted, keyed by `MASTER UNIT`. Before systemd 235, several restarts
 * between two readings count as one.
 */
export function countServiceRestarts(readings: readonly MetricsReading[]): ReadonlyMap<string, number> {
  const restartCountByUnit = new Map<string, number>()
  const lastStartByUnit = new Map<string, MetricsReading['starts'][string]>()
  for (const { starts } of readings) {
    for (const [masterAndUnit, unitStartInfo] of Object.entries(starts)) {
      const previousStartInfo = lastStartByUnit.get(masterAndUnit)
      lastStartByUnit.set(masterAndUnit, unitStartInfo)
      if (!previousStartInfo || previousStartInfo.last === unitStartInfo.last) continue
      const newRestartCount = (unitStartInfo.restarts ?? 0) - (previousStartInfo.restarts ?? 0)
      restartCountByUnit.set(masterAndUnit, (restartCountByUnit.get(masterAndUnit) ?? 0) + Math.max(1, newRestartCount))
    }
  }
  return restartCountByUnit
}

/** Returns the minutes between the first and last reading. */
export const getMinutesBetweenReadings = (readings: readonly MetricsReading[]): number =>
  (Date.parse(readings.at(-1)?.at ?? '') - Date.parse(readings[0]?.at ?? '')) / 60_000 || 0
