// Finds out what each master holds: nothing, this cluster's data, or that of a newly installed cluster.

import { errorMessage } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { parseKeyValues } from '../../cluster/dcos/key-values.ts'
import type { NodeStatus } from '../../cluster/dcos/node.ts'
import { dcosZookeeperServerSettings, iamDataLocation } from '../../cluster/dcos/service-data.ts'
import { fetchNodeStatus, runAsRootOnNode } from '../../cluster/discovery/node.ts'
import { loadDataFilesInMemory } from '../../cluster/discovery/zookeeper-copy.ts'
import { readPreparedLogs } from '../../formats/replicated-log/prepare-for-restore.ts'
import type { RestoredDataKind } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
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
  const masters: SurveyedMaster[] = []
  for (const node of listMasterNames(ctx)) masters.push(await surveyMaster(ctx, node))
  return masters
}

async function surveyMaster(ctx: ClusterContext, node: NodeName): Promise<SurveyedMaster> {
  const [status, listed] = await Promise.all([
    fetchNodeStatus(ctx, node),
    runAsRootOnNode(ctx, node, listDataKindsScript, {
      purpose: 'listing its data',
      variables: { dataDir, dataLogDir, etcdDatabaseFile, iamRoot: iamDataLocation.root },
      timeoutMs: 30_000,
    }),
  ])
  const { value } = parseKeyValues(listed)
  const read = async <D extends Positioned>(
    what: RestoredDataKind,
    describe: (bytes: AsyncIterable<Uint8Array>) => Promise<D>,
  ): Promise<DataOnMaster<D> | undefined> =>
    value(what) === undefined
      ? undefined
      : describe(streamMasterData(ctx, node, what)).then(
          data => ({ node, data }),
          (error: unknown) => ({ node, why: errorMessage(error) }),
        )
  const zookeeper = await read('zookeeper', async tar =>
    describeZookeeper(await readExactTree(await loadDataFilesInMemory(tar, maxZookeeperBytes))),
  )
  const logs = await read('replicated-log', async tar => describeLogs(await readPreparedLogs(tar)))
  const etcd = await read('etcd', async bytes => describeEtcd(await readEtcdDatabase(bytes)))
  const inTree = zookeeper && 'data' in zookeeper ? zookeeper.data.clusterId : undefined
  return {
    node,
    status,
    clusterId: inTree ?? status.clusterId,
    zookeeper,
    logs,
    etcd,
    hasIamFiles: value('iam') !== undefined,
  }
}
