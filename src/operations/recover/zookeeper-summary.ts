// Finds in a tree of ZooKeeper what a recovery needs to know: whose it is, and what its Marathon knows.
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'

export interface ZookeeperTreeSummary {
  readonly clusterId: string | undefined
  readonly marathonFrameworkId: string | undefined
  /** The ids of Marathon's apps and pods. */
  readonly apps: readonly string[]
  /** The ids of the tasks that Marathon knows. */
  readonly tasks: ReadonlySet<string>
}

const uuid = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'

/** Returns the instance's UUID in the id of a Marathon task. It is the last one, since app ids come first. */
export const getInstanceUuid = (id: string): string => id.match(new RegExp(uuid, 'g'))?.at(-1) ?? id

/**
 * Returns the ids of the tasks in an instance's JSON. Marathon ends every other task, also a later one of the same
 * instance (mesosphere/marathon TaskStatusUpdateProcessorImpl.scala).
 */
export const listTaskIdsOfInstance = (data: Uint8Array): readonly string[] =>
  [
    ...Buffer.from(data)
      .toString('utf8')
      .matchAll(/"taskId":"([^"]*)"/g),
  ].map(([, id = '']) => id)

/** Marathon keeps each item in /marathon/state/CATEGORY/BUCKET/ID (mesosphere/marathon core/storage/store/impl/zk). */
const marathonItem = /^\/marathon\/state\/([\w-]+)\/[0-9a-f]+\/([^/]+)$/

export async function summarizeZookeeperTree(tree: Pick<DataTree, 'parentsFirst'>): Promise<ZookeeperTreeSummary> {
  let clusterId: string | undefined
  let marathonFrameworkId: string | undefined
  const apps: string[] = []
  const tasks = new Set<string>()
  for await (const batch of tree.parentsFirst()) {
    for (const [key, { data }] of batch) {
      // Marathon deletes an item by emptying its znode, whose children are its old versions.
      if (!data?.length) continue
      if (key === '/cluster-id') clusterId = Buffer.from(data).toString('utf8').trim()
      const [, category, id = ''] = marathonItem.exec(key) ?? []
      if (category === 'apps' || category === 'pods')
        apps.push(`/${znodeKeyToPath(id).replaceAll('_', '/').replace(/^\//, '')}`)
      if (category === 'instance') for (const task of listTaskIdsOfInstance(data)) tasks.add(task)
      if (category === 'framework-id')
        marathonFrameworkId = new RegExp(`${uuid}-\\d+`).exec(Buffer.from(data).toString('latin1'))?.[0]
    }
  }
  return { clusterId, marathonFrameworkId, apps, tasks }
}
