// Health checks that compare current metrics with earlier readings recorded on this host.

import { formatDuration } from '../../base/text/durations.ts'
import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import type { MetricsReading } from '../checklist/history.ts'
import {
  countFailedTasks,
  countServiceRestarts,
  countTaskOrAgentEvents,
  getMinutesBetweenReadings,
  splitReadingsByPeriod,
} from '../checklist/metrics-readings.ts'

interface TrendResult {
  readonly observed: string
  readonly isWorse: boolean
}

interface TrendCheck extends Omit<HealthCheck, 'ask' | 'overTime'> {
  readonly expected: string
  readonly suggestion: Suggestion
  /**
   * Decides whether the metric got worse.
   * @param readings the readings of the period: at least two, ending with the current one
   * @param earlier the readings before the period
   * @returns undefined if fewer than two readings have the needed metric
   */
  judge(readings: readonly MetricsReading[], limit: number, earlier: readonly MetricsReading[]): TrendResult | undefined
}

const defineTrendCheck = ({ expected, suggestion: remedy, judge, ...checkFields }: TrendCheck): HealthCheck => ({
  ...checkFields,
  suggestion: remedy,
  overTime: true,
  async ask(dataSource, checkThreshold) {
    const { since: periodReadings, earlier } = await splitReadingsByPeriod(dataSource)
    const trendResult = periodReadings.length < 2 ? undefined : judge(periodReadings, checkThreshold, earlier)
    if (!trendResult) {
      const suggestion = suggest`nightly backups record the numbers; to record them now:  dcosctl check --record`
      return { passed: false, observed: 'nothing to compare with', expected, suggestion, severity: 'note' }
    }
    const observed = `${trendResult.observed} in ${formatDuration(Math.round(getMinutesBetweenReadings(periodReadings)) * 60)}`
    return trendResult.isWorse ? failVerdict(observed, expected, remedy) : passVerdict(observed, expected)
  },
})

/**
 * Returns a trend check's `judge` function, which fails if the Mesos leader counted the event more often than the
 * limit.
 */
const limitEventCount =
  (eventKind: Parameters<typeof countTaskOrAgentEvents>[1], describe: (count: number) => string): TrendCheck['judge'] =>
  (readings, maxEventCount) => {
    const eventCount = countTaskOrAgentEvents(readings, eventKind)
    return eventCount === undefined
      ? undefined
      : { observed: describe(eventCount), isWorse: eventCount > maxEventCount }
  }

const monitoringDocsUrl = 'https://mesos.apache.org/documentation/latest/monitoring/'

/** The number of readings that form the baseline: two weeks of nightly ones. */
const baselineReadings = 14

/** Returns the failed, lost and killed tasks per minute in the requested period, and the earlier median. */
function measureTaskFailures(periodReadings: readonly MetricsReading[], earlierReadings: readonly MetricsReading[]) {
  const baseline = earlierReadings.slice(-baselineReadings)
  const isKilledCounted = [...baseline, ...periodReadings].every(({ leader }) => !leader || leader.killed !== undefined)
  const getRate = (readings: readonly MetricsReading[]) => {
    const failedTaskCount = countFailedTasks(readings, isKilledCounted)
    return failedTaskCount === undefined ? [] : [failedTaskCount / Math.max(1, getMinutesBetweenReadings(readings))]
  }
  const pastFailureRates = baseline.slice(1).flatMap((reading, index) => getRate([baseline[index] ?? reading, reading]))
  const usual = pastFailureRates.toSorted((a, b) => a - b)[Math.floor(pastFailureRates.length / 2)] ?? 0
  return { ended: countFailedTasks(periodReadings, isKilledCounted), rate: getRate(periodReadings)[0] ?? 0, usual }
}

export const trendHealthChecks: readonly HealthCheck[] = [
  defineTrendCheck({
    id: 'tasks-failed',
    title: 'Tasks: they fail no more often than usual',
    category: 'mesos',
    severity: 'warning',
    why: 'Some tasks always fail, are lost or are killed. If that happens to many more than before, find out what has changed: an app, an agent, a disk.',
    source: `${monitoringDocsUrl} (our own limit)`,
    limit: { usual: 5, unit: 'tasks a minute, and three times the recent median' },
    expected: 'about as many failed, lost and killed tasks as before',
    suggestion: suggest`see which apps fail:  dcosctl check apps-stay-up`,
    judge(periodReadings, maxFailuresPerMinute, readingsBeforePeriod) {
      const { ended: failed, rate, usual } = measureTaskFailures(periodReadings, readingsBeforePeriod)
      if (failed === undefined) return undefined
      return {
        observed: `${failed} tasks failed, lost or killed`,
        isWorse: rate > maxFailuresPerMinute && rate > 3 * usual,
      }
    },
  }),
  defineTrendCheck({
    id: 'tasks-lost',
    title: 'Tasks: none was lost',
    category: 'mesos',
    severity: 'warning',
    why: 'A lost task is one that Mesos no longer knows: its agent disappeared, or refused it.',
    source: monitoringDocsUrl,
    limit: { usual: 0, unit: 'lost tasks' },
    expected: 'no lost tasks',
    suggestion: suggest`look for agents that come and go:  dcosctl check agents-connected`,
    judge: limitEventCount('lost', lostTaskCount => `${lostTaskCount} tasks lost`),
  }),
  defineTrendCheck({
    id: 'agents-stay',
    title: 'Agents: none was lost',
    category: 'agents',
    severity: 'warning',
    why: 'If an agent does not answer for some minutes, Mesos gives up on it, and its tasks start elsewhere. The agent may be back before you look.',
    source: monitoringDocsUrl,
    limit: { usual: 0, unit: 'lost agents' },
    expected: 'no lost agents, unless you took them down',
    suggestion: suggest`look for its address in the log of the leading master:  ${buildNodeLogsCommand('mesosMaster')} --since 24h | grep -i removing`,
    judge: limitEventCount('removed', lostAgentCount => `${lostAgentCount} agents lost`),
  }),
  defineTrendCheck({
    id: 'agents-return',
    title: 'Agents: none comes and goes',
    category: 'agents',
    severity: 'warning',
    why: 'An agent that keeps restarting, or losing its connection, looks healthy most of the time. Each time, its frameworks do not know for a while how their tasks are.',
    source: `${monitoringDocsUrl} (our own limit)`,
    limit: { usual: 0, unit: 'agents that came back' },
    expected: 'no agents that came back, unless you restarted them',
    suggestion: suggest`look for its address in the log of the leading master:  ${buildNodeLogsCommand('mesosMaster')} --since 24h | grep -i re-registered`,
    judge: limitEventCount('returned', agentReturnCount => `agents came back ${agentReturnCount} times`),
  }),
  defineTrendCheck({
    id: 'services-stay-up',
    title: 'Masters: no service keeps restarting',
    category: 'masters',
    severity: 'warning',
    why: 'systemd restarts services that crash. Such a service looks healthy whenever you check, but is down most of the time.',
    source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/monitoring/performance-monitoring/ (our own limit)',
    limit: { usual: 2, unit: 'restarts of one service' },
    expected: 'services that keep running',
    suggestion: suggest`see why it ended, on that master:  journalctl -u SERVICE`,
    judge(readings, maxRestarts) {
      if (readings.filter(({ starts }) => Object.keys(starts).length > 0).length < 2) return undefined
      const flappingUnits = [...countServiceRestarts(readings)].filter(([, restartCount]) => restartCount > maxRestarts)
      const restartSummary = formatShortList(
        flappingUnits.map(([masterAndUnit, times]) => `${masterAndUnit.replace(' ', ': ')} restarted ${times} times`),
      )
      return { observed: restartSummary || 'no service restarted often', isWorse: flappingUnits.length > 0 }
    },
  }),
  defineTrendCheck({
    id: 'zookeeper-growth',
    title: 'ZooKeeper: it does not grow quickly',
    category: 'zookeeper',
    severity: 'note',
    why: 'A client that creates znodes and never deletes them fills the memory of ZooKeeper within weeks.',
    source: 'our own limit; growth below 1,000 znodes does not count',
    limit: { usual: 20, unit: '% more znodes a day' },
    expected: 'about as many znodes as before',
    suggestion: suggest`find who makes them:  dcosctl inspect zookeeper FILE --stats`,
    judge(readings, maxDailyGrowthPercent) {
      const [firstZnodeCount, lastZnodeCount] = getFirstAndLast(readings, 'znodes')
      if (firstZnodeCount === undefined || lastZnodeCount === undefined) return undefined
      const newZnodes = lastZnodeCount - firstZnodeCount
      const elapsedDays = Math.max(1, getMinutesBetweenReadings(readings) / 60 / 24)
      const isWorse = newZnodes >= 1000 && newZnodes * 100 > firstZnodeCount * maxDailyGrowthPercent * elapsedDays
      return {
        observed: `${Math.abs(newZnodes).toLocaleString('en')} znodes ${newZnodes < 0 ? 'fewer' : 'more'}`,
        isWorse,
      }
    },
  }),
  defineTrendCheck({
    id: 'zookeeper-clients',
    title: 'ZooKeeper: there are no more clients than before',
    category: 'zookeeper',
    severity: 'warning',
    why: 'A client that never closes its connections or removes its watches takes file descriptors and memory until ZooKeeper refuses everybody.',
    source: 'our own limit; fewer than 100 more do not count',
    limit: { usual: 2, unit: 'times as many connections or watches' },
    expected: 'about as many connections and watches as before',
    suggestion: suggest`see whose they are:  echo cons | nc MASTER 2181`,
    judge(readings, maxGrowthFactor) {
      const clientAndWatchTrends = (['clients', 'watches'] as const).map(metric => {
        const [first, last] = getFirstAndLast(readings, metric)
        if (first === undefined || last === undefined) return undefined
        return {
          observed: `${first} to ${last} ${metric}`,
          isWorse: last >= first + 100 && last > first * maxGrowthFactor,
        }
      })
      const trends = clientAndWatchTrends.flatMap(trend => trend ?? [])
      if (trends.length < clientAndWatchTrends.length) return undefined
      return {
        observed: `from ${trends.map(({ observed }) => observed).join(', ')}`,
        isWorse: trends.some(({ isWorse }) => isWorse),
      }
    },
  }),
]

/** Returns the first and last value of a ZooKeeper metric, or nothing if fewer than two readings have it. */
function getFirstAndLast(readings: readonly MetricsReading[], zookeeperMetricName: 'znodes' | 'clients' | 'watches') {
  const metricValues = readings.flatMap(({ zookeeper }) => zookeeper?.[zookeeperMetricName] ?? [])
  return metricValues.length < 2 ? [] : [metricValues[0], metricValues.at(-1)]
}
