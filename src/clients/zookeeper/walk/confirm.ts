// Finds the znodes that changed since they were read, with one small request each.
// Every change leaves a new version or zxid. So if nothing changed, the copy is the exact state at
// the last zxid before this check.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { BatchClient } from '../batch/client.ts'
import { op } from '../batch/protocol.ts'
import { fingerprints, statBytes } from '../batch/stat.ts'
import { ConnectionLost, code, errorOf } from '../session/errors.ts'

/** The znodes that were read, each as its path and a 36-byte fingerprint of its stat. */
export class SeenZnodes {
  readonly #places = new Map<ByteString, number>()
  #prints = Buffer.alloc(fingerprints.bytes * 1024)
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
    const at = place * fingerprints.bytes
    if (at >= this.#prints.length) {
      const larger = Buffer.alloc(this.#prints.length * 2)
      this.#prints.copy(larger)
      this.#prints = larger
    }
    fingerprints.write(stat, this.#prints, at)
  }

  remove(path: ByteString): void {
    this.#places.delete(path)
  }

  isStill(path: ByteString, stat: Buffer): boolean {
    const place = this.#places.get(path)
    return place !== undefined && fingerprints.same(stat, this.#prints, place * fingerprints.bytes)
  }
}

export interface Confirmed {
  readonly changed: readonly ByteString[]
  readonly gone: readonly ByteString[]
  /** The zxid of the last answer. */
  readonly last: bigint
}

/** @throws ConnectionLost, ZooKeeperError */
export async function findChanged(pipe: BatchClient, seen: SeenZnodes): Promise<Confirmed> {
  await pipe.sync()
  const changed: ByteString[] = []
  const gone: ByteString[] = []
  let last = 0n
  const paths = seen.paths
  let hasMore = true
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const look = (path: ByteString) =>
    pipe.askPath(op.exists, path, (error, body, zxid) => {
      if (zxid > last) last = zxid
      if (error === code.noNode) gone.push(path)
      else if (error === code.connectionLoss)
        reject(new ConnectionLost(`the connection to ${pipe.to} was lost at ${path} (${pipe.why})`, true))
      else if (error !== 0) reject(errorOf(error, `exists ${path}`, ''))
      else if (!seen.isStill(path, body.bytes.subarray(body.at, body.at + statBytes))) changed.push(path)
    })
  const goOn = () => {
    while (hasMore && pipe.room > 0) {
      const next = paths.next()
      if (next.done) hasMore = false
      else look(next.value)
    }
    pipe.send()
    if (!hasMore && pipe.outstanding === 0) resolve()
  }
  await pipe.askWhileHearing(goOn, promise)
  return { changed, gone, last }
}
