// Finds out what each master holds: nothing, this cluster's data, or that of a newly installed cluster. Asks the agents
// themselves what they run, since there is no master to ask.

import { errorMessage } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { readScript } from '../../base/shell/script.ts'
import { fetchTasksFromAgent } from '../../clients/mesos/task-records.ts'
import { NodeError } from '../../clients/ssh/errors.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../../cluster/context/cluster-context.ts'
import { parseKeyValues } from '../../cluster/dcos/key-values.ts'
import type { NodeStatus } from '../../cluster/dcos/node.ts'
import { dcosZookeeperServerSettings, iamDataLocation } from '../../cluster/dcos/service-data.ts'
import { getAgentName } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { fetchNodeStatus, maxNodeStatusAgeForPlanningMs, runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import { readPreparedLogs } from '../../formats/replicated-log/prepare-for-restore.ts'
import { spillZookeeperArchive } from '../../formats/zookeeper/open-archive.ts'
import type { RestoredDataKind } from '../../plan/actions/restore.ts'
import { isIpv4Address } from '../../plan/facts/node-name.ts'
import { getTaskOutcome, type TaskRecord } from '../../plan/facts/tasks.ts'
import type { NodeName } from '../../plan/types.ts'
import { mesosIdSchema } from '../../plan/values.ts'
import type { DataOnMaster, Positioned } from './choose-data.ts'
import {
  describeEtcd,
  describeLogs,
  describeZookeeper,
  type LogsDescription,
  type SizedData,
  type ZookeeperDescription,
} from './describe-data.ts'
import { etcdDatabaseFile, readEtcdDatabase, readExactTree, streamMasterData } from './master-data.ts'

export interface SurveyedMaster {
  readonly node: NodeName
  readonly status: NodeStatus
  /** The cluster whose data the master has, by ZooKeeper's files or else by its id file. Undefined if it is empty. */
  readonly clusterId: string | undefined
  readonly zookeeper: DataOnMaster<ZookeeperDescription> | undefined
  readonly logs: DataOnMaster<LogsDescription> | undefined
  readonly etcd: DataOnMaster<SizedData> | undefined
  readonly hasIamFiles: boolean
}

const { dataDir, dataLogDir } = dcosZookeeperServerSettings

const listDataKindsScript = readScript(import.meta, 'scripts/list-data.sh')

const maxZookeeperBytes = 2 * 1024 ** 3

/** Reads one master after the other, since each one's ZooKeeper files are held in memory. */
export async function surveyMasters(ctx: ClusterContext): Promise<readonly SurveyedMaster[]> {
  const surveyedMasters: SurveyedMaster[] = []
  for (const node of listMasterNames(ctx)) surveyedMasters.push(await surveyMaster(ctx, node))
  return surveyedMasters
}

async function surveyMaster(ctx: ClusterContext, node: NodeName): Promise<SurveyedMaster> {
  const [nodeStatus, dataKindsOutput] = await Promise.all([
    fetchNodeStatus(ctx, node),
    runAsRootOnNode(ctx, node, listDataKindsScript, {
      purpose: 'listing its data',
      variables: { dataDir, dataLogDir, etcdDatabaseFile, iamRoot: iamDataLocation.root },
      timeoutMs: 30_000,
    }),
  ])
  const { getValue } = parseKeyValues(dataKindsOutput)
  const readDataCopy = async <D extends Positioned>(
    dataKind: RestoredDataKind,
    describeData: (dataStream: AsyncIterable<Uint8Array>) => Promise<D>,
  ): Promise<DataOnMaster<D> | undefined> =>
    getValue(dataKind) === undefined
      ? undefined
      : describeData(streamMasterData(ctx, node, dataKind)).then(
          dataDescription => ({ node, data: dataDescription }),
          (error: unknown) => ({ node, why: errorMessage(error), isUnread: error instanceof NodeError }),
        )
  const zookeeperCopy = await readDataCopy('zookeeper', async tarStream =>
    describeZookeeper(await readExactTree(await spillZookeeperArchive(tarStream, maxZookeeperBytes))),
  )
  const logs = await readDataCopy('replicated-log', async tarStream => describeLogs(await readPreparedLogs(tarStream)))
  const etcdCopy = await readDataCopy('etcd', async dataStream => describeEtcd(await readEtcdDatabase(dataStream)))
  const zookeeperClusterId = zookeeperCopy && 'data' in zookeeperCopy ? zookeeperCopy.data.clusterId : undefined
  return {
    node,
    status: nodeStatus,
    clusterId: zookeeperClusterId ?? nodeStatus.clusterId,
    zookeeper: zookeeperCopy,
    logs,
    etcd: etcdCopy,
    hasIamFiles: getValue('iam') !== undefined,
  }
}

export type AgentTask = Pick<TaskRecord, 'id' | 'startedAt'> & {
  readonly framework: Omit<TaskRecord['framework'], 'checkpoints'>
}

export interface SurveyedAgent {
  readonly node: NodeName
  readonly address: string
  /** Undefined if the login failed. */
  readonly installation: { readonly version: string | undefined; readonly clusterId: string | undefined } | undefined
  /** The answer of its Mesos agent, or why there is none. */
  readonly mesos: { readonly id: string | undefined; readonly tasks: readonly AgentTask[] } | { readonly why: string }
}

/** @param hostnames the agents' host names in the registries, which on DC/OS are their addresses */
export function surveyAgents(ctx: ClusterContext, hostnames: readonly string[]): Promise<readonly SurveyedAgent[]> {
  const agentAddresses = [...new Set([...Object.keys(ctx.file.nodes), ...hostnames])]
  return mapParallel(agentAddresses, maxParallelNodes, address => surveyAgent(ctx, address))
}

async function surveyAgent(ctx: ClusterContext, address: string): Promise<SurveyedAgent> {
  const node = getAgentName(ctx, { address, id: address })
  let installation: SurveyedAgent['installation']
  if (!isIpv4Address(address)) return { node, address, installation, mesos: { why: 'its address is unknown' } }
  try {
    ctx.addAgents([{ name: node, address }])
    const { version, clusterId } = await fetchNodeStatus(ctx, node, maxNodeStatusAgeForPlanningMs)
    installation = { version, clusterId }
    const { id, tasks: allTasks } = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent'))
    const runningTasks = allTasks.filter(task => getTaskOutcome(task) === 'running')
    return { node, address, installation, mesos: { id: mesosIdSchema.safeParse(id).data, tasks: runningTasks } }
  } catch (error) {
    return { node, address, installation, mesos: { why: errorMessage(error) } }
  }
}
