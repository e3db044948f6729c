// Simulated CockroachDB (unit dcos-cockroach, ports 26257 and 8090): one document, copied to a majority of its members.
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { dump, execute, SqlError, splitStatements } from './cockroach-sql.ts'
import {
  cockroachJoinFile,
  cockroachPort,
  findPeers,
  type Replica,
  readStore,
  type Store,
  writeStore,
} from './cockroach-store.ts'
import { type Answer, empty, json, plain, post, type Request, serve } from './http.ts'
import { readNodeConfig } from './node-config.ts'

const { address } = readNodeConfig()
let store = readStore()
// A store that this user can't write ends the start.
if (store) writeStore(store)

type Order =
  | { readonly kind: 'sql'; readonly database: string; readonly sql: string }
  | { readonly kind: 'dump'; readonly database: string }
  | { readonly kind: 'join'; readonly address: string; readonly nodeId: string }
type Outcome = { readonly output: string; readonly error: string; readonly replica: Replica }

/** Each statement counts by itself: those before a failed one stay. */
function apply(order: Order, replica: Replica): Outcome {
  if (order.kind === 'join') {
    const others = replica.members.filter(member => member.address !== order.address)
    const members = [...others, { nodeId: order.nodeId, address: order.address }]
    return { output: '', error: '', replica: { ...replica, members } }
  }
  let { databases } = replica
  let output = ''
  let error = ''
  try {
    if (order.kind === 'dump') output = dump(databases, order.database)
    else
      for (const statement of splitStatements(order.sql)) {
        const result = execute(databases, order.database, statement)
        databases = result.databases
        output += result.output
      }
  } catch (thrown) {
    if (!(thrown instanceof SqlError)) throw thrown
    error = thrown.message
  }
  return { output, error, replica: databases === replica.databases ? replica : { ...replica, databases } }
}

/** Undefined without a majority. */
async function coordinate(order: Order): Promise<Outcome | undefined> {
  if (!store) return undefined
  const { clusterId } = store
  const { peers, newest, hasQuorum } = await findPeers(store)
  if (!hasQuorum) return undefined
  const outcome = apply(order, newest)
  const replica = outcome.replica === newest ? newest : { ...outcome.replica, revision: newest.revision + 1 }
  const behind = peers.filter(peer => peer.store.replica.revision < replica.revision)
  await Promise.all(behind.map(peer => post(peer.address, cockroachPort, '/put', { clusterId, replica }, 5_000)))
  return { ...outcome, replica }
}

let coordinating: Promise<unknown> = Promise.resolve()

/** The member with the lowest address carries out all orders, one after the other. Undefined without a majority. */
async function submit(order: Order): Promise<Outcome | undefined> {
  if (!store) return undefined
  const { peers, hasQuorum } = await findPeers(store)
  const [first] = peers.map(peer => peer.address).toSorted()
  if (!hasQuorum || first === undefined) return undefined
  return ((await post(first, cockroachPort, '/coordinate', order, 20_000)) as Outcome | null) ?? undefined
}

const clientTimeoutMs = 10 * 60_000

/** Like the original, it keeps a client waiting while it has no majority. */
async function answerClient(order: Order): Promise<Answer> {
  if (!store) return plain(503, 'Error: this node waits to join a cluster\n')
  for (const due = Date.now() + clientTimeoutMs; Date.now() < due; ) {
    const outcome = await submit(order)
    if (outcome) return outcome.error ? plain(400, `Error: pq: ${outcome.error}\n`) : plain(200, outcome.output)
    await sleep(1_000)
  }
  return empty(503)
}

async function answer({ path, query, body }: Request): Promise<Answer> {
  const database = query.get('database') ?? ''
  if (path === '/sql') return answerClient({ kind: 'sql', database, sql: await body() })
  if (path === '/dump') return answerClient({ kind: 'dump', database })
  if (path === '/store') return json(store ?? null)
  const sent = JSON.parse(await body())
  if (path === '/put') {
    if (store && sent.clusterId === store.clusterId && sent.replica.revision > store.replica.revision)
      keep({ ...store, replica: sent.replica })
    return json(null)
  }
  if (path === '/join') {
    const outcome = await submit(sent)
    return json(store && outcome ? { clusterId: store.clusterId, nodeId: sent.nodeId, replica: outcome.replica } : null)
  }
  const done = coordinating.then(() => coordinate(sent))
  coordinating = done.catch(() => undefined)
  return json((await done) ?? null)
}

function keep(now: Store): void {
  writeStore(now)
  store = now
}

async function answerStatus({ path }: Request): Promise<Answer> {
  if (path !== '/_status/vars') return empty(404)
  if (!store) return plain(503, 'this node waits to join a cluster\n')
  const { peers, newest, hasQuorum } = await findPeers(store)
  const lacking = peers.length < newest.members.length ? 1 : 0
  return plain(
    200,
    `ranges_unavailable{store="1"} ${hasQuorum ? 0 : 1}\nranges_underreplicated{store="1"} ${lacking}\n`,
  )
}

await serve(address, cockroachPort, answer)
await serve('127.0.0.1', 8090, answerStatus)
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => process.exit(0))
console.log(`CockroachDB (simulated) on ${address}:${cockroachPort}`)

// A node without a store never founds a cluster: it asks the listed nodes until one admits it.
const join: Order = { kind: 'join', address, nodeId: randomUUID() }
for (; !store; await sleep(1_000))
  for (const listed of readFileSync(cockroachJoinFile, 'utf8').split(',')) {
    const admitted = store ? null : await post(listed, cockroachPort, '/join', join, 25_000).catch(() => null)
    if (admitted) keep(admitted as Store)
  }
