// A second framework beside Marathon. It runs one job on each agent on which its role has a reservation.
// Usage: job-framework.ts NAME checkpoint|no-checkpoint|replicas|batch MASTER…  A job finishes once /run/finish-NAME exists on its agent.
// With `replicas`, one that was killed starts again, ten seconds after its agent is offered.
// With `batch`, it needs no reservation, and starts one job of three seconds after the other on each agent that it is offered.
import { setTimeout as sleep } from 'node:timers/promises'
import { type Json, type JsonObject, listAt, objectAt, textAt } from '../services/json.ts'
import { call, eventsIn, idAt } from './http-api.ts'

const [name = '', mode, ...masters] = process.argv.slice(2)
const agentsWithJob = new Set<string>()
const firstOfferMs = new Map<string, number>()
const ofBatchJob = Object.entries({ cpus: 0.1, mem: 32 }).map(([name, value]) => ({
  name,
  type: 'SCALAR',
  scalar: { value },
}))
let launches = 0
let id = ''

async function subscribe(master: string): Promise<void> {
  const url = `http://${master}:5050/api/v1/scheduler`
  const info = {
    ...(id && { id: { value: id } }),
    ...{ name, user: 'root', roles: [name], checkpoint: mode !== 'no-checkpoint', failover_timeout: 3600 },
    capabilities: [{ type: 'MULTI_ROLE' }],
  }
  const events = await call(url, {
    ...(id && { framework_id: { value: id } }),
    ...{ type: 'SUBSCRIBE', subscribe: { framework_info: info } },
  })
  const headers = { 'Mesos-Stream-Id': String(events.headers['mesos-stream-id']) }
  const send = (body: JsonObject) => call(url, { framework_id: { value: id }, ...body }, { headers })
  for await (const event of eventsIn(events)) {
    if (textAt(event, 'type') === 'SUBSCRIBED') id = idAt(objectAt(event, 'subscribed'), 'framework_id')
    for (const offer of listAt(objectAt(event, 'offers'), 'offers')) await send(answer(offer))
    const { agent_id = null, task_id = null, uuid, state } = objectAt(objectAt(event, 'update'), 'status')
    if (state) console.log(textAt(task_id, 'value'), state)
    if (mode === 'replicas' && state === 'TASK_KILLED') agentsWithJob.delete(textAt(agent_id, 'value'))
    if (mode === 'batch' && state && !/STARTING|RUNNING/.test(String(state)))
      agentsWithJob.delete(textAt(agent_id, 'value'))
    if (uuid) await send({ type: 'ACKNOWLEDGE', acknowledge: { agent_id, task_id, uuid } })
  }
}

function answer(offer: Json): JsonObject {
  const reserved = listAt(offer, 'resources').filter(resource => textAt(resource, 'role') === name)
  const resources = mode === 'batch' ? ofBatchJob : reserved
  const agent = idAt(offer, 'agent_id')
  const common = { offer_ids: [objectAt(offer, 'id')], filters: { refuse_seconds: 2 } }
  if (resources.length === 0 || agentsWithJob.has(agent)) return { type: 'DECLINE', decline: common }
  firstOfferMs.set(agent, firstOfferMs.get(agent) ?? Date.now())
  const isEarly = mode === 'replicas' && Date.now() < (firstOfferMs.get(agent) ?? 0) + 10_000
  if (isEarly) return { type: 'DECLINE', decline: common }
  firstOfferMs.delete(agent)
  agentsWithJob.add(agent)
  const task = {
    ...{ name: 'job', task_id: { value: `job-${++launches}` }, agent_id: { value: agent }, resources },
    command: { value: mode === 'batch' ? 'exec sleep 3' : `until [ -e /run/finish-${name} ]; do sleep 1; done` },
  }
  return { type: 'ACCEPT', accept: { ...common, operations: [{ type: 'LAUNCH', launch: { task_infos: [task] } }] } }
}

for (;;) {
  for (const master of masters) await subscribe(master).catch(error => console.error(String(error)))
  await sleep(500)
}
