// Packs many getData requests into one multiRead (ZooKeeper 3.6). A server passes each request between several threads,
// which costs it ten times as much as reading a small znode.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { BatchClient } from './client.ts'
import { type QueuedRead, requestBytesPerZnode, sendMultiRead, sendSingleRead } from './multi-read.ts'

/** The server holds up all writes while it answers a request, and builds the answer in memory. */
const usualMaxZnodes = 100
const maxRequestBytes = 32 * 1024
const maxDataBytes = 128 * 1024

export class ZnodeReadQueue {
  readonly #client: BatchClient
  #queuedReads: QueuedRead[] = []
  #requestBytes = 0
  #dataBytes = 0
  /** Falls whenever the server finds a request too large. */
  #maxZnodes = usualMaxZnodes

  constructor(client: BatchClient) {
    this.#client = client
  }

  /** The number of znodes that were not asked for yet. */
  get size(): number {
    return this.#queuedReads.length
  }

  /** `dataSize` is the size that the znode's data had when it was last seen. */
  add(path: ByteString, dataSize: number, onRead: QueuedRead['onRead']): void {
    const requestSize = requestBytesPerZnode + this.#client.chroot.length + path.length
    const fitsBatch = this.#requestBytes + requestSize <= maxRequestBytes && this.#dataBytes + dataSize <= maxDataBytes
    if (!fitsBatch || this.size >= this.#maxZnodes) this.flush()
    this.#queuedReads.push({ path, onRead })
    this.#requestBytes += requestSize
    this.#dataBytes += dataSize
  }

  flush(): void {
    const queuedReads = this.#queuedReads
    if (queuedReads.length === 0) return
    this.#queuedReads = []
    this.#requestBytes = 0
    this.#dataBytes = 0
    this.#send(queuedReads)
  }

  #send(reads: readonly QueuedRead[]): void {
    // A server's limits on multiRead don't hold for getData, so that can read any znode.
    if (this.#maxZnodes <= 1) {
      for (const { path, onRead } of reads) sendSingleRead(this.#client, path, onRead)
      return
    }

    for (let start = 0; start < reads.length; start += this.#maxZnodes) {
      const batch = reads.slice(start, start + this.#maxZnodes)
      sendMultiRead(this.#client, batch, () => {
        this.#maxZnodes = Math.min(this.#maxZnodes, Math.ceil(batch.length / 2))
        this.#send(batch)
      })
    }
  }
}
