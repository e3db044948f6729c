// Finds in a tree of ZooKeeper what a recovery needs to know: whose it is, and what its Marathon knows.
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'

export interface ZookeeperTreeSummary {
  readonly clusterId: string | undefined
  readonly marathonFrameworkId: string | undefined
  /** The ids of Marathon's apps and pods. */
  readonly apps: readonly string[]
  /** The UUIDs of Marathon's instances. Each is also part of the ids of the instance's tasks. */
  readonly instances: ReadonlySet<string>
}

const uuid = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'

/** Returns the instance's UUID in an id of a Marathon task or instance. It is the last one, since app ids come first. */
export const getInstanceUuid = (id: string): string => id.match(new RegExp(uuid, 'g'))?.at(-1) ?? id

/** Marathon keeps each item in /marathon/state/CATEGORY/BUCKET/ID (mesosphere/marathon core/storage/store/impl/zk). */
const marathonItem = /^\/marathon\/state\/([\w-]+)\/[0-9a-f]+\/([^/]+)$/

export async function summarizeZookeeperTree(tree: Pick<DataTree, 'parentsFirst'>): Promise<ZookeeperTreeSummary> {
  let clusterId: string | undefined
  let marathonFrameworkId: string | undefined
  const apps: string[] = []
  const instances = new Set<string>()
  for await (const batch of tree.parentsFirst()) {
    for (const [key, { data }] of batch) {
      // Marathon deletes an item by emptying its znode, whose children are its old versions.
      if (!data?.length) continue
      if (key === '/cluster-id') clusterId = Buffer.from(data).toString('utf8').trim()
      const [, category, id = ''] = marathonItem.exec(key) ?? []
      if (category === 'apps' || category === 'pods')
        apps.push(`/${znodeKeyToPath(id).replaceAll('_', '/').replace(/^\//, '')}`)
      if (category === 'instance') instances.add(getInstanceUuid(id))
      if (category === 'framework-id')
        marathonFrameworkId = new RegExp(`${uuid}-\\d+`).exec(Buffer.from(data).toString('latin1'))?.[0]
    }
  }
  return { clusterId, marathonFrameworkId, apps, instances }
}
