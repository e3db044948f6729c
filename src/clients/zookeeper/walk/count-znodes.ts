// Counts the applications' znodes on a server, without reading their data.
import { ignoreMissing } from '../../../base/errors.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { LastingZnodeTracker, type SeenZnode } from '../../../formats/zookeeper/lasting-znodes.ts'
import { getTopLevelPath, isApplicationPath, listAncestors } from '../../../formats/zookeeper/znode-path.ts'
import type { BatchClient } from '../batch/client.ts'
import { opCodes } from '../batch/protocol.ts'
import { readChildCount, readCreatedChildCount, readDataLength, readEphemeralOwner } from '../batch/stat.ts'
import { NoAuthError, NoNodeError } from '../session/errors.ts'

/** Returns the number of all znodes below the client's root. Servers before 3.6 hang up on this request. */
export const countDescendants = (client: BatchClient): Promise<number> =>
  client
    .call(opCodes.getAllChildrenNumber, 'count /', writer => writer.string('/'))
    .then(
      reader => reader.int(),
      (error: unknown) => (error instanceof NoNodeError ? 0 : Promise.reject(error)),
    )

export interface WalkedCount {
  readonly tree: LastingZnodeTracker
  /** The top-level znodes that may have more: they are too large, or an ACL has kept the walk out. */
  readonly unfinished: ReadonlySet<ByteString>
}

interface Visited extends SeenZnode {
  readonly path: ByteString
  readonly childCount: number
}

const maxRequestsAtOnce = 500

async function askAll<T, R>(items: readonly T[], ask: (item: T) => Promise<readonly R[]>): Promise<readonly R[]> {
  const answers: (readonly R[])[] = []
  for (let from = 0; from < items.length; from += maxRequestsAtOnce)
    answers.push(...(await Promise.all(items.slice(from, from + maxRequestsAtOnce).map(ask))))
  return answers.flat()
}

/**
 * Walks the tree level by level, and looks at no more than `maxVisits` znodes. It leaves the largest top-level znodes
 * first, so that a large application hides no small one. Returns undefined if it can't even see all of those.
 * @param alsoWanted paths that it looks for in any case
 * @throws ZooKeeperError
 */
export async function countLastingZnodes(
  client: BatchClient,
  maxVisits: number,
  alsoWanted: readonly ByteString[] = [],
): Promise<WalkedCount | undefined> {
  const unfinished = new Set<ByteString>()
  const ask = (opCode: number, path: ByteString) =>
    ignoreMissing(
      client.call(opCode, `count ${path}`, writer => writer.string(path).boolean(false)),
      error => error instanceof NoNodeError,
    ).catch((error: unknown) => {
      if (!(error instanceof NoAuthError)) throw error
      unfinished.add(getTopLevelPath(path))
      return 'refused' as const
    })
  const visit = async (path: ByteString): Promise<readonly Visited[]> => {
    const reply = await ask(opCodes.exists, path)
    if (reply === 'refused') return [{ path, isEphemeral: false, isEmptied: false, childCount: 0 }]
    return reply ? [toVisited(path, reply.bytes.subarray(reply.pos, reply.end))] : []
  }
  const listChildren = async ({ path }: Pick<Visited, 'path'>): Promise<readonly ByteString[]> => {
    const reply = await ask(opCodes.getChildren, path)
    const names = reply === 'refused' ? [] : (reply?.vector(() => reply.string()) ?? [])
    return names.map(name => `${path === '/' ? '' : path}/${name}`)
  }

  await client.sync()
  let level: readonly ByteString[] = (await listChildren({ path: '/' })).filter(path =>
    isApplicationPath(path, client.chroot),
  )
  if (unfinished.size > 0 || level.length > maxVisits) return undefined

  const seen = new Map<ByteString, SeenZnode>()
  while (level.length > 0) {
    const visited = await askAll(level, visit)
    for (const znode of visited) seen.set(znode.path, znode)
    level = await askAll(chooseParents(visited, maxVisits - seen.size, unfinished), listChildren)
  }

  const unseen = alsoWanted.flatMap(path => [...listAncestors(path), path]).filter(path => !seen.has(path))
  const wanted = [...new Set(unseen)].filter(path => unfinished.has(getTopLevelPath(path)))
  for (const znode of await askAll(wanted, visit)) seen.set(znode.path, znode)

  const tree = new LastingZnodeTracker(client.chroot)
  tree.addSeen(seen)
  return { tree, unfinished }
}

function toVisited(path: ByteString, stat: Buffer): Visited {
  const childCount = readChildCount(stat)
  const isEmptied = childCount === 0 && readDataLength(stat) <= 0 && readCreatedChildCount(stat) > 0
  return { path, childCount, isEmptied, isEphemeral: readEphemeralOwner(stat) !== 0n }
}

/** Returns the parents whose children can still be visited, and adds the top-level znodes of the others to `unfinished`. */
function chooseParents(level: readonly Visited[], visitsLeft: number, unfinished: Set<ByteString>): readonly Visited[] {
  const withChildren = level.filter(({ childCount }) => childCount > 0)
  const groups = [...Map.groupBy(withChildren, ({ path }) => getTopLevelPath(path))]
    .map(([topLevel, parents]) => ({ topLevel, parents, cost: parents.reduce((sum, one) => sum + one.childCount, 0) }))
    .toSorted((a, b) => a.cost - b.cost)

  let left = visitsLeft
  return groups.flatMap(({ topLevel, parents, cost }) => {
    if (cost > left) unfinished.add(topLevel)
    if (unfinished.has(topLevel)) return []
    left -= cost
    return parents
  })
}
