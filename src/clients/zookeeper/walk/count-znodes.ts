// Counts the applications' znodes on a server, without reading their data.
import { ignoreMissing } from '../../../base/errors.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { isApplicationPath } from '../../../formats/zookeeper/znode-path.ts'
import type { BatchClient } from '../batch/client.ts'
import { opCodes } from '../batch/protocol.ts'
import { readChildCount, readEphemeralOwner } from '../batch/stat.ts'
import { NoAuthError, NoNodeError } from '../session/errors.ts'

/** Returns the number of all znodes below the client's root. Servers before 3.6 hang up on this request. */
export const countDescendants = (client: BatchClient): Promise<number> =>
  client
    .call(opCodes.getAllChildrenNumber, 'count /', writer => writer.string('/'))
    .then(
      reader => reader.int(),
      (error: unknown) => (error instanceof NoNodeError ? 0 : Promise.reject(error)),
    )

/** Returns the applications' znodes directly below the client's root, or undefined if that can't be listed. */
export async function listTopLevelPaths(client: BatchClient): Promise<readonly ByteString[] | undefined> {
  const reader = await ignoreMissing(
    client.call(opCodes.getChildren, 'list /', writer => writer.string('/').boolean(false)),
    error => error instanceof NoNodeError || error instanceof NoAuthError,
  )
  return reader?.vector(() => `/${reader.string()}`)?.filter(path => isApplicationPath(path, client.chroot))
}

export interface WalkedCount {
  /** The znodes that were seen, and are not ephemeral. */
  readonly lasting: number
  /** Those of them that have an ephemeral child, and so may be containers. */
  readonly aboveEphemerals: number
  /** False if there may be more: the walk has stopped early, or an ACL has kept it out. */
  readonly isComplete: boolean
}

const maxRequestsAtOnce = 500

/**
 * Walks the tree from the top, until it has found `enough` lasting znodes or looked at `maxVisits`.
 * @throws ZooKeeperError
 */
export async function countLastingZnodes(client: BatchClient, enough: number, maxVisits: number): Promise<WalkedCount> {
  const ask = (opCode: number, path: ByteString) =>
    ignoreMissing(
      client.call(opCode, `count ${path}`, writer => writer.string(path).boolean(false)),
      error => error instanceof NoNodeError,
    )
  const queue: ByteString[] = ['/']
  const parentsOfEphemerals = new Set<ByteString>()
  let [visited, lasting, wasKeptOut] = [0, 0, false]
  const visit = async (path: ByteString) => {
    const reply = await ask(opCodes.exists, path)
    const stat = reply?.bytes.subarray(reply.pos, reply.end)
    if (!stat) return
    if (readEphemeralOwner(stat) !== 0n) return void parentsOfEphemerals.add(path.slice(0, path.lastIndexOf('/')))
    if (path !== '/') lasting++
    const children = readChildCount(stat) > 0 ? await ask(opCodes.getChildren, path) : undefined
    for (const name of children?.vector(() => children.string()) ?? []) {
      const childPath = `${path === '/' ? '' : path}/${name}`
      if (isApplicationPath(childPath, client.chroot)) queue.push(childPath)
    }
  }
  const noteRefusal = (error: unknown) => {
    if (!(error instanceof NoAuthError)) throw error
    wasKeptOut = true
  }
  await client.sync()
  while (visited < queue.length && visited < maxVisits && lasting < enough) {
    const paths = queue.slice(visited, visited + maxRequestsAtOnce)
    visited += paths.length
    await Promise.all(paths.map(path => visit(path).catch(noteRefusal)))
  }
  parentsOfEphemerals.delete('')
  return { lasting, aboveEphemerals: parentsOfEphemerals.size, isComplete: visited === queue.length && !wasKeptOut }
}
