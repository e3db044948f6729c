// The simulated Marathon as a framework of a real master: its messages become calls of the scheduler API.
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Json, type JsonObject, listAt, numberAt, objectAt, parseJson, textAt } from '../services/json.ts'
import type { FromFramework, ToFramework } from '../services/lab-messages.ts'
import { hasEnded } from '../services/mesos-model.ts'
import { tasksIn } from './cluster-state.ts'
import { call, eventsIn, idAt } from './http-api.ts'

type Message<Kind> = Extract<FromFramework, { kind: Kind }>
type Listener = { readonly message: (message: ToFramework) => void; readonly close: () => void }

/** Marathon's --failover_timeout: for so many seconds, its tasks run on without it. */
const oneWeek = 604_800
const capabilities = ['MULTI_ROLE', 'PARTITION_AWARE', 'RESERVATION_REFINEMENT'].map(type => ({ type }))
const hasDocker = existsSync('/usr/sbin/dockerd')
const alive = ['TASK_STAGING', 'TASK_STARTING', 'TASK_RUNNING']

/** One subscription. Any failure closes it, and Marathon then looks for the leader again. */
export class Scheduler {
  readonly #master: string
  readonly #listener: Listener
  readonly #closed = new AbortController()
  /** Held until they are used or Mesos takes them back. */
  readonly #offers = new Map<string, Json>()
  /** The names of launched tasks that don't run yet, by id. Marathon asks again until they do. */
  readonly #starting = new Map<string, string>()
  #frameworkId = ''
  #stream = ''

  constructor(address: string, listener: Listener) {
    this.#master = `http://${address}:5050`
    this.#listener = listener
  }

  send(message: FromFramework): void {
    if (message.kind === 'subscribe') this.#subscribe(message).catch(this.#close)
    else if (message.kind === 'launch') this.#launch(message)
    else this.#call({ type: 'KILL', kill: { task_id: { value: message.taskId } } })
  }

  readonly #close = (reason: unknown): void => {
    if (this.#closed.signal.aborted) return
    console.log(`not subscribed: ${reason}`)
    this.#closed.abort()
    this.#listener.close()
  }

  #call(body: JsonObject): void {
    const options = { headers: { 'Mesos-Stream-Id': this.#stream }, signal: this.#closed.signal }
    call(`${this.#master}/api/v1/scheduler`, { framework_id: { value: this.#frameworkId }, ...body }, options).catch(
      this.#close,
    )
  }

  async #subscribe({ id, name, role, hostname, webuiUrl }: Message<'subscribe'>): Promise<never> {
    const info = {
      ...(id && { id: { value: id } }),
      name,
      hostname,
      user: 'root',
      roles: [role],
      webui_url: webuiUrl,
      checkpoint: true,
      failover_timeout: oneWeek,
      capabilities,
    }
    const body = { ...(id && { framework_id: { value: id } }), type: 'SUBSCRIBE', subscribe: { framework_info: info } }
    setTimeout(() => this.#frameworkId || this.#close('the master does not answer'), 10_000)
    const events = await call(`${this.#master}/api/v1/scheduler`, body, { signal: this.#closed.signal })
    this.#stream = String(events.headers['mesos-stream-id'])
    for await (const event of eventsIn(events)) this.#receive(event)
    throw new Error('the master closed the connection')
  }

  #receive(event: Json): void {
    const type = textAt(event, 'type')
    const content = objectAt(event, type.toLowerCase())
    if (type === 'ERROR') throw new Error(textAt(content, 'message'))
    if (type === 'OFFERS') for (const offer of listAt(content, 'offers')) this.#offers.set(idAt(offer, 'id'), offer)
    if (type === 'RESCIND') this.#offers.delete(idAt(content, 'offer_id'))
    if (type === 'UPDATE') this.#update(objectAt(content, 'status'))
    if (type === 'SUBSCRIBED') {
      this.#frameworkId = idAt(content, 'framework_id')
      this.#listener.message({ kind: 'subscribed', id: this.#frameworkId })
      this.#watch().catch(this.#close)
    }
  }

  #update(status: JsonObject): void {
    const { agent_id, task_id, uuid } = status
    console.log(idAt(status, 'task_id'), status.state, textAt(status, 'message'))
    if (!alive.includes(textAt(status, 'state'))) this.#starting.delete(idAt(status, 'task_id'))
    if (agent_id && task_id && uuid) this.#call({ type: 'ACKNOWLEDGE', acknowledge: { agent_id, task_id, uuid } })
  }

  /** A real Marathon reconciles its tasks through the scheduler API. This one reads the master's state. */
  async #watch(): Promise<never> {
    for (;;) {
      const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(5_000)])
      const answer = await fetch(`${this.#master}/state`, { signal, redirect: 'error' })
      const state = parseJson(await answer.text())
      const tasks = tasksIn(state, this.#frameworkId)
      for (const { id } of tasks.filter(task => !hasEnded(task))) this.#starting.delete(id)
      const agents = [...this.#offers.values()].map(offer => idAt(offer, 'agent_id'))
      const awaited = listAt(state, 'recovered_slaves').map(agent => textAt(agent, 'id'))
      this.#listener.message({ kind: 'cluster', agents, awaited, tasks })
      await sleep(500)
    }
  }

  #launch({ agentId, taskId, name, cpus, mem, image, failsAfter, checkedAfter }: Message<'launch'>): void {
    if ([...this.#starting.values()].includes(name)) return
    const offers = [...this.#offers.values()].filter(offer => idAt(offer, 'agent_id') === agentId)
    const wanted = Object.entries({ cpus, mem })
    if (wanted.some(([resource, amount]) => offered(offers, resource) < amount)) return
    const task = {
      name,
      task_id: { value: taskId },
      agent_id: { value: agentId },
      resources: wanted.map(([resource, value]) => ({ name: resource, type: 'SCALAR', scalar: { value } })),
      // Whatever the app says: the lab does not have its programs.
      command: { value: failsAfter === undefined ? 'exec sleep infinity' : `sleep ${failsAfter}; exit 1` },
      ...(checkedAfter !== undefined && {
        health_check: { type: 'COMMAND', command: { value: 'true' }, delay_seconds: checkedAfter },
      }),
      ...(image &&
        hasDocker && {
          container: {
            type: 'DOCKER',
            docker: { image, parameters: [{ key: 'label', value: `MESOS_TASK_ID=${taskId}` }] },
          },
        }),
    }
    const accept = {
      offer_ids: offers.map(offer => objectAt(offer, 'id')),
      operations: [{ type: 'LAUNCH', launch: { task_infos: [task] } }],
      filters: { refuse_seconds: 0 },
    }
    for (const offer of offers) this.#offers.delete(idAt(offer, 'id'))
    this.#starting.set(taskId, name)
    this.#call({ type: 'ACCEPT', accept })
  }
}

const offered = (offers: readonly Json[], name: string): number =>
  offers
    .flatMap(offer => listAt(offer, 'resources'))
    .filter(resource => textAt(resource, 'name') === name && listAt(resource, 'reservations').length === 0)
    .reduce<number>((sum, resource) => sum + numberAt(objectAt(resource, 'scalar'), 'value'), 0)
