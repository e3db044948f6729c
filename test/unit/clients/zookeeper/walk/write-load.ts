// Seeded writes of every kind below one znode, and the comparison of a copy with a server's own files.
import { setTimeout as pause } from 'node:timers/promises'
import { InFlightRequestLimiter } from '../../../../../src/clients/zookeeper/batch/active-requests.ts'
import type { BatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import type { FrameWriter } from '../../../../../src/clients/zookeeper/batch/frame-writer.ts'
import { findFirstFailedOpInMulti, opCodes, writeAcl } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { ZookeeperConnectionLostError } from '../../../../../src/clients/zookeeper/session/errors.ts'
import { type Acl, OPEN_ACL } from '../../../../../src/formats/zookeeper/acl.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../../src/formats/zookeeper/open-files.ts'
import { znodeLines } from '../../../formats/zookeeper/printed.ts'

export type Write = readonly [type: number, body: (to: FrameWriter) => unknown]

export const createFlags = { ephemeral: 1, sequential: 2, container: 4 } as const

export const toCreate = (path: string, data: string | Buffer = '', flags = 0, acl = OPEN_ACL): Write => [
  flags === createFlags.container ? opCodes.createContainer : opCodes.create,
  to => writeAcl(to.string(path).buffer(Buffer.from(data)), acl).int(flags),
]
export const toSet = (path: string, data: string | Buffer): Write => [
  opCodes.setData,
  to => to.string(path).buffer(Buffer.from(data)).int(-1),
]
export const toDelete = (path: string): Write => [opCodes.delete, to => to.string(path).int(-1)]
export const toSetAcl = (path: string, acl: readonly Acl[]): Write => [
  opCodes.setAcl,
  to => writeAcl(to.string(path), acl).int(-1),
]
export const toMulti = (writes: readonly Write[]): Write => [
  opCodes.multi,
  to => {
    for (const [type, body] of writes) body(to.int(type).boolean(false).int(-1))
    to.int(-1).boolean(true).int(-1)
  },
]

/** Sends the writes in order. @throws if one is refused */
export async function write(client: BatchClient, ...writes: readonly Write[]): Promise<void> {
  await Promise.all(
    writes.map(async ([type, body]) => {
      const answer = await client.call(type, `request ${type}`, body)
      const failed = type === opCodes.multi && findFirstFailedOpInMulti(answer)
      if (failed) throw new Error(`a multi failed: ${JSON.stringify(failed)}`)
    }),
  )
}

const perFolder = 1000
const hotZnodes = 10

export class WriteLoad {
  /** The number of writes that the server has accepted. */
  accepted = 0
  readonly #client: BatchClient
  readonly #top: string
  readonly #znodes: number
  #state: number
  #queued = 0
  #consumed = 0

  constructor(client: BatchClient, top: string, znodes: number, seed: number) {
    this.#client = client
    this.#top = top
    this.#znodes = znodes
    this.#state = seed
  }

  random(below: number): number {
    this.#state = (Math.imul(this.#state, 1664525) + 1013904223) >>> 0
    return Math.floor((this.#state / 2 ** 32) * below)
  }

  pathOf(index: number): string {
    return `${this.#top}/folder-${Math.floor(index / perFolder)}/znode-${index}`
  }

  async fill(dataOf: (index: number) => string | Buffer = String): Promise<void> {
    const folders = ['', '/queue', '/locks'].map(name => toCreate(`${this.#top}${name}`))
    await write(this.#client, ...folders, ...this.#subtree().map(path => toCreate(path)))
    const limiter = new InFlightRequestLimiter({ maxRequests: 4, maxBytes: 1 })
    for (let from = 0; from < this.#znodes; from += perFolder / 2) {
      const indexes = Array.from({ length: Math.min(perFolder / 2, this.#znodes - from) }, (_, at) => from + at)
      const folder = from % perFolder === 0 ? [toCreate(`${this.#top}/folder-${from / perFolder}`)] : []
      const znodes = indexes.map(index => toCreate(this.pathOf(index), dataOf(index)))
      await limiter.waitForCapacity(0)
      limiter.add(0, write(this.#client, toMulti([...folder, ...znodes])))
    }
    await limiter.drain()
  }

  /** Makes this many writes. The server refuses a few, such as the deletion of a lock that nobody holds. */
  async step(count: number): Promise<void> {
    const one = () =>
      write(this.#client, this.#next()).then(
        () => void this.accepted++,
        (error: unknown) => (error instanceof ZookeeperConnectionLostError ? Promise.reject(error) : undefined),
      )
    await Promise.all(Array.from({ length: count }, one))
  }

  /** Gets this many writes accepted each second. Returns a function that stops it, and returns the rate reached. */
  start(perSecond: number): () => Promise<number> {
    const [began, before] = [performance.now(), this.accepted]
    const seconds = () => (performance.now() - began) / 1000
    let isStopped = false
    const running = (async () => {
      while (!isStopped) {
        const due = Math.floor(seconds() * perSecond) - (this.accepted - before)
        await (due > 0 ? this.step(Math.min(due, perSecond)) : pause(1))
      }
    })()
    running.catch(() => {})
    return async () => {
      isStopped = true
      await running
      return (this.accepted - before) / seconds()
    }
  }

  #subtree(): string[] {
    return ['', '/a', '/a/b', '/a/b/c', '/d'].map(path => `${this.#top}/subtree${path}`)
  }

  #next(): Write {
    const data = `v${this.random(1e9)}`
    const kind = this.random(20)
    const queue = `${this.#top}/queue/item-`
    if (kind < 4) return toSet(this.pathOf(this.random(hotZnodes)), data)
    if (kind < 8) return toSet(this.pathOf(this.random(this.#znodes)), data)
    if (kind < 10) return toMulti([0, 1].map(() => toSet(this.pathOf(this.random(this.#znodes)), data)))
    if (kind < 13 || (kind < 16 && this.#consumed === this.#queued)) {
      this.#queued++
      return toCreate(queue, data, createFlags.sequential)
    }
    if (kind < 16) return toDelete(`${queue}${String(this.#consumed++).padStart(10, '0')}`)
    const lock = `${this.#top}/locks/lock-${this.random(3)}`
    if (kind < 17) return toCreate(lock, data, createFlags.ephemeral)
    if (kind < 18) return toDelete(lock)
    if (kind < 19) return toCreate(`${this.pathOf(this.random(this.#znodes))}/child`, data)
    const subtree = this.#subtree()
    return toMulti([...subtree.toReversed().map(toDelete), ...subtree.map(path => toCreate(path, data))])
  }
}

export async function toLines(bytes: AsyncIterable<Uint8Array>): Promise<string[]> {
  const lines: string[] = []
  let rest = ''
  const decoder = new TextDecoder()
  for await (const piece of bytes) {
    const parts = `${rest}${decoder.decode(piece, { stream: true })}`.split('\n')
    rest = parts.pop() ?? ''
    for (const part of parts) lines.push(part)
  }
  return lines
}

/** Returns the paths whose line in a copy differs in any byte from the server's files at the zxid of its first line. */
export async function findDifferencesFromFiles(copy: readonly string[], dataDir: string): Promise<string[]> {
  const upTo = BigInt(JSON.parse(copy[0] ?? '').zxid)
  const files = await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(dataDir), { upTo })
  if (files.claim === 'none' || files.zxid !== upTo) throw new Error(`The files have no state at ${upTo}.`)
  // The API does not show which znodes are containers.
  const theirs = (await znodeLines(files, 256 * 1024 * 1024))
    .filter(line => !/^\{"path":"\/dcosctl["/]/.test(line))
    .map(line => line.replace('"0x8000000000000000"}}', '"0x0"}}'))
  const ours = new Set(copy.slice(1))
  if (ours.size !== copy.length - 1) throw new Error('The copy has a line twice.')
  const onlyTheirs = theirs.filter(line => !ours.delete(line))
  return [...new Set([...ours, ...onlyTheirs].map(line => String(JSON.parse(line).path)))].sort()
}
