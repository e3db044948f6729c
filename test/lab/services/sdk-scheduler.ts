// A simulated scheduler of the DC/OS SDK: a task of Marathon, and a framework of real Mesos. Any failure ends it.
// Rules: mesosphere/dcos-commons FrameworkRunner, FrameworkScheduler, ExplicitReconciler, PodResource.
import { setTimeout as sleep } from 'node:timers/promises'
import { call, eventsIn, idAt } from '../real-mesos/http-api.ts'
import { json, plain, serve } from './http.ts'
import { type Json, type JsonObject, listAt, objectAt, parseJson, textAt } from './json.ts'
import { readNodeConfig } from './node-config.ts'
import { answerHealth, answerPlans } from './sdk-plans.ts'
import { readServiceSpec } from './sdk-pod.ts'
import { SdkService } from './sdk-service.ts'
import { SdkStore } from './sdk-store.ts'

const twoWeeks = 1_209_600
const { address, masters, timing } = readNodeConfig()
const spec = readServiceSpec(process.env)
const servers = masters.map(master => `${master.address}:2181`)
const store = new SdkStore(spec.name, servers, timing.marathonSession)
const service = new SdkService(spec, store, value => void send('KILL', { task_id: { value } }))
process.once('SIGTERM', () => store.session.close().finally(() => process.exit()))

/** '' while there is none. Throws while ZooKeeper does not answer. */
async function findMesosLeader(): Promise<string> {
  const [first] = (await store.session.children('/mesos')).filter(name => name.startsWith('json.info_')).sort()
  return first === undefined ? '' : textAt(parseJson(await store.session.read(`/mesos/${first}`)), 'hostname')
}

async function untilMesosHasLeader(): Promise<string> {
  for (; ; await sleep(500)) {
    const found = await findMesosLeader().catch(() => '')
    if (found) return found
  }
}

await store.lockAndLoad(address)
await service.start()
const leader = await untilMesosHasLeader()
const url = `http://${leader}:5050/api/v1/scheduler`
let stream = ''

async function send(type: string, content?: JsonObject): Promise<void> {
  const body = { framework_id: { value: service.frameworkId }, type, ...(content && { [type.toLowerCase()]: content }) }
  await call(url, body, { headers: { 'Mesos-Stream-Id': stream } })
}

/** Events, requests and the clock take turns. A failure is an unhandled rejection, and so the end. */
let queue: Promise<unknown> = Promise.resolve()
function inTurn<T>(work: () => Promise<T>): Promise<T> {
  const done = queue.then(work)
  queue = done
  return done
}

/** Mesos says nothing of a task while it waits for that task's agent. */
let unreconciled = service.listTasksToReconcile()
let getsOffers = true

async function advance(): Promise<void> {
  if (unreconciled.length > 0) return
  const wantsOffers = await service.advance()
  if (wantsOffers !== getsOffers) await send(wantsOffers ? 'REVIVE' : 'SUPPRESS')
  getsOffers = wantsOffers
}

async function answerOffer(offer: Json): Promise<void> {
  const operations = getsOffers && unreconciled.length === 0 ? await service.use(offer) : []
  const common = { offer_ids: [objectAt(offer, 'id')], filters: { refuse_seconds: 2 } }
  await (operations.length > 0 ? send('ACCEPT', { ...common, operations }) : send('DECLINE', common))
}

async function noteStatus(status: JsonObject): Promise<void> {
  const { agent_id = null, task_id = null, uuid } = status
  console.log(idAt(status, 'task_id'), status.state, textAt(status, 'message'))
  await service.noteStatus(status)
  unreconciled = unreconciled.filter(task => idAt(task, 'task_id') !== idAt(status, 'task_id'))
  if (uuid) await send('ACKNOWLEDGE', { agent_id, task_id, uuid })
}

async function keepWatching(): Promise<never> {
  for (let knowsAll = false; ;) {
    if ((await findMesosLeader().catch(() => leader)) !== leader) throw new Error('Mesos has lost its leader')
    if (unreconciled.length > 0) await send('RECONCILE', { tasks: unreconciled })
    // Without a list, Mesos names all tasks that it has, also those that ZooKeeper does not know.
    if (!knowsAll) await send('RECONCILE', { tasks: [] })
    knowsAll = unreconciled.length === 0
    await inTurn(advance)
    await sleep(2000)
  }
}

async function receive(event: Json): Promise<void> {
  const type = textAt(event, 'type')
  const content = objectAt(event, type.toLowerCase())
  if (type === 'ERROR') throw new Error(textAt(content, 'message'))
  if (type === 'SUBSCRIBED') {
    await store.writeMessage('FrameworkID', 'FrameworkID', objectAt(content, 'framework_id'))
    void keepWatching()
  }
  if (type === 'UPDATE') await noteStatus(objectAt(content, 'status'))
  await advance()
  const byHost = (a: Json, b: Json) => textAt(a, 'hostname').localeCompare(textAt(b, 'hostname'))
  if (type === 'OFFERS') for (const offer of listAt(content, 'offers').toSorted(byHost)) await answerOffer(offer)
}

await serve(address, Number(process.env.PORT0), async ({ method, path }) => {
  const [, pod, index, verb = ''] = /^\/v1\/pod\/(.+-(\d+))\/(restart|replace|pause|resume)$/.exec(path) ?? []
  if (method === 'POST' && pod) {
    const tasks = await inTurn(() => service.command(Number(index), verb))
    return tasks.length > 0 ? json({ pod, tasks }) : plain(404, `Pod ${pod} not found`)
  }
  const { plans } = service
  if (path !== '/v1/health') return answerPlans(plans, path)
  return service.frameworkId ? answerHealth(plans.deploy, plans.recovery) : json({ value: 318 }, 318)
})

const id = service.frameworkId ? { value: service.frameworkId } : undefined
const info = {
  ...(id && { id }),
  ...{ name: spec.name, user: 'root', roles: [spec.role], principal: `${spec.name}-principal` },
  ...{ checkpoint: true, failover_timeout: twoWeeks },
  capabilities: ['MULTI_ROLE', 'PARTITION_AWARE', 'RESERVATION_REFINEMENT'].map(type => ({ type })),
}
const events = await call(url, {
  ...(id && { framework_id: id }),
  type: 'SUBSCRIBE',
  subscribe: { framework_info: info },
})
stream = String(events.headers['mesos-stream-id'])
console.log(`Scheduler of ${spec.name} (simulated)`)
for await (const event of eventsIn(events)) await inTurn(() => receive(event))
throw new Error('Mesos has closed the connection')
