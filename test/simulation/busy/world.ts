// A simulated cluster with databases on its masters, two apps, and a store. Mesos lists their tasks.
import type { Cluster } from '../upgrades/cluster.ts'
import type { Machine } from '../upgrades/machine.ts'
import { Random } from '../upgrades/random.ts'
import { oldRelease, scenarioOf } from '../upgrades/scenario.ts'
import { Simulation } from '../upgrades/simulation.ts'
import type { Trace } from '../upgrades/trace.ts'
import { after, nowInSeconds } from '../upgrades/virtual-time.ts'
import { Marathon } from './marathon.ts'
import type { BusyScenario, WebKind } from './scenario.ts'
import { Service, type Traits } from './service.ts'
import type { Task } from './task.ts'

export const ignoredGroup = '/preview'
const stepSeconds = 5
/** For so long Mesos lists a task that has ended. */
const memorySeconds = 1200

/** The apps whose tasks run long before they serve, or serve no longer long before they end. */
const webKinds = {
  'has only a readiness check': { check: 'ready', startSeconds: 90 },
  'has a check that Marathon runs': { check: 'http', startSeconds: 25 },
  'has no check': { startSeconds: 25 },
  // Longer than the time limit.
  'has a long grace period': { check: 'health', startSeconds: 25, graceSeconds: 360 },
} as const satisfies Record<WebKind, Partial<Traits>>

/** What is wrong with a node. */
export interface Ailment {
  readonly machine: Machine
  readonly kind: 'sick' | 'silent' | 'dead' | 'bad settings' | 'failed step'
  readonly since: number
  heal(): void
}

export class World {
  readonly scenario: BusyScenario
  readonly simulation: Simulation
  readonly cluster: Cluster
  readonly trace: Trace
  readonly marathon: Marathon
  /** Also those that are deleted. */
  readonly services: Service[] = []
  readonly web: Service
  readonly db: Service
  readonly store: Service
  readonly ailments = new Set<Ailment>()
  /** When somebody else has last drained or activated them. */
  readonly drainChanges = new Map<Machine, number>()
  /** When Mesos or Marathon last had no leader to answer. */
  unansweredAt = 0
  onStep = (): void => {}
  /** Before Marathon kills them for dcosctl. */
  onKill = (_tasks: readonly Task[]): void => {}
  readonly #listeners: { readonly kind: string; readonly listen: (machine: Machine) => void }[] = []
  readonly #random: Random
  readonly #summaries = new Map<Service, string>()

  constructor(scenario: BusyScenario) {
    this.scenario = scenario
    this.simulation = createSimulation(scenario)
    this.cluster = this.simulation.cluster
    this.trace = this.simulation.trace
    const random = new Random(scenario.seed, 'services')
    this.#random = random
    this.#listenToTrace()
    this.marathon = new Marathon(this, random)
    this.#listFramework(this.cluster.fake.marathon.frameworkId ?? '', 'marathon', ({ isApp }) => isApp)
    this.cluster.frameworks = {
      endTasks: agent => (agent.power === 'on' ? this.#drain(agent) : this.endTasks(agent)),
      holdsDrain: agent => this.#tasks.some(task => task.isLive && task.agent === agent),
    }
    this.on('leads mesos', () => {
      this.unansweredAt = nowInSeconds()
      for (const task of this.#tasks) task.isForgottenByLeader ||= !task.isLive
    })

    const { packs, hasPods } = scenario
    const slowly = () => ({ startSeconds: random.pick([10, 60, 120, 180]) })
    const capacity = random.chance(0.25) && { minimumHealthCapacity: 0.5 }
    const health = random.chance(0.7) && ({ check: 'health', ...slowly() } as const)
    const checks = scenario.webKind ? webKinds[scenario.webKind] : health
    this.web = this.addService({ name: '/shop/web', ...checks, ...capacity, packs: packs.web }, scenario.webCount)
    if (scenario.webKind) this.trace.note('the app', scenario.webKind)
    const resident = { holds: 'volume', minimumHealthCapacity: random.pick([0, 1]) } as const
    this.db = this.addService({ name: '/shop/db', check: 'health', ...resident, ...slowly(), packs: packs.db }, 3)
    const readiness = random.chance(0.6) && ({ check: 'readiness', ...slowly() } as const)
    this.store = this.addService(
      { name: 'store', ...scenario.store, ...readiness, packs: packs.store, hasPods },
      scenario.auto ? 4 : scenario.agents - 1,
    )
    const fillerCount = scenario.auto ? scenario.agents - Math.ceil(scenario.webCount / 2) - 2 : 0
    for (let index = 0; index < fillerCount; index++) this.addService({ name: `/team/app${index}` }, 2)
    this.#step()
  }

  get apps(): readonly Service[] {
    return this.services.filter(({ isApp, deletedAt }) => isApp && deletedAt === undefined)
  }

  get #tasks() {
    return this.services.flatMap(({ tasks }) => tasks)
  }

  /** For the notes of the trace about a machine. */
  on(kind: string, listen: (machine: Machine) => void): void {
    this.#listeners.push({ kind, listen })
  }

  addService(traits: Traits, instances = 0): Service {
    const service = new Service(traits, this.#random)
    service.scale(instances)
    this.services.push(service)
    if (!service.isApp) this.#listFramework(`F-${traits.name}`, traits.name, other => other === service)
    return service
  }

  afflict(machine: Machine, kind: Ailment['kind'], undo: () => void): Ailment {
    const heal = () => this.ailments.delete(ailment) && undo()
    const ailment = { machine, kind, since: nowInSeconds(), heal }
    this.ailments.add(ailment)
    return ailment
  }

  endTasks(agent: Machine, state = 'TASK_KILLED'): void {
    for (const task of this.#tasks) if (task.agent === agent) task.end(state)
  }

  #drain(agent: Machine): void {
    for (const task of this.#tasks.filter(each => each.agent === agent && each.isLive)) {
      task.isEndedByRun = true
      task.kill()
    }
  }

  /** For instances of apps without volumes, which need one CPU each. */
  countFreeCpus(agent: Machine): number {
    return this.scenario.auto?.isNearlyFull ? 2 - this.countMovable(agent) : Number.POSITIVE_INFINITY
  }

  countMovable(agent: Machine): number {
    const tasks = this.services.flatMap(({ isApp, traits, tasks }) => (isApp && !traits.holds ? tasks : []))
    return tasks.filter(task => task.isLive && task.agent === agent).length
  }

  /** Whether the leading Mesos knows its tasks. */
  isRegistered(agent: Machine): boolean {
    const entry = this.cluster.entryOf(agent)
    return entry !== undefined && !entry.awaited
  }

  #listFramework(id: string, name: string, owns: (service: Service) => boolean): void {
    const list = ({ tasks, traits }: Service) => tasks.flatMap(task => task.list(traits, this.isRegistered(task.agent)))
    const { services } = this
    this.cluster.fake.frameworks.push({
      ...{ id, name, roles: [name], connected: true },
      get tasks() {
        return services.filter(owns).flatMap(list)
      },
    })
  }

  #step(): void {
    const { cluster } = this
    this.marathon.step()
    for (const task of this.#tasks) if (nowInSeconds() - (task.endedAt ?? Number.NaN) > memorySeconds) task.vanish()
    for (const agent of cluster.agents) {
      if (cluster.isUnreachable(agent)) this.endTasks(agent, 'TASK_LOST')
      if (agent.drain === 'DRAINING' && agent.isUp) this.#drain(agent)
    }
    const hasLeader = cluster.masters.some(({ node }) => node.mesos === 'leading')
    if (!hasLeader || !this.marathon.works) this.unansweredAt = nowInSeconds()
    const offers = cluster.agents.filter(
      agent => hasLeader && agent.isUp && !agent.isDrained && cluster.entryOf(agent)?.active,
    )
    for (const service of this.services) {
      const needsCpus = service.isApp && !service.traits.holds
      const fits = (agent: Machine) => !needsCpus || this.countFreeCpus(agent) > 0
      service.step(service.isApp && !this.marathon.works ? [] : offers, fits)
      const { summary } = service
      if (summary !== this.#summaries.get(service)) this.trace.log(`  ${summary}`)
      this.#summaries.set(service, summary)
    }
    for (const agent of this.scenario.auto?.isNearlyFull ? cluster.agents : []) {
      const free = { cpus: this.countFreeCpus(agent), mem: 2048, disk: 4096, gpus: 0 }
      Object.assign(cluster.entryOf(agent) ?? {}, {
        placement: { unreserved_resources: free, used_resources_full: [] },
      })
    }
    this.onStep()
    after(stepSeconds, () => this.#step())
  }

  #listenToTrace(): void {
    const { trace, cluster } = this
    const note = trace.note.bind(trace)
    trace.note = (name, kind) => {
      note(name, kind)
      const machine = cluster.machines.find(each => each.name === name)
      if (machine) for (const listener of this.#listeners) if (listener.kind === kind) listener.listen(machine)
    }
  }
}

function createSimulation({
  seed,
  masters,
  agents,
  auto,
  limits,
  soakSeconds,
  commands,
  store,
}: BusyScenario): Simulation {
  // Those with a multiple of three have no zones, hooks or frameworks of their own.
  const plainSeed = seed * 3
  const simulation = new Simulation(plainSeed, {
    ...{ masters, agents, namesAgents: true, limits: { ...limits, soak: `${soakSeconds}s` } },
    target: commands[0]?.verb === 'upgrade' ? { ...scenarioOf(plainSeed).target, version: '2.2.1' } : oldRelease,
  })
  const { file, cluster } = simulation
  simulation.hasFaults = false
  if (auto) Object.assign(file.upgrade.agents, { atMost: 'auto' })
  Object.assign(
    file.upgrade,
    { ignoredGroups: [ignoredGroup] },
    'policy' in store && { frameworks: { store: store.policy } },
  )
  for (const [kind, within] of Object.entries({ cluster: '3m', master: '4m', agent: '5m' }))
    Object.assign(Reflect.get(file.patience, kind), { within, every: '30s' })

  const members = cluster.masters.map(({ node }) => ({ name: `etcd-${node.address}` }))
  const etcd = { exit: 0, stdout: `${JSON.stringify({ members })}\n` }
  for (const { node } of cluster.masters) Object.assign(node, { etcd, syncedFollowers: masters - 1 })
  if (commands[0]?.verb === 'reinstall') serveInstaller(cluster)
  else for (const { node } of cluster.masters) node.hostSays = ['iam=0']
  return simulation
}

function serveInstaller({ masters, agents }: Cluster): void {
  const flags = Object.entries({ 'repository-url': 'http://bootstrap', 'cluster-package-list': 'ours' }).map(
    ([name, value]) => `cat <<'EOF' > "/etc/mesosphere/setup-flags/${name}"\n${value}\n\nEOF\n`,
  )
  const script = `#!/bin/bash\n#   dcos image commit: c0ffee\n# --disable-preflight\n${flags.join('')}`
  const served = { 'http://bootstrap/package_lists/ours.package_list.json': '["dcos-config--old"]' }
  const inventory = ['commit=c0ffee', 'bootstrap=http://bootstrap', 'programs=bin', 'zookeeper=snapshot.0']
  for (const { node } of masters) Object.assign(node, { inventory, script, served })
  for (const { node } of agents) node.inventory = ['programs=bin', `agent=${node.idOnDisk}`]
}
