// The simulated Marathon as a framework of a real master: its messages become calls of the scheduler API.
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  isObject,
  type Json,
  type JsonObject,
  listAt,
  numberAt,
  objectAt,
  parseJson,
  textAt,
} from '../services/json.ts'
import type { FromFramework, Offer, Program, StartingTask, ToFramework } from '../services/lab-messages.ts'
import { hasEnded } from '../services/mesos-model.ts'
import { goneIn } from '../services/registry.ts'
import { fieldsOf, tasksIn } from './cluster-state.ts'
import { call, eventsIn, idAt } from './http-api.ts'

type Message<Kind> = Extract<FromFramework, { kind: Kind }>
type Listener = { readonly message: (message: ToFramework) => void; readonly close: () => void }

/** Marathon's --failover_timeout: for so many seconds, its tasks run on without it. */
const oneWeek = 604_800
const capabilities = [
  ...['MULTI_ROLE', 'PARTITION_AWARE', 'RESERVATION_REFINEMENT'],
  ...['TASK_KILLING_STATE', 'GPU_RESOURCES', 'REGION_AWARE'],
].map(type => ({ type }))
const hasDocker = existsSync('/usr/sbin/dockerd')
/** Longer than Mesos' allocation interval, so that others get their turn. A real Marathon refuses for minutes, and revives. */
const refusalSeconds = 2
const alive = ['TASK_STAGING', 'TASK_STARTING', 'TASK_RUNNING']

/** One subscription. Any failure closes it, and Marathon then looks for the leader again. */
export class Scheduler {
  readonly #master: string
  readonly #listener: Listener
  readonly #closed = new AbortController()
  /** Held until Marathon has looked at them. */
  readonly #offers = new Map<string, Json>()
  /** What this round does with the offers of each agent and role. */
  #operations: { agentId: string; role: string; operation: Json; taskId?: string }[] = []
  /** Launched tasks that don't run yet, by id. */
  readonly #starting = new Map<string, StartingTask>()
  /** Its first role. Tasks without volumes run in it, whatever their app's role. */
  #role = ''
  #info: JsonObject = {}
  /** Its roles, and whether each gets offers. */
  #roles = new Map<string, boolean>()
  #rolesWithReservations: readonly string[] = []
  #hasVolumes = false
  #frameworkId = ''
  #stream = ''

  constructor(address: string, listener: Listener) {
    this.#master = `http://${address}:5050`
    this.#listener = listener
  }

  send(message: FromFramework): void {
    if (message.kind === 'subscribe') this.#subscribe(message).catch(this.#close)
    else if (message.kind === 'launch') this.#launch(message)
    else if (message.kind === 'operate') this.#operate(message)
    else if (message.kind === 'answer-offers') this.#answerOffers(message)
    else if (message.kind === 'roles') this.#updateRoles(message)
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
    this.#role = role
    this.#info = info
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
      const state = await this.#get('/state')
      const gone = this.#hasVolumes ? goneIn(await this.#get('/registrar(1)/registry')) : []
      const tasks = tasksIn(state, this.#frameworkId)
      for (const { id } of tasks.filter(task => !hasEnded(task))) this.#starting.delete(id)
      const idsIn = (list: string) => listAt(state, list).map(agent => textAt(agent, 'id'))
      this.#rolesWithReservations = listAt(state, 'slaves').flatMap(agent =>
        Object.keys(objectAt(agent, 'reserved_resources')),
      )
      this.#listener.message({
        kind: 'cluster',
        frameworkId: this.#frameworkId,
        attributes: Object.fromEntries(listAt(state, 'slaves').map(agent => [textAt(agent, 'id'), fieldsOf(agent)])),
        region: fieldsOf(state)['@region'] ?? '',
        registered: idsIn('slaves'),
        awaited: idsIn('recovered_slaves'),
        gone,
        offers: summarize([...this.#offers.values()]),
        tasks,
        starting: [...this.#starting.values()],
      })
      await sleep(500)
    }
  }

  async #get(path: string): Promise<JsonObject> {
    const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(5_000)])
    const answer = parseJson(await (await fetch(`${this.#master}${path}`, { signal, redirect: 'error' })).text())
    return isObject(answer) ? answer : {}
  }

  /** It takes on another role only for the sake of volumes. A role in which nothing has to start gets no offers. */
  #updateRoles({ wanted, known, needsFirstRole }: Message<'roles'>): void {
    this.#hasVolumes = known.length > 0
    const names = [
      this.#role,
      ...this.#roles.keys(),
      ...known,
      ...wanted.filter(role => this.#rolesWithReservations.includes(role)),
    ]
    const roles = new Map(names.map(role => [role, wanted.includes(role) || (role === this.#role && needsFirstRole)]))
    if ([...roles].every(([role, getsOffers]) => this.#roles.get(role) === getsOffers)) return
    this.#roles = roles
    const info = { ...this.#info, id: { value: this.#frameworkId }, roles: [...roles.keys()] }
    const suppressed = [...roles.keys()].filter(role => !roles.get(role))
    this.#call({ type: 'UPDATE_FRAMEWORK', update_framework: { framework_info: info, suppressed_roles: suppressed } })
  }

  /** They are used up by this. */
  #take(matches: (offer: Json) => boolean): readonly Json[] {
    const offers = [...this.#offers.values()].filter(matches)
    for (const offer of offers) this.#offers.delete(idAt(offer, 'id'))
    return offers
  }

  #answerOffers({ ids }: Message<'answer-offers'>): void {
    const offers = this.#take(offer => ids.includes(idAt(offer, 'id')))
    for (const group of groupByAgentAndRole(offers)) {
      const [agentId, host] = [idAt(group[0], 'agent_id'), textAt(group[0], 'hostname')]
      const own = this.#operations.filter(each => each.agentId === agentId && each.role === roleOf(group[0]))
      for (const { taskId: id } of own) if (id) this.#starting.set(id, { id, agentId, host })
      const offer_ids = group.map(offer => objectAt(offer, 'id'))
      const operations = own.map(({ operation }) => operation)
      if (own.length > 0)
        this.#call({ type: 'ACCEPT', accept: { offer_ids, operations, filters: { refuse_seconds: 0 } } })
      else this.#call({ type: 'DECLINE', decline: { offer_ids, filters: { refuse_seconds: refusalSeconds } } })
    }
    this.#operations = []
  }

  #operate({ agentId, role, operations }: Message<'operate'>): void {
    for (const { type, resources } of operations) {
      const operation = {
        type,
        [type.toLowerCase()]: type.endsWith('RESERVE') ? { resources } : { volumes: resources },
      }
      this.#operations.push({ agentId, role, operation })
    }
  }

  #launch(message: Message<'launch'>): void {
    const { agentId, taskId, name, cpus, mem, gpus, image, checkedAfter, endsAfterKill, program, reservation } = message
    const role = reservation?.role ?? this.#role
    const unreserved = Object.entries({ cpus, mem, ...(gpus > 0 && { gpus }) }).map(([name, value]) => ({
      name,
      type: 'SCALAR',
      scalar: { value },
    }))
    const task = {
      name,
      task_id: { value: taskId },
      agent_id: { value: agentId },
      resources: reservation?.resources ?? unreserved,
      command: { value: toStandIn(message) },
      ...(endsAfterKill !== undefined && toKillPolicy(endsAfterKill)),
      ...(checkedAfter !== undefined && {
        health_check: {
          type: 'COMMAND',
          command: { value: 'true' },
          ...patientCheck,
          delay_seconds: checkedAfter,
          interval_seconds: 60,
        },
      }),
      ...(program && toRun(program)),
      ...(image &&
        hasDocker && {
          container: {
            type: 'DOCKER',
            docker: { image, parameters: [{ key: 'label', value: `MESOS_TASK_ID=${taskId}` }] },
          },
        }),
    }
    this.#operations.push({ agentId, role, taskId, operation: { type: 'LAUNCH', launch: { task_infos: [task] } } })
  }
}

const roleOf = (offer: Json | undefined): string => textAt(objectAt(offer, 'allocation_info'), 'role')
const isReserved = (resource: Json): boolean => listAt(resource, 'reservations').length > 0

/** On a busy machine, the lab's programs may take long to start. They are never killed for that. */
const patientCheck = { delay_seconds: 0, interval_seconds: 1, consecutive_failures: 2 ** 31 - 1 }

/** Returns the command that runs in place of an app's: the lab does not have its programs. */
function toStandIn({ failsAfter, endsAfterKill }: Message<'launch'>): string {
  if (failsAfter !== undefined) return `sleep ${failsAfter}; exit 1`
  return endsAfterKill === undefined ? 'exec sleep infinity' : "trap '' TERM; exec sleep infinity"
}

const toKillPolicy = (seconds: number): JsonObject => ({
  kill_policy: { grace_period: { nanoseconds: seconds * 1e9 } },
})

function toRun({ command, env, healthPath: path, port, graceSeconds }: Program): JsonObject {
  const variables = Object.entries({ ...env, PORT0: port }).map(([name, value]) => ({ name, value: String(value) }))
  return {
    command: { value: command, environment: { variables } },
    ...toKillPolicy(graceSeconds),
    ...(path && { health_check: { type: 'HTTP', http: { port, path }, ...patientCheck } }),
  }
}

const groupByAgentAndRole = (offers: readonly Json[]): readonly (readonly Json[])[] => [
  ...Map.groupBy(offers, offer => `${idAt(offer, 'agent_id')} ${roleOf(offer)}`).values(),
]

const summarize = (offers: readonly Json[]): readonly Offer[] =>
  groupByAgentAndRole(offers).map(group => {
    const resources = group.flatMap(offer => listAt(offer, 'resources')).filter(isObject)
    const amount = (name: string) =>
      resources
        .filter(resource => resource.name === name && !isReserved(resource))
        .reduce((sum, resource) => sum + numberAt(resource.scalar, 'value'), 0)
    return {
      ids: group.map(offer => idAt(offer, 'id')),
      agentId: idAt(group[0], 'agent_id'),
      host: textAt(group[0], 'hostname'),
      role: roleOf(group[0]),
      unreserved: { cpus: amount('cpus'), mem: amount('mem'), disk: amount('disk') },
      gpus: amount('gpus'),
      reserved: resources.filter(isReserved),
    }
  })
