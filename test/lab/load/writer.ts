// Writes what applications write: a queue, counters, secrets, locks. Every acknowledged write is recorded.
import { createHash, randomBytes } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from './client.ts'
import { type Acl, type Change, counts, credentials, type Kind, queue, type Transaction, top } from './record.ts'

export interface Workload {
  /** File of the record, a line of JSON for each transaction. */
  readonly record: string
  /** Thousands of znodes of 200 bytes that are written first and never change. */
  readonly ballast: number
  /** Between two rounds of about five transactions. */
  readonly pauseMs: number
  /** Those that not every server has. */
  readonly kinds: readonly ('container' | 'ttl')[]
}

const anyone = { perms: 31, scheme: 'world', id: 'anyone' }
const owner = { perms: 31, scheme: 'digest', id: `load:${createHash('sha1').update(credentials).digest('base64')}` }
const readOnly = [owner, { ...anyone, perms: 1 }]
const queueLength = 20

export const create = (
  path: string,
  data = '',
  kind: Kind = 'persistent',
  acl: Acl = [anyone],
): Change & { op: 'create' } => ({ op: 'create', path, data, kind, acl })
export const remove = (path: string): Change => ({ op: 'delete', path })
export const enqueue = (data: string): Change => ({ ...create(`${queue}/item-`, data), sequential: true })

/** Returns the paths that were created. */
type Write = (...changes: readonly Change[]) => Promise<readonly string[]>

export async function writeUntil(stopped: AbortSignal, client: Client, workload: Workload): Promise<void> {
  // In the background: a client that waits for a busy disk loses its session.
  const file = createWriteStream(workload.record, { flags: 'a' })
  const record = (transaction: Transaction) => file.write(`${JSON.stringify(transaction)}\n`)
  const write: Write = async (...changes) => {
    const transaction = await client.write(changes)
    record(transaction)
    return transaction.changes.filter(({ op }) => op === 'create').map(({ path }) => path)
  }
  const isRestart = (await client.children('/')).includes(top)
  if (!isRestart) await prepare(write, workload.ballast)
  const firstRound = isRestart ? Date.now() : 1
  const items: string[] = []
  const locks: string[] = []
  const member = await write(create(`${top}/locks/member${isRestart ? firstRound : ''}`, '', 'ephemeral'))
  for (let round = firstRound; !stopped.aborted; round++) {
    const data = String(round)
    const [item, lock] = await Promise.all([
      write(...counts.map(path => ({ op: 'set' as const, path, data })), enqueue(data)),
      write({ ...create(`${top}/locks/lock-`, data, 'ephemeral'), sequential: true }),
      ...[...items.splice(0, items.length - queueLength), ...locks.splice(0)].map(path => write(remove(path))),
      ...(round % 10 === 1 ? rarely(round, workload) : []).map(change => write(change)),
    ])
    items.push(...item)
    locks.push(...lock)
    await pause(workload.pauseMs)
  }
  record({ zxid: await client.close(), changes: [...member, ...locks].map(remove) })
}

async function prepare(write: Write, ballast: number): Promise<void> {
  const folders = ['locks', 'secrets', 'kinds', 'ballast'].map(name => `${top}/${name}`)
  await write(...[top, queue, ...counts, ...folders].map(path => create(path)))
  for (let thousand = 0; thousand < ballast; thousand++) {
    const folder = `${top}/ballast/${thousand}`
    await write(
      create(folder),
      ...Array.from({ length: 999 }, (_, n) => create(`${folder}/${n}`, randomBytes(100).toString('hex'))),
    )
  }
}

/** The containers keep a child, and the TTL is a day: the server must delete nothing by itself. */
const rarely = (round: number, { kinds }: Workload): readonly Change[] => [
  create(`${top}/secrets/hidden-${round}`, 'hidden', 'persistent', [owner]),
  create(`${top}/secrets/frozen-${round}`, 'frozen'),
  { op: 'setAcl', path: `${top}/secrets/frozen-${round}`, acl: readOnly },
  ...kinds.flatMap(kind => [
    create(`${top}/kinds/${kind}-${round}`, kind, kind),
    create(`${top}/kinds/${kind}-${round}/child`),
  ]),
]
