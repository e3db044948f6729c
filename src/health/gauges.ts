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
export function addPrometheusGaugeCollection({ keep, ...past }: CheckHistory): {
  readonly gauges: PrometheusMetric[]
  readonly history: CheckHistory
} {
  const gauges: PrometheusMetric[] = []
  const measured = async (sources: HealthCheckDataSource) => {
    gauges.push(...(await collectGauges(sources)))
    await keep?.(sources)
  }
  return { gauges, history: { ...past, keep: measured } }
}

/** Builds the gauges. Services that didn't answer are left out; a check reports why. */
async function collectGauges(sources: HealthCheckDataSource): Promise<readonly PrometheusMetric[]> {
  const { ctx, mesos, zookeeper, masterHosts } = sources
  const [metrics, servers, hosts] = await Promise.all([mesos(), zookeeper(), masterHosts()])
  const leader = findMesosLeaderMetrics(metrics)
  const ofLeader = (name: string) => leader?.[`master/${name}`]
  const ofServers = (key: string, scale = 1): readonly Sample[] =>
    samplesPerMaster(servers, counters => [[parseScaled(counters.get(key), scale), {}]])
  const { name: cluster, id } = ctx.file.cluster
  const gauge = (name: string, help: string, samples: readonly Sample[]): readonly PrometheusMetric[] => {
    const known = samples.flatMap(([value, labels]) =>
      value === undefined || !Number.isFinite(value) ? [] : [{ value, labels: { cluster, cluster_id: id, ...labels } }],
    )
    return known.length === 0 ? [] : [{ name: `dcosctl_${name}`, help, samples: known }]
  }
  return [
    ...gauge('resources_used_ratio', 'Share of what all agents offer that is in use, from 0 to 1.', [
      [ofLeader('cpus_percent'), { resource: 'cpus' }],
      [ofLeader('mem_percent'), { resource: 'memory' }],
      [ofLeader('disk_percent'), { resource: 'disk' }],
    ]),
    ...gauge('tasks_running', 'Tasks that run, of all frameworks.', [[ofLeader('tasks_running'), {}]]),
    ...gauge(
      'agents',
      'Agents by state.',
      ['connected', 'disconnected', 'unreachable'].map(state => [ofLeader(`slaves_${state}`), { state }]),
    ),
    ...gauge(
      'zookeeper_average_latency_seconds',
      'How long ZooKeeper took to answer, on average since it started.',
      ofServers('zk_avg_latency', 1000),
    ),
    ...gauge('zookeeper_znodes', 'Znodes in ZooKeeper.', ofServers('zk_znode_count')),
    ...gauge(
      'zookeeper_outstanding_requests',
      'Requests that wait in ZooKeeper.',
      ofServers('zk_outstanding_requests'),
    ),
    ...gauge(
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
