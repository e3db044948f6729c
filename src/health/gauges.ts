// Exports metrics that the health checks already collect as Prometheus gauges.
import type { PrometheusMetric } from '../formats/prometheus.ts'
import { findMesosLeaderMetrics } from './answers.ts'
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
  const gauges: PrometheusMetric[] = []
  const measureAndKeep = async (sources: HealthCheckDataSource) => {
    gauges.push(...(await collectGauges(sources)))
    await saveMetrics?.(sources)
  }
  return { gauges, history: { ...history, saveMetrics: measureAndKeep } }
}

/** Builds the gauges. Services that didn't answer are left out; a check reports why. */
async function collectGauges(sources: HealthCheckDataSource): Promise<readonly PrometheusMetric[]> {
  const { ctx, mesos, zookeeper, masterHosts } = sources
  const [metrics, servers, hosts] = await Promise.all([mesos(), zookeeper(), masterHosts()])
  const leader = findMesosLeaderMetrics(metrics)
  const leaderMetric = (name: string) => leader?.[`master/${name}`]
  const serverSamples = (key: string, scale = 1): readonly Sample[] =>
    samplesPerMaster(servers, counters => [[parseScaled(counters.get(key), scale), {}]])
  const { name: cluster, id } = ctx.file.cluster
  const buildGauge = (name: string, help: string, samples: readonly Sample[]): readonly PrometheusMetric[] => {
    const validSamples = samples.flatMap(([value, labels]) =>
      value === undefined || !Number.isFinite(value) ? [] : [{ value, labels: { cluster, cluster_id: id, ...labels } }],
    )
    return validSamples.length === 0 ? [] : [{ name: `dcosctl_${name}`, help, samples: validSamples }]
  }
  return [
    ...buildGauge('resources_used_ratio', 'Share of what all agents offer that is in use, from 0 to 1.', [
      [leaderMetric('cpus_percent'), { resource: 'cpus' }],
      [leaderMetric('mem_percent'), { resource: 'memory' }],
      [leaderMetric('disk_percent'), { resource: 'disk' }],
    ]),
    ...buildGauge('tasks_running', 'Tasks that run, of all frameworks.', [[leaderMetric('tasks_running'), {}]]),
    ...buildGauge(
      'agents',
      'Agents by state.',
      ['connected', 'disconnected', 'unreachable'].map(state => [leaderMetric(`slaves_${state}`), { state }]),
    ),
    ...buildGauge(
      'zookeeper_average_latency_seconds',
      'How long ZooKeeper took to answer, on average since it started.',
      serverSamples('zk_avg_latency', 1000),
    ),
    ...buildGauge('zookeeper_znodes', 'Znodes in ZooKeeper.', serverSamples('zk_znode_count')),
    ...buildGauge(
      'zookeeper_outstanding_requests',
      'Requests that wait in ZooKeeper.',
      serverSamples('zk_outstanding_requests'),
    ),
    ...buildGauge(
      'master_disk_free_bytes',
      'Free space on the file systems that DC/OS uses.',
      samplesPerMaster(hosts, ({ disks }) =>
        [...new Map(disks.map(({ mount, freeKib }) => [mount, freeKib]))].map(([mount, kib]) => [
          kib * 1024,
          { mount },
        ]),
      ),
    ),
  ]
}

const samplesPerMaster = <T>(
  answers: readonly PerNodeResult<T>[],
  samples: (value: T) => readonly Sample[],
): readonly Sample[] =>
  answers.flatMap(answer =>
    'value' in answer
      ? samples(answer.value).map(([value, labels]): Sample => [value, { master: answer.node, ...labels }])
      : [],
  )

const parseScaled = (text: string | undefined, scale: number): number | undefined =>
  text === undefined ? undefined : Number(text) / scale
