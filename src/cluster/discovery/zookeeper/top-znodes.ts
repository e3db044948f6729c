// Reads the top of the tree, and creates the chroot of a connection string where it is missing.

import { ignoreMissing } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { NodeExistsError } from '../../../clients/zookeeper/session/errors.ts'
import { isTopLevelApplicationPath, listAncestors } from '../../../formats/zookeeper/znode-path.ts'
import { getChroot } from '../../config/connect.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { withZookeeperSession } from './zookeeper-session.ts'

/** Returns the paths directly below `/` that belong to neither ZooKeeper nor dcosctl, or undefined if the chroot is missing. */
export async function listTopLevelZnodes(ctx: ClusterContext): Promise<readonly string[] | undefined> {
  const rootChildNames = await withZookeeperSession(ctx, async session => {
    await session.sync()
    return (await session.exists('/')) && session.children('/')
  })
  const paths = rootChildNames?.map(childName => `/${childName}`)
  return paths?.filter(path => isTopLevelApplicationPath(path, getChroot(ctx.file))).toSorted()
}

const withSessionAtRoot: typeof withZookeeperSession = (ctx, work) => withZookeeperSession(ctx, work, { chroot: '' })

export const missingChrootSuggestion = suggest`if its data is lost:  dcosctl restore latest --only zookeeper --plan`

/** The lock is below the chroot, so a restore into an empty ensemble has to create that first. */
export async function createChrootIfMissing(ctx: ClusterContext): Promise<void> {
  const chroot = getChroot(ctx.file)
  if (chroot === '') return
  await withSessionAtRoot(ctx, async session => {
    for (const chrootOrAncestorPath of [...listAncestors(chroot), chroot]) {
      if (await session.exists(chrootOrAncestorPath)) continue
      await ignoreMissing(
        session.create(chrootOrAncestorPath, Buffer.alloc(0), 'persistent'),
        error => error instanceof NodeExistsError,
      )
    }
  })
}

/** Returns the ensemble's `server.N` lines. Before ZooKeeper 3.5, and on a standalone server, there are none. */
export const readServerLines = (ctx: ClusterContext): Promise<readonly string[]> =>
  withSessionAtRoot(ctx, async session => {
    const configZnode = (await session.exists('/zookeeper/config')) && (await session.get('/zookeeper/config'))
    return String(configZnode?.data ?? '')
      .split('\n')
      .filter(configLine => configLine.startsWith('server.'))
  })
