// Reads the top of the tree, and creates the chroot of a connection string where it is missing.

import { ignoreMissing } from '../../base/errors.ts'
import { NodeExistsError } from '../../clients/zookeeper/session/errors.ts'
import { openZookeeperSession, type ZookeeperSession } from '../../clients/zookeeper/session/session.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { buildZookeeperSessionOptions } from './zookeeper-session.ts'

/** Returns the paths directly below `/` that belong to neither ZooKeeper nor dcosctl, or undefined if the chroot is missing. */
export async function listTopLevelZnodes(ctx: ClusterContext): Promise<readonly string[] | undefined> {
  const names = await withSession(ctx, async session => {
    await session.sync()
    return (await session.exists('/')) && session.children('/')
  })
  const own = ctx.file.connect?.chroot === undefined ? ['dcosctl', 'zookeeper'] : ['dcosctl']
  return names?.flatMap(name => (own.includes(name) ? [] : [`/${name}`])).toSorted()
}

export const missingChrootHint = 'if its data is lost:  dcosctl restore latest --only zookeeper --plan'

/** The lock is below the chroot, so a restore into an empty ensemble has to create that first. */
export async function createChrootIfMissing(ctx: ClusterContext): Promise<void> {
  const names = ctx.file.connect?.chroot?.split('/').slice(1)
  if (!names) return
  await withSession(withoutChroot(ctx), async session => {
    for (const path of names.map((_, at) => `/${names.slice(0, at + 1).join('/')}`)) {
      if (await session.exists(path)) continue
      await ignoreMissing(
        session.create(path, Buffer.alloc(0), 'persistent'),
        error => error instanceof NodeExistsError,
      )
    }
  })
}

/** Returns the ensemble's `server.N` lines. Before ZooKeeper 3.5, and on a standalone server, there are none. */
export const readServerLines = (ctx: ClusterContext): Promise<readonly string[]> =>
  withSession(withoutChroot(ctx), async session => {
    const config = (await session.exists('/zookeeper/config')) && (await session.get('/zookeeper/config'))
    return String(config?.data ?? '')
      .split('\n')
      .filter(line => line.startsWith('server.'))
  })

const withoutChroot = (ctx: ClusterContext): ClusterContext => ({
  ...ctx,
  file: { ...ctx.file, ...(ctx.file.connect && { connect: { ...ctx.file.connect, chroot: undefined } }) },
})

async function withSession<T>(ctx: ClusterContext, work: (session: ZookeeperSession) => Promise<T>): Promise<T> {
  const session = await openZookeeperSession(await buildZookeeperSessionOptions(ctx))
  try {
    return await work(session)
  } finally {
    await session.close()
  }
}
