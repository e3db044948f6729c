// The gauges that tell a service that has lost a server from one that has lost its quorum.

import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { getMasterHealth } from '../../cluster/discovery/mesos/master-health.ts'
import { enableLongerResponseCaching } from '../../cluster/discovery/request-cache.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { PrometheusMetric } from '../../formats/prometheus.ts'
import { countMesosQuorum, getMesosMasterState, type Quorum } from '../quorum.ts'
import { isStandaloneAmongOthers } from '../status/cluster-status.ts'
import type { HealthCheck } from './health-check.ts'
import { queryEach } from './health-check-data.ts'

interface ServiceQuorum extends Omit<Quorum, 'state'> {
  readonly service: 'zookeeper' | 'mesos'
  /** False also if that is unknown. */
  readonly isUp: boolean
}

/** Returns the gauges of each service whose quorum one of these checks is about. */
export async function collectQuorumGauges(
  ctx: ClusterContext,
  checks: readonly HealthCheck[],
): Promise<readonly PrometheusMetric[]> {
  // The checks send the same requests at the same time.
  enableLongerResponseCaching(ctx)
  const askers = checks.map(({ id }) => askerByCheckId[id]).filter(ask => ask !== undefined)
  const quorums = await Promise.all(askers.map(ask => ask(ctx)))
  if (quorums.length === 0) return []

  const labels = { cluster: ctx.file.cluster.name, cluster_id: ctx.file.cluster.id }
  return [
    {
      name: 'dcosctl_quorum_up',
      help: '1 if the service has a quorum and a leader; 0 if it has not, or if that is unknown.',
      samples: quorums.map(({ service, isUp }) => ({ value: Number(isUp), labels: { ...labels, service } })),
    },
    {
      name: 'dcosctl_quorum_servers',
      help: 'Its servers that serve, that are down, and that could not be asked.',
      samples: quorums.flatMap(({ service, serving, unknown, of }) =>
        Object.entries({ serving, down: of - serving - unknown, unknown }).map(([state, value]) => ({
          value,
          labels: { ...labels, service, state },
        })),
      ),
    },
  ]
}

/**
 * A ZooKeeper server serves only while it has a leader with a quorum, so one that serves proves it. Counting a majority
 * would be wrong with observers, with weights, and with a connection string that names only some of the servers.
 */
async function askZookeeper(ctx: ClusterContext): Promise<ServiceQuorum> {
  const names = listMasterNames(ctx)
  const modes = await queryEach(names, async name => (await fetchZookeeperState(ctx, name)).mode)

  const serving = modes.filter(mode => 'value' in mode && !isStandaloneAmongOthers(mode, names)).length
  const unknown = modes.filter(mode => 'trouble' in mode && !mode.isDown).length
  return { service: 'zookeeper', isUp: serving > 0, serving, unknown, of: names.length }
}

async function askMesos(ctx: ClusterContext): Promise<ServiceQuorum> {
  const names = listMasterNames(ctx)
  const states = await queryEach(names, async name =>
    getMesosMasterState(await getMasterHealth(ctx, name), names.length),
  )

  const { state, ...counts } = countMesosQuorum(states)
  return { service: 'mesos', isUp: state === 'up', ...counts }
}

const askerByCheckId: Readonly<Record<string, (ctx: ClusterContext) => Promise<ServiceQuorum>>> = {
  'zookeeper-quorum': askZookeeper,
  'one-mesos-leader': askMesos,
}
