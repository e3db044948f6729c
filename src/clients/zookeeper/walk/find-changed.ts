// Finds the znodes that changed since they were read, with one small request each.
// Every change leaves a new version or zxid. So if nothing changed, the copy is the exact state at
// the last zxid before this check.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { BatchClient } from '../batch/client.ts'
import { opCodes } from '../batch/protocol.ts'
import { statBytes, znodeStatFingerprintHelpers } from '../batch/stat.ts'
import { toZookeeperError, ZookeeperConnectionLostError, zookeeperErrorCodes } from '../session/errors.ts'

/** The znodes that were read, each as its path and a 36-byte fingerprint of its stat. */
export class ZnodeStatFingerprints {
  readonly #places = new Map<ByteString, number>()
  #prints = Buffer.alloc(znodeStatFingerprintHelpers.bytes * 1024)
  #free = 0

  get paths(): IterableIterator<ByteString> {
    return this.#places.keys()
  }

  has(path: ByteString): boolean {
    return this.#places.has(path)
  }

  add(path: ByteString, stat: Buffer): void {
    const place = this.#places.get(path) ?? this.#free++
    this.#places.set(path, place)
    const at = place * znodeStatFingerprintHelpers.bytes
    if (at >= this.#prints.length) {
      const larger = Buffer.alloc(this.#prints.length * 2)
      this.#prints.copy(larger)
      this.#prints = larger
    }
    znodeStatFingerprintHelpers.write(stat, this.#prints, at)
  }

  remove(path: ByteString): void {
    this.#places.delete(path)
  }

  isUnchanged(path: ByteString, stat: Buffer): boolean {
    const place = this.#places.get(path)
    return (
      place !== undefined &&
      znodeStatFingerprintHelpers.same(stat, this.#prints, place * znodeStatFingerprintHelpers.bytes)
    )
  }
}

export interface ZnodeRecheckResult {
  readonly changed: readonly ByteString[]
  readonly gone: readonly ByteString[]
  /** The zxid of the last answer. */
  readonly last: bigint
}

/**
 * Checks every znode that was read again, and returns those that have changed or are gone.
 * @throws ZookeeperConnectionLostError, ZooKeeperError
 */
export async function findChangedZnodes(client: BatchClient, seen: ZnodeStatFingerprints): Promise<ZnodeRecheckResult> {
  await client.sync()
  const changed: ByteString[] = []
  const gone: ByteString[] = []
  let last = 0n
  const paths = seen.paths
  let hasMore = true
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const look = (path: ByteString) =>
    client.askPath(opCodes.exists, path, (error, body, zxid) => {
      if (zxid > last) last = zxid
      if (error === zookeeperErrorCodes.noNode) gone.push(path)
      else if (error === zookeeperErrorCodes.connectionLoss)
        reject(
          new ZookeeperConnectionLostError(`the connection to ${client.to} was lost at ${path} (${client.why})`, true),
        )
      else if (error !== 0) reject(toZookeeperError(error, `exists ${path}`, ''))
      else if (!seen.isUnchanged(path, body.bytes.subarray(body.at, body.at + statBytes))) changed.push(path)
    })
  const goOn = () => {
    while (hasMore && client.room > 0) {
      const next = paths.next()
      if (next.done) hasMore = false
      else look(next.value)
    }
    client.send()
    if (!hasMore && client.outstanding === 0) resolve()
  }
  await client.pumpRequests(goOn, promise)
  return { changed, gone, last }
}
