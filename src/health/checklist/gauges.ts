// Exports metrics that the health checks already collect as Prometheus gauges.
import type { PrometheusMetric } from '../../formats/prometheus.ts'
import { findMesosLeaderMetrics } from './combine-answers.ts'
import type { CheckHistory } from './health-check.ts'
import type { HealthCheckDataSource, PerNodeResult } from './health-check-data.ts'

type Sample = readonly [value: number | undefined, labels: Readonly<Record<string, string>>]

/**
 * Returns an empty `gauges` list and a wrapped check history. Running the health checks with that history fills the
 * list.
 */
export function addPrometheusGaugeCollection({ saveMetrics, ...history }: CheckHistory): {
  readonly gauges: PrometheusMetric[]
  readonly history: CheckHistory
} {
  const collectedGauges: PrometheusMetric[] = []
  const collectAndSaveMetrics = async (dataSource: HealthCheckDataSource) => {
    collectedGauges.push(...(await collectGauges(dataSource)))
    await saveMetrics?.(dataSource)
  }
  return { gauges: collectedGauges, history: { ...history, saveMetrics: collectAndSaveMetrics } }
}

/** Builds the gauges. Services that didn't answer are left out; a check reports why. */
async function collectGauges(dataSource: HealthCheckDataSource): Promise<readonly PrometheusMetric[]> {
  const { ctx, fetchMetrics, fetchMntr, inspectMasters } = dataSource
  const [mesosAnswers, zookeeperAnswers, masterHostAnswers] = await Promise.all([
    fetchMetrics(),
    fetchMntr(),
    inspectMasters(),
  ])
  const leaderMetrics = findMesosLeaderMetrics(mesosAnswers)
  const readLeaderMetric = (mesosMetricName: string) => leaderMetrics?.[`master/${mesosMetricName}`]
  const buildZookeeperSamples = (mntrCounterName: string, unitDivisor = 1): readonly Sample[] =>
    samplesPerMaster(zookeeperAnswers, counters => [[parseScaled(counters.get(mntrCounterName), unitDivisor), {}]])
  const { name: cluster, id } = ctx.file.cluster
  const buildGauge = (gaugeName: string, helpText: string, samples: readonly Sample[]): readonly PrometheusMetric[] => {
    const validSamples = samples.flatMap(([value, labels]) =>
      value === undefined || !Number.isFinite(value) ? [] : [{ value, labels: { cluster, cluster_id: id, ...labels } }],
    )
    return validSamples.length === 0 ? [] : [{ name: `dcosctl_${gaugeName}`, help: helpText, samples: validSamples }]
  }
  return [
    ...buildGauge('resources_used_ratio', 'Share of what all agents offer that is in use, from 0 to 1.', [
      [readLeaderMetric('cpus_percent'), { resource: 'cpus' }],
      [readLeaderMetric('mem_percent'), { resource: 'memory' }],
      [readLeaderMetric('disk_percent'), { resource: 'disk' }],
    ]),
    ...buildGauge('tasks_running', 'Tasks that run, of all frameworks.', [[readLeaderMetric('tasks_running'), {}]]),
    ...buildGauge(
      'agents',
      'Agents by state.',
      ['connected', 'disconnected', 'unreachable'].map(state => [readLeaderMetric(`slaves_${state}`), { state }]),
    ),
    ...buildGauge(
      'zookeeper_average_latency_seconds',
      'How long ZooKeeper took to answer, on average since it started.',
      buildZookeeperSamples('zk_avg_latency', 1000),
    ),
    ...buildGauge('zookeeper_znodes', 'Znodes in ZooKeeper.', buildZookeeperSamples('zk_znode_count')),
    ...buildGauge(
      'zookeeper_outstanding_requests',
      'Requests that wait in ZooKeeper.',
      buildZookeeperSamples('zk_outstanding_requests'),
    ),
    ...buildGauge(
      'master_disk_free_bytes',
      'Free space on the file systems that DC/OS uses.',
      samplesPerMaster(masterHostAnswers, ({ disks }) =>
        [...new Map(disks.map(({ mount, freeKib }) => [mount, freeKib]))].map(([mountPoint, freeKib]) => [
          freeKib * 1024,
          { mount: mountPoint },
        ]),
      ),
    ),
  ]
}

const samplesPerMaster = <T>(
  answers: readonly PerNodeResult<T>[],
  buildSamples: (masterData: T) => readonly Sample[],
): readonly Sample[] =>
  answers.flatMap(answer =>
    'value' in answer
      ? buildSamples(answer.value).map(([value, labels]): Sample => [value, { master: answer.node, ...labels }])
      : [],
  )

const parseScaled = (counterText: string | undefined, divisor: number): number | undefined =>
  counterText === undefined ? undefined : Number(counterText) / divisor
