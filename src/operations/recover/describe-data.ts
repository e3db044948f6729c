// Reduces a copy of ZooKeeper, of the replicated logs or of etcd to what the plan of a recovery needs.
import { type MemberList, readMemberLists } from '../../cluster/dcos/member-lists.ts'
import { listJsonTexts, readSchedulerZnodesOfTree } from '../../cluster/dcos/scheduler-znodes.ts'
import { toAppId } from '../../cluster/dcos/volumes.ts'
import { summarizeEtcdSnapshot } from '../../formats/etcd/snapshot.ts'
import { diffRegistries } from '../../formats/replicated-log/compare-registries.ts'
import { type AgentOutOfService, listAgentsOutOfService } from '../../formats/replicated-log/out-of-service.ts'
import { getRegistryLogEnd, type PreparedLogs } from '../../formats/replicated-log/prepare-for-restore.ts'
import {
  type RegistrySummary,
  readRegistryLeaderId,
  registryVariableName,
} from '../../formats/replicated-log/registry.ts'
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import type { InspectedZookeeperState } from '../../formats/zookeeper/inspect.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import { measureRestoreSnapshot } from '../../formats/zookeeper/restore-snapshot.ts'
import type { SchedulerZnode } from '../../plan/volumes.ts'
import { getEtcdRequiredKib } from '../restore/etcd/plan-etcd.ts'
import { summarizeRegistryInLogs } from '../restore/replicated-log/preview.ts'
import { pickZnodeSample } from '../restore/zookeeper/sample.ts'
import type { Positioned } from './choose-data.ts'

export interface SizedData extends Positioned {
  /** The free space that each master needs for it. */
  readonly roomKib: number
}

export interface ZookeeperDescription extends SizedData, ZookeeperTreeSummary {
  readonly sample: Awaited<ReturnType<typeof pickZnodeSample>>
  readonly memberLists: readonly MemberList[]
  readonly schedulerZnodes: readonly SchedulerZnode[]
}

export interface LogsDescription extends SizedData {
  readonly agents: RegistrySummary['agents']
  readonly outOfService: readonly AgentOutOfService[]
  readonly registry: RegistrySummary | undefined
  readonly leaderId: string | undefined
}

const spareKib = 64 * 1024

export const describeZookeeper = async ({ zxid, state }: InspectedZookeeperState): Promise<ZookeeperDescription> => ({
  ...(await summarizeZookeeperTree(state)),
  position: zxid,
  roomKib: (await measureRestoreSnapshot(state)).maxSnapshotKib,
  sample: await pickZnodeSample(state),
  memberLists: await readMemberLists(state),
  schedulerZnodes: await readSchedulerZnodesOfTree(state),
})

export function describeLogs(logsByName: PreparedLogs): LogsDescription {
  const registrySummary = summarizeRegistryInLogs(logsByName)
  const registryVariable = logsByName.get('replicated_log')?.replica.variables.get(registryVariableName)
  const totalLogFileBytes = [...logsByName.values()]
    .flatMap(({ files }) => [...files.values()])
    .reduce((byteCountSoFar, fileContent) => byteCountSoFar + fileContent.length, 0)
  return {
    position: BigInt(getRegistryLogEnd(logsByName)),
    roomKib: Math.ceil(totalLogFileBytes / 1024) + spareKib,
    agents: registrySummary?.agents ?? [],
    outOfService: registrySummary ? listAgentsOutOfService(registrySummary) : [],
    registry: registrySummary,
    leaderId: registryVariable && readRegistryLeaderId(registryVariable),
  }
}

/**
 * Returns true if a copy of the logs at a lower position has nothing that the backup lacks. A standby learns of a missed
 * write only with the next one, so that is an ordinary state. A restore would have brought another leader.
 */
export function onlyLagsBehind(copy: LogsDescription, backupLogs: LogsDescription): boolean {
  if (!copy.registry || !backupLogs.registry) return false
  const { missing, stale } = diffRegistries(copy.registry, backupLogs.registry)
  return missing.length + stale.length === 0 || (copy.leaderId !== undefined && copy.leaderId === backupLogs.leaderId)
}

export function describeEtcd(snapshot: Buffer): SizedData {
  const { revision } = summarizeEtcdSnapshot(snapshot)
  return { position: BigInt(revision), roomKib: getEtcdRequiredKib(snapshot.length) }
}

export interface ZookeeperTreeSummary {
  readonly clusterId: string | undefined
  readonly marathonFrameworkId: string | undefined
  /** The ids of Marathon's apps and pods. */
  readonly appIds: readonly string[]
  /** The ids of the tasks that Marathon knows. */
  readonly tasks: ReadonlySet<string>
  /** When a znode was last written, in seconds since 1970. */
  readonly writtenAt: number
}

const uuid = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'

/** Returns the instance's UUID in the id of a Marathon task. It is the last one, since app ids come first. */
export const getInstanceUuid = (taskId: string): string => taskId.match(new RegExp(uuid, 'g'))?.at(-1) ?? taskId

/** Marathon keeps each item in /marathon/state/CATEGORY/BUCKET/ID (mesosphere/marathon core/storage/store/impl/zk). */
const marathonItem = /^\/marathon\/state\/([\w-]+)\/[0-9a-f]+\/([^/]+)$/

export async function summarizeZookeeperTree(tree: Pick<DataTree, 'parentsFirst'>): Promise<ZookeeperTreeSummary> {
  let clusterId: string | undefined
  let marathonFrameworkId: string | undefined
  let writtenAtMs = 0
  const appIds: string[] = []
  const marathonTaskIds = new Set<string>()
  for await (const znodeBatch of tree.parentsFirst()) {
    for (const [znodeKey, { data, mtime }] of znodeBatch) {
      writtenAtMs = Math.max(writtenAtMs, mtime)
      // Marathon deletes an item by emptying its znode, whose children are its old versions.
      if (!data?.length) continue
      if (znodeKey === '/cluster-id') clusterId = Buffer.from(data).toString('utf8').trim()
      const [, marathonCategory, marathonItemId = ''] = marathonItem.exec(znodeKey) ?? []
      if (marathonCategory === 'apps' || marathonCategory === 'pods')
        appIds.push(toAppId(znodeKeyToPath(marathonItemId).replace(/^_/, '')))
      if (marathonCategory === 'instance')
        for (const taskId of listJsonTexts(Buffer.from(data).toString(), 'taskId')) marathonTaskIds.add(taskId)
      if (marathonCategory === 'framework-id')
        marathonFrameworkId = new RegExp(`${uuid}-\\d+`).exec(Buffer.from(data).toString('latin1'))?.[0]
    }
  }
  return { clusterId, marathonFrameworkId, appIds, tasks: marathonTaskIds, writtenAt: writtenAtMs / 1000 }
}
