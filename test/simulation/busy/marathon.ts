// What Marathon answers about its apps, and when it does not answer.
import type { Cluster } from '../upgrades/cluster.ts'
import type { Machine } from '../upgrades/machine.ts'
import type { Random } from '../upgrades/random.ts'
import { oldRelease } from '../upgrades/scenario.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import type { Service } from './service.ts'
import { toEpochSeconds } from './task.ts'
import type { World } from './world.ts'

export class Marathon {
  /** What these masters answer instead. */
  readonly faults = new Map<Machine, 'closed' | '503'>()
  readonly versionChanges: number[] = []
  /** Before the new version gives its first answer. */
  onMigration = (_leader: Machine): void => {}
  readonly #world: World
  readonly #cluster: Cluster
  readonly #random: Random
  #zookeeperLeader: Machine | undefined
  #awayUntil = 0

  constructor(world: World, random: Random) {
    this.#world = world
    this.#cluster = world.cluster
    this.#random = random
    const { marathon } = this.#cluster.fake
    const deployments = () =>
      world.apps.flatMap(({ name, isDeployed }) => (isDeployed ? { id: 'd', affectedApps: [name] } : []))
    Object.defineProperties(marathon, {
      apps: { get: () => world.apps.map(app => describe(app, world.scenario.auto?.isNearlyFull ? 1 : 0.01)) },
      deployments: { get: deployments },
    })
    for (const master of this.#cluster.masters) {
      const get = (faults: object, service: string) =>
        (service === 'marathon' && (this.#isAway ? 'closed' : this.faults.get(master))) || Reflect.get(faults, service)
      Object.assign(master.node, { faults: new Proxy(master.node.faults, { get }) })
    }
    marathon.onKill = ids => {
      const tasks = world.apps.flatMap(({ tasks }) => tasks.filter(({ id }) => ids.includes(id)))
      world.trace.note('Marathon', 'kills for a move')
      world.onKill(tasks)
      for (const task of tasks) task.end('TASK_KILLED')
    }
    marathon.resetDelay = id => {
      const waiting = world.apps
        .flatMap(({ name, instances }) => (name === id ? instances : []))
        .filter(({ tasks }) => !tasks.at(-1)?.isLive)
      for (const instance of waiting) instance.backoffSeconds = 1
      return waiting.length > 0
    }
    marathon.version = '1.10.17'
    world.on('leads marathon', leader => this.#takeVersionOf(leader))
  }

  get works(): boolean {
    return !this.#isAway && this.#cluster.fake.marathon.leader !== undefined
  }

  get #isAway(): boolean {
    return nowInSeconds() < this.#awayUntil
  }

  /** Every instance exits when its connection to ZooKeeper is interrupted, and systemd starts it again. */
  step(): void {
    const leader = this.#cluster.masters.find(({ node }) => node.zookeeper === 'leader')
    if (this.#zookeeperLeader && leader !== this.#zookeeperLeader) {
      this.#awayUntil = nowInSeconds() + this.#random.between(20, 60)
      this.#world.trace.note('Marathon', 'is away')
    }
    this.#zookeeperLeader = leader
  }

  #takeVersionOf(leader: Machine): void {
    const { marathon } = this.#cluster.fake
    const version = leader.node.version === oldRelease.version ? '1.10.17' : '1.11.24'
    if (version === marathon.version) return
    marathon.version = version
    this.#world.trace.note('Marathon', 'changes its version')
    if (this.versionChanges.push(nowInSeconds()) === 1) this.onMigration(leader)
  }
}

/** A task whose health check has no result yet is neither healthy nor unhealthy. */
function describe({ name, wanted, tasks, traits, servingCount }: Service, cpus: number) {
  const { check, holds, minimumHealthCapacity = 1 } = traits
  const failure = tasks
    .filter(({ state }) => state === 'TASK_FAILED' || state === 'TASK_LOST')
    .toSorted((a, b) => (a.endedAt ?? 0) - (b.endedAt ?? 0))
    .at(-1)
  return {
    id: name,
    instances: wanted,
    cpus,
    tasksRunning: tasks.filter(({ state }) => state === 'TASK_RUNNING').length,
    tasksHealthy: check ? servingCount : 0,
    tasksUnhealthy: 0,
    healthChecks: check ? [{ protocol: 'MESOS_HTTP', gracePeriodSeconds: 300 }] : [],
    upgradeStrategy: { minimumHealthCapacity, maximumOverCapacity: holds ? 0 : 1 },
    container: { type: 'MESOS', volumes: holds ? [{ containerPath: 'data', persistent: { size: 1 } }] : [] },
    lastTaskFailure: failure && {
      appId: name,
      taskId: failure.id,
      state: failure.state,
      slaveId: failure.agent.node.idOnDisk,
      host: failure.agent.node.address,
      timestamp: new Date(toEpochSeconds(failure.endedAt ?? 0) * 1000).toISOString(),
    },
  }
}
