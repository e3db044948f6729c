// What a leading Mesos master does: recovers its registry, admits agents, watches them, and passes tasks to them.
// Rules: apache/mesos src/master/master.cpp (registration, SlaveObserver, markUnreachable).
import type { Duplex } from 'node:stream'
import type { Json } from './json.ts'
import {
  type FromAgent,
  type FromFramework,
  type Launch,
  messageOf,
  type ToAgent,
  type ToFramework,
} from './lab-messages.ts'
import { Link } from './link.ts'
import { type DrainingCall, drained, drainStateOf, standingAfter, standingIn, withStanding } from './mesos-draining.ts'
import { endedTasksPerFramework } from './mesos-flags.ts'
import { type Counters, noCounters } from './mesos-metrics.ts'
import {
  type Agent,
  type AgentInfo,
  type Cluster,
  type Framework,
  hasEnded,
  isActive,
  type MasterIdentity,
  masterInfo,
  noCluster,
  type Task,
  type Unreachable,
} from './mesos-model.ts'
import {
  asOperatorCall,
  NotPossible,
  offersOf,
  type ReservingCall,
  reservedAfter,
  reservedAmounts,
  reservingRequest,
} from './mesos-reservations.ts'
import { beginKill, findDueEnd, startTask } from './mesos-tasks.ts'
import type { Timing } from './node-config.ts'
import type { Overlay } from './overlay.ts'
import type { Registrar } from './registrar.ts'
import { admit, agentsIn, goneIn, isGone, markGone, markUnreachable, unreachableIn, withLeader } from './registry.ts'

type Setup = {
  readonly identity: MasterIdentity
  readonly timing: Timing
  readonly registrar: Registrar
  readonly overlay: Overlay
  /** Whether tasks ignore that they are killed. */
  readonly tasksStay: () => boolean
  /** The end of this master: what it can't go on without is gone. */
  readonly die: (why: string) => void
}

const now = (): number => Date.now() / 1000

export class Leading {
  readonly #setup: Setup
  readonly electedTime = now()
  readonly #agents = new Map<string, Agent>()
  readonly #agentLinks = new Map<string, Link>()
  readonly #frameworkLinks = new Map<string, Link>()
  readonly #recovered = new Map<string, AgentInfo>()
  readonly #unreachable = new Map<string, Unreachable>()
  readonly #frameworks = new Map<string, Framework>()
  readonly #tasks = new Map<string, Task>()
  readonly #ended: Task[] = []
  #nextAgent = 0
  #nextFramework = 0
  counters: Counters = noCounters

  constructor(setup: Setup) {
    this.#setup = setup
    this.#recover().catch((error: unknown) => setup.die(error instanceof Error ? error.message : String(error)))
  }

  /** True once the registry is there; before, the master answers as an empty one. */
  get ready(): boolean {
    return this.#setup.registrar.value !== undefined
  }

  get cluster(): Cluster {
    if (!this.ready) return noCluster
    return {
      agents: this.#agents,
      recovered: this.#recovered,
      unreachable: this.#unreachable,
      frameworks: this.#frameworks,
      tasks: this.#tasks,
      ended: this.#ended,
    }
  }

  async #recover(): Promise<void> {
    const { registrar, identity, timing, overlay } = this.#setup
    const found = await registrar.recover(withLeader(masterInfo(identity)))
    for (const info of agentsIn(found)) this.#recovered.set(info.id, info)
    for (const lost of unreachableIn(found)) this.#unreachable.set(lost.id, lost)
    setInterval(() => this.#watch(), timing.agentPing)
    setInterval(() => this.#tellFrameworks(), 500)
    setTimeout(() => this.#giveUpRecovered(), timing.agentReregister)
    await overlay.recover()
    for (const { info } of this.#agents.values()) await this.#giveSubnet(info)
  }

  /** Registry writes that fail end the master, as in Mesos. */
  async #store(change: Parameters<Registrar['update']>[0]): Promise<void> {
    await this.#setup.registrar.update(change).catch((error: unknown) => {
      this.#setup.die(error instanceof Error ? error.message : String(error))
      throw error
    })
  }

  /** The operator's word that an agent never comes back; its tasks end with it. */
  async markGone(id: string): Promise<void> {
    await this.#store(markGone(id, now()))
    this.#agentLinks.get(id)?.close()
    // Mesos goes on waiting for a recovered one (MESOS-9739).
    for (const known of [this.#agents, this.#unreachable]) known.delete(id)
    for (const task of this.#tasks.values()) if (task.agentId === id) this.#end(task, 'TASK_GONE_BY_OPERATOR')
  }

  /** Changes what is reserved on an agent, which keeps it on its disk. @throws NotPossible */
  reserve(type: ReservingCall, call: Json): void {
    const { agent: id, resources } = reservingRequest(type, call)
    const agent = this.#agents.get(id)
    if (agent === undefined) throw new NotPossible(400, 'No agent found with specified ID')
    const reserved = reservedAfter(agent.reserved, type, resources)
    const { cpus, mem, disk } = reservedAmounts(reserved)
    if (cpus > agent.info.cpus || mem > agent.info.mem || disk > agent.info.disk)
      throw new NotPossible(409, 'the agent does not have so much')
    this.#change(id, { reserved })
    this.#tell(this.#agentLinks.get(id), { kind: 'reserve', reserved })
  }

  /** Drains, deactivates or reactivates an agent. @throws NotPossible */
  async drain(type: DrainingCall, call: Json): Promise<void> {
    const { id, standing } = standingAfter(type, call, this.#setup.registrar.value ?? {})
    await this.#store(withStanding(id, standing))
    this.#change(id, { standing, ...(type === 'DRAIN_AGENT' ? { drainStart: now() } : {}) })
    this.#endTasks(id)
  }

  /** The agent kills what still runs there, which takes a moment. */
  #endTasks(id: string): void {
    const agent = this.#agents.get(id)
    if (agent === undefined || drainStateOf(agent.standing) !== 'DRAINING') return
    setTimeout(() => {
      if (this.#setup.tasksStay()) return this.#endTasks(id)
      for (const task of this.#tasks.values()) if (task.agentId === id && this.#agentLinks.has(id)) this.#kill(task.id)
      // Not only at the next tick: once the agent is drained, a real Marathon no longer counts its tasks.
      this.#tellFrameworks()
      void this.#settleDrain(id)
    }, this.#setup.timing.taskEnd)
  }

  /** Drained is an agent once its frameworks have acknowledged the end of every task. */
  async #settleDrain(id: string): Promise<void> {
    const agent = this.#agents.get(id)
    if (agent === undefined || !agent.connected || drainStateOf(agent.standing) !== 'DRAINING') return
    if ([...this.#tasks.values()].some(({ agentId }) => agentId === id)) return
    const standing = drained(agent.standing)
    await this.#store(withStanding(id, standing))
    this.#change(id, { standing })
  }

  change(what: Parameters<Registrar['update']>[0]): Promise<void> {
    return this.#store(what)
  }

  acceptAgent(socket: Duplex, head: Buffer): void {
    let id = ''
    const link: Link = new Link(socket, head, {
      message: line => {
        const message = messageOf<FromAgent>(line)
        if (message.kind === 'register') {
          id = message.info.id === '' ? `${this.#setup.identity.id}-S${this.#nextAgent++}` : message.info.id
          this.#register({ ...message, info: { ...message.info, id } }, link).catch((error: unknown) => {
            console.error(`agent ${message.info.hostname} not registered:`, error)
            link.close()
          })
        } else if (message.kind === 'pong') this.#pong(id)
        else this.#takeTasks(id, message.tasks)
      },
      close: () => this.#agentLinks.get(id) === link && this.#disconnected(id),
    })
  }

  async #register(
    { info, version, tasks, reserved }: Extract<FromAgent, { kind: 'register' }>,
    link: Link,
  ): Promise<void> {
    if (isGone(this.#setup.registrar.value ?? {}, info.id)) throw new Error('it was marked gone')
    const known = this.#agents.get(info.id)
    const wasRecovered = this.#recovered.has(info.id)
    const isNew = known === undefined && !wasRecovered && !this.#unreachable.has(info.id)
    if (known === undefined && !wasRecovered) await this.#store(admit(info))
    this.#recovered.delete(info.id)
    this.#unreachable.delete(info.id)
    this.#agentLinks.get(info.id)?.close()
    this.#agentLinks.set(info.id, link)
    this.#agents.set(info.id, {
      info,
      version,
      connected: true,
      registeredTime: known?.registeredTime ?? now(),
      reregisteredTime: isNew ? undefined : now(),
      lastPong: Date.now(),
      reserved,
      standing: standingIn(this.#setup.registrar.value ?? {}, info.id) ?? { deactivated: false },
      drainStart: known?.drainStart ?? now(),
    })
    this.counters = isNew
      ? { ...this.counters, slaveRegistrations: this.counters.slaveRegistrations + 1 }
      : { ...this.counters, slaveReregistrations: this.counters.slaveReregistrations + 1 }
    this.#takeTasks(info.id, tasks)
    this.#endTasks(info.id)
    this.#tell(link, { kind: 'registered', id: info.id })
    await this.#giveSubnet(info)
  }

  async #giveSubnet({ id, hostname }: AgentInfo): Promise<void> {
    const agent = await this.#setup.overlay.admit(hostname)
    const link = this.#agentLinks.get(id)
    if (agent && link) this.#tell(link, { kind: 'overlay', agent })
  }

  /** Those that the agent no longer has have failed, as real Mesos says after a reboot. */
  #takeTasks(agentId: string, tasks: readonly Task[]): void {
    for (const task of this.#tasks.values())
      if (task.agentId === agentId && !tasks.some(({ id }) => id === task.id)) this.#end(task, 'TASK_FAILED')
    for (const task of tasks) this.#tasks.set(task.id, { ...task, agentId, state: 'TASK_RUNNING' })
  }

  #change(id: string, change: Partial<Agent>): void {
    const agent = this.#agents.get(id)
    if (agent !== undefined) this.#agents.set(id, { ...agent, ...change })
  }

  #pong(id: string): void {
    this.#change(id, { lastPong: Date.now() })
  }

  #disconnected(id: string): void {
    this.#agentLinks.delete(id)
    this.#change(id, { connected: false })
  }

  #watch(): void {
    const { agentPing, agentPingTimeouts } = this.#setup.timing
    for (const link of this.#agentLinks.values()) this.#tell(link, { kind: 'ping' })
    for (const { info, lastPong } of this.#agents.values()) {
      if (Date.now() - lastPong > agentPing * agentPingTimeouts) void this.#giveUp(info.id)
    }
  }

  #giveUpRecovered(): void {
    for (const id of this.#recovered.keys()) if (!isGone(this.#setup.registrar.value ?? {}, id)) void this.#giveUp(id)
  }

  async #giveUp(id: string): Promise<void> {
    const lost = { id, since: now() }
    this.#agents.delete(id)
    this.#recovered.delete(id)
    this.#unreachable.set(id, lost)
    this.#agentLinks.get(id)?.close()
    this.#agentLinks.delete(id)
    for (const task of this.#tasks.values()) {
      if (task.agentId === id) this.#tasks.set(task.id, { ...task, state: 'TASK_UNREACHABLE' })
    }
    const { slaveRemovals, unreachableScheduled, unreachableCompleted } = this.counters
    this.counters = {
      ...this.counters,
      slaveRemovals: slaveRemovals + 1,
      unreachableScheduled: unreachableScheduled + 1,
      unreachableCompleted: unreachableCompleted + 1,
    }
    await this.#store(markUnreachable(id, lost.since))
  }

  #tell(link: Link | undefined, message: ToAgent | ToFramework): void {
    link?.send(message)
  }

  acceptFramework(socket: Duplex, head: Buffer): void {
    let id = ''
    const link: Link = new Link(socket, head, {
      message: line => {
        const message = messageOf<FromFramework>(line)
        if (message.kind === 'subscribe') id = this.#subscribe(message, link)
        else if (message.kind === 'launch') this.#launch(id, message)
        else if (message.kind === 'kill') this.#kill(message.taskId)
        else if (message.kind === 'operate') this.#operate(message)
      },
      close: () => this.#frameworkLinks.get(id) === link && this.#frameworkGone(id),
    })
  }

  #subscribe(
    { id: wanted, name, role, hostname, webuiUrl }: Extract<FromFramework, { kind: 'subscribe' }>,
    link: Link,
  ): string {
    const id = wanted === '' ? `${this.#setup.identity.id}-${String(this.#nextFramework++).padStart(4, '0')}` : wanted
    const known = this.#frameworks.get(id)
    const reregisteredTime = wanted === '' ? undefined : now()
    const registeredTime = known?.registeredTime ?? now()
    this.#frameworks.set(id, { id, name, role, hostname, webuiUrl, connected: true, registeredTime, reregisteredTime })
    this.#frameworkLinks.set(id, link)
    for (const task of this.#tasks.values()) if (task.frameworkId === id && hasEnded(task)) this.#acknowledged(task)
    this.#tell(link, { kind: 'subscribed', id })
    return id
  }

  #frameworkGone(id: string): void {
    this.#frameworkLinks.delete(id)
    const framework = this.#frameworks.get(id)
    if (framework !== undefined) this.#frameworks.set(id, { ...framework, connected: false })
  }

  #operate({ agentId, operations }: Extract<FromFramework, { kind: 'operate' }>): void {
    try {
      for (const operation of operations) this.reserve(...asOperatorCall(agentId, operation))
    } catch (error) {
      if (!(error instanceof NotPossible)) throw error
      console.log(`Dropping an operation: ${error.message}`)
    }
  }

  #launch(frameworkId: string, launch: Launch): void {
    const { agentId, taskId, reservation } = launch
    const agent = this.#agents.get(agentId)
    const framework = this.#frameworks.get(frameworkId)
    if (agent === undefined || framework === undefined || !isActive(agent) || this.#tasks.has(taskId)) return
    const task = startTask(launch, {
      frameworkId,
      role: reservation?.role ?? framework.role,
      address: agent.info.hostname,
    })
    this.#tasks.set(taskId, task)
    this.#tell(this.#agentLinks.get(agentId), { kind: 'launch', task })
  }

  #kill(taskId: string): void {
    const task = this.#tasks.get(taskId)
    if (!task) return

    const killed = hasEnded(task) ? task : beginKill(task)
    if (hasEnded(killed) || findDueEnd(killed)) this.#end(killed, 'TASK_KILLED')
    else this.#tasks.set(taskId, killed)
  }

  #end(task: Task, state: string): void {
    const ended = hasEnded(task) ? task : { ...task, state, endedAt: now() }
    this.#tell(this.#agentLinks.get(task.agentId), { kind: 'kill', taskId: task.id })
    if (this.#frameworkLinks.has(task.frameworkId)) this.#acknowledged(ended)
    else this.#tasks.set(task.id, ended)
  }

  #acknowledged(task: Task): void {
    this.#tasks.delete(task.id)
    this.#ended.push(task)
    const forgotten = this.#ended.filter(each => each.frameworkId === task.frameworkId).at(-endedTasksPerFramework - 1)
    if (forgotten) this.#ended.splice(this.#ended.indexOf(forgotten), 1)
    void this.#settleDrain(task.agentId)
  }

  #tellFrameworks(): void {
    for (const task of this.#tasks.values()) {
      const state = findDueEnd(task)
      if (state && this.#agentLinks.has(task.agentId)) this.#end(task, state)
    }

    const active = [...this.#agents.values()].filter(isActive)
    const cluster = {
      attributes: Object.fromEntries([...this.#agents].map(([id, { info }]) => [id, info.attributes])),
      starting: [],
      registered: [...this.#agents.keys()],
      awaited: [...this.#recovered.keys()],
      gone: goneIn(this.#setup.registrar.value ?? {}),
      offers: active.flatMap(agent => offersOf(agent, [...this.#tasks.values()])),
    }
    for (const [id, link] of this.#frameworkLinks) {
      const tasks = [...this.#ended, ...this.#tasks.values()].filter(({ frameworkId }) => frameworkId === id)
      this.#tell(link, { kind: 'cluster', frameworkId: id, ...cluster, tasks })
    }
  }
}
