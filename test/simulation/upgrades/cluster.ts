// What ZooKeeper, Exhibitor, Mesos and Marathon make of machines that stop and start.

import { fakeNode, markGone } from '../../utils/fake-node.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import type { Frameworks } from './frameworks.ts'
import { Machine } from './machine.ts'
import { Random } from './random.ts'
import { oldRelease, type Scenario, scriptFor } from './scenario.ts'
import type { Trace } from './trace.ts'
import { after, nowInSeconds } from './virtual-time.ts'

/** In seconds, as in DC/OS. */
const pingTimeout = 300
const reregisterTimeout = 600
const exhibitorInterval = 30

const services = ['zookeeper', 'mesos', 'marathon'] as const
type Service = (typeof services)[number]

export class Cluster {
  readonly fake: FakeContext
  readonly masters: readonly Machine[]
  readonly agents: Machine[] = []
  /** By agent id: since when Mesos lists it without a break, in seconds. */
  readonly listedSince = new Map<string, number>()
  frameworks: Pick<Frameworks, 'endTasks' | 'holdsDrain'> | undefined
  /** Called for each machine, also for those that join. */
  readonly #equip: (machine: Machine) => void
  readonly #leaders = new Map<Service, Machine>()
  readonly #oldIds = new Map<Machine, string | undefined>()
  readonly #electing = new Set<Service>()
  readonly #cancelTimer = new Map<Machine, () => void>()
  readonly #scenario: Scenario
  readonly #random: Random
  readonly #trace: Trace

  constructor(scenario: Scenario, trace: Trace, equip: (machine: Machine) => void) {
    this.#scenario = scenario
    this.#trace = trace
    this.#equip = equip
    this.#random = new Random(scenario.seed, 'cluster')
    this.fake = fakeContext({ masters: scenario.masters, agents: 0 })
    // Without a lost or gone agent, the fake shows a recorded registry instead of this cluster's.
    this.fake.gone.push('68f22737-S0')
    this.masters = this.fake.masters.map(name => this.#machineOf(this.fake.node(name)))
    for (const master of this.masters) master.onChange = () => this.#masterChanged(master)
    for (const service of services) this.#leaders.set(service, this.#random.pick(this.masters) as Machine)
    this.#showMasters()
    this.#showExhibitor()
    for (let count = 0; count < scenario.agents; count++) this.addAgent()
  }

  get machines(): readonly Machine[] {
    return [...this.masters, ...this.agents]
  }

  get hasQuorum(): boolean {
    return this.masters.filter(({ isUp }) => isUp).length > this.masters.length / 2
  }

  /** The newest machine there. */
  at(address: string | undefined): Machine | undefined {
    return this.machines.findLast(({ node }) => node.address === address)
  }

  /** One that died before it registered with a new id is known by its old one. */
  isGone(machine: Machine): boolean {
    const oldId = machine.power === 'terminated' ? this.#oldIds.get(machine) : undefined
    return [machine.node.idOnDisk, oldId].some(id => this.fake.gone.includes(id ?? ''))
  }

  isUnreachable({ node }: Machine): boolean {
    return this.fake.lost.some(({ id }) => id === node.idOnDisk)
  }

  /** It has what the bootstrap host served before the upgrade. */
  addAgent(address = `127.0.0.${21 + this.agents.length}`): Machine {
    const number = this.agents.length + 1
    const agent = this.#machineOf(fakeNode(this.fake, { name: `a${number}`, address, role: 'agent' }))
    agent.node.idOnDisk = `68f22737-S${number}`
    // An address belongs to the subnet of one zone.
    agent.zone = this.agents.find(({ node }) => node.address === address)?.zone ?? number % this.#scenario.zones
    agent.onChange = () => this.#agentChanged(agent)
    this.agents.push(agent)
    this.#register(agent)
    return agent
  }

  markGone({ node }: Machine): void {
    markGone(this.fake, node.idOnDisk ?? '')
  }

  /** Takes over what an operator's call has changed in Mesos. `before` hears of each change first. */
  applyDrains(before: (agent: Machine, drain: Machine['drain']) => void): void {
    for (const agent of this.agents) {
      const entry = this.entryOf(agent)
      const drain = entry?.drain ?? (entry?.deactivated ? 'DEACTIVATED' : undefined)
      if (!entry || drain === agent.drain) continue
      this.#trace.note(agent.name, drain === 'DEACTIVATED' ? 'is deactivated' : drain ? 'is drained' : 'is activated')
      before(agent, drain)
      agent.drain = drain
      this.#finishDrain(agent)
    }
  }

  /** Only an agent that runs can end its tasks. */
  #finishDrain(agent: Machine): void {
    if (agent.drain !== 'DRAINING') return
    after(this.#random.between(1, 60), () => {
      const entry = this.entryOf(agent)
      if (entry?.drain !== 'DRAINING' || !agent.isUp) return
      this.frameworks?.endTasks(agent)
      if (this.frameworks?.holdsDrain(agent)) this.#finishDrain(agent)
      else agent.drain = entry.drain = 'DRAINED'
    })
  }

  /** As when it has less memory after a boot. Mesos forgets its drain, and the old id once the new one registers. */
  changeId(agent: Machine): void {
    if (this.isGone(agent)) return
    this.#trace.note(agent.name, 'gets a new id')
    this.#oldIds.set(agent, agent.node.idOnDisk)
    agent.node.idOnDisk = `${agent.node.idOnDisk}0`.replace('-S', '-S9')
    agent.drain = undefined
  }

  /** As when its session expires. */
  moveLeader(): void {
    this.#depose(this.#random.pick(services))
    this.#elect()
  }

  #machineOf(node: Machine['node']): Machine {
    Object.assign(node, oldRelease, scriptFor(this.#scenario), { hasFewMetrics: true })
    if (!this.#scenario.canDrain) node.mesosVersion = '1.8.2'
    const machine = new Machine(node, this.#random, this.#trace)
    this.#equip(machine)
    return machine
  }

  #masterChanged(master: Machine): void {
    master.knownDownSince = master.isUp ? undefined : (master.knownDownSince ?? nowInSeconds())
    master.node.recovered = false
    this.#setTimer(master, 1, 25, () => {
      master.node.recovered = master.isUp
    })
    for (const [service, leader] of this.#leaders) if (!leader.isUp || !this.hasQuorum) this.#depose(service)
    this.#elect()
  }

  #depose(service: Service): void {
    this.#leaders.delete(service)
    if (service === 'mesos') for (const agent of this.agents) this.#cancelTimer.get(agent)?.()
  }

  #elect(): void {
    this.#showMasters()
    for (const service of services) {
      if (this.#leaders.has(service) || this.#electing.has(service) || !this.hasQuorum) continue
      this.#electing.add(service)
      after(this.#random.between(2, 15), () => {
        this.#electing.delete(service)
        const leader = this.#random.pick(this.masters.filter(({ isUp, node }) => isUp && node.recovered))
        if (leader && this.hasQuorum) {
          this.#leaders.set(service, leader)
          this.#trace.note(leader.name, `leads ${service}`)
          if (service === 'mesos') this.#awaitAgents()
        }
        this.#elect()
      })
    }
  }

  #showMasters(): void {
    const [zookeeper, mesos, marathon] = services.map(service => this.#leaders.get(service)?.node)
    this.fake.marathon.leader = marathon?.address
    for (const { node, isUp } of this.masters) {
      node.zookeeper = !isUp ? 'closed' : !zookeeper ? 'not-serving' : node === zookeeper ? 'leader' : 'follower'
      node.mesos = node === mesos ? 'leading' : 'standby'
      node.namesLeader = mesos?.address
      node.logMembers = this.masters.filter(({ isUp }) => isUp).length
      for (const service of ['mesos', 'marathon', 'exhibitor'] as const)
        if (isUp) delete node.faults[service]
        else node.faults[service] = 'closed'
    }
  }

  /** Between two looks, Exhibitor says what is no longer true. */
  #showExhibitor(): void {
    for (const { node } of this.masters) {
      const serves = node.zookeeper === 'leader' || node.zookeeper === 'follower'
      const status = serves ? { code: 3, description: 'serving' } : { code: 1, description: 'down' }
      Object.assign(this.fake.row(node.address), status, { isLeader: node.zookeeper === 'leader' })
    }
    after(exhibitorInterval, () => this.#showExhibitor())
  }

  /** A new leader knows agents only from the registry, until they register again. */
  #awaitAgents(): void {
    for (const agent of this.agents) {
      if (this.isGone(agent)) this.#unlist(agent)
      const entry = this.entryOf(agent)
      if (entry) Object.assign(entry, { active: false, awaited: true })
      this.#agentChanged(agent)
    }
  }

  #agentChanged(agent: Machine): void {
    agent.node.flags = agent.isUp ? { attributes: 'rack:r1' } : undefined
    if (agent.power !== 'on') this.frameworks?.endTasks(agent)
    if (!this.#leaders.has('mesos')) return
    const entry = this.entryOf(agent)
    if (agent.isUp) this.#setTimer(agent, 1, 20, () => this.#register(agent))
    else if (entry) {
      // A machine without power may close no connection: then it stays active until the pings time out.
      if (agent.power === 'on' || this.#random.chance(0.7)) entry.active = false
      if (!entry.active) agent.knownDownSince ??= nowInSeconds()
      const timeout = entry.awaited ? reregisterTimeout : pingTimeout
      this.#setTimer(agent, timeout, timeout, () => this.#markUnreachable(agent))
    } else this.#cancelTimer.get(agent)?.()
  }

  #register(agent: Machine): void {
    if (!this.#leaders.has('mesos') || this.isGone(agent)) return
    const { name, address, idOnDisk: id = '' } = agent.node
    const entry = this.entryOf(agent)
    if (entry) Object.assign(entry, { active: true, awaited: false })
    else {
      if (this.isUnreachable(agent))
        this.fake.lost.splice(
          this.fake.lost.findIndex(lost => lost.id === id),
          1,
        )
      const old = this.fake.agents.findIndex(({ id }) => id === this.#oldIds.get(agent))
      if (old >= 0) this.fake.agents.splice(old, 1)
      const { drain, zone } = agent
      const state = drain === 'DEACTIVATED' ? { deactivated: true } : drain && { drain }
      const placement = this.#scenario.zones > 1 ? { attributes: { zone } } : {}
      this.fake.agents.push({ name, address, id, hostname: address, active: true, placement, ...state })
      this.listedSince.set(id, nowInSeconds())
    }
    agent.knownDownSince = undefined
    this.#finishDrain(agent)
  }

  /** Marathon then starts its task elsewhere. */
  #markUnreachable(agent: Machine): void {
    if (this.isGone(agent)) return
    this.#unlist(agent)
    this.fake.lost.push({
      id: agent.node.idOnDisk ?? '',
      since: new Date().toISOString(),
      deactivated: agent.isDrained,
    })
    agent.knownDownSince ??= nowInSeconds()
    this.#trace.note(agent.name, 'is unreachable')
    for (const app of this.fake.marathon.apps.filter(({ tasksRunning }) => tasksRunning > 0)) {
      app.tasksRunning--
      after(this.#random.between(10, 200), () => app.tasksRunning++)
    }
  }

  entryOf({ node }: Machine) {
    return this.fake.agents.find(({ id }) => id === node.idOnDisk)
  }

  #unlist(agent: Machine): void {
    const entry = this.entryOf(agent)
    if (entry) this.fake.agents.splice(this.fake.agents.indexOf(entry), 1)
  }

  /** Each machine has one: what Mesos does about it next. */
  #setTimer(machine: Machine, minSeconds: number, maxSeconds: number, fire: () => void): void {
    this.#cancelTimer.get(machine)?.()
    this.#cancelTimer.set(machine, after(this.#random.between(minSeconds, maxSeconds), fire))
  }
}
