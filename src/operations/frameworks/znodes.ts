// How much each SDK service keeps in ZooKeeper, how old it is, and whether a client is connected there.

import { ctimeOf, mtimeOf, ownerOf } from '../../clients/zookeeper/batch/stat.ts'
import { type SeenZnode, walkZnodes } from '../../clients/zookeeper/walk/walk.ts'
import type { World } from '../../cluster/context/world.ts'
import { serviceTop } from '../../cluster/dcos/service-name.ts'
import { withPipe } from '../../cluster/discovery/zookeeper-pipe.ts'
import { renderPath } from '../../formats/zookeeper/print-tree.ts'

export interface ServiceZnodes {
  readonly path: string
  readonly znodes: number
  readonly bytes: number
  /** ISO 8601: of the service's own znode. */
  readonly created: string
  /** ISO 8601: the last change of any data. */
  readonly changed: string
  /** Ephemeral znodes: a process holds each, such as the scheduler its lock. */
  readonly held: number
}

export interface ZnodesSeen {
  /** By what follows `/dcos-service-`. */
  readonly services: ReadonlyMap<string, ServiceZnodes>
  /** What the user of the cluster file may not read. */
  readonly unreadable: readonly string[]
  /** The last transaction that was seen. */
  readonly upTo: bigint
}

export async function serviceZnodes(world: World): Promise<ZnodesSeen> {
  const services = new Map<string, ServiceZnodes>()
  const { unreadable, bounds } = await withPipe(world, pipe =>
    walkZnodes(pipe, '/', {
      wanted: path => path.startsWith(serviceTop),
      onZnode: znode => add(services, znode),
    }),
  )
  return { services, unreadable: unreadable.map(renderPath), upTo: bounds.last }
}

function add(services: Map<string, ServiceZnodes>, { path, data, stat }: SeenZnode): void {
  if (path === '/') return
  const top = renderPath(path.split('/', 2).join('/'))
  const key = top.slice(serviceTop.length)
  const changed = new Date(mtimeOf(stat)).toISOString()
  const before = services.get(key) ?? {
    path: top,
    znodes: 0,
    bytes: 0,
    created: new Date(ctimeOf(stat)).toISOString(),
    changed,
    held: 0,
  }
  services.set(key, {
    ...before,
    znodes: before.znodes + 1,
    bytes: before.bytes + (data?.length ?? 0),
    changed: [changed, before.changed].sort()[1] ?? changed,
    held: before.held + (ownerOf(stat) === 0n ? 0 : 1),
  })
}
