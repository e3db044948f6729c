// What Marathon answers about its apps, and when it does not answer.
import type { Cluster } from '../upgrades/cluster.ts'
import type { Machine } from '../upgrades/machine.ts'
import type { Random } from '../upgrades/random.ts'
import { oldRelease } from '../upgrades/scenario.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import type { Service } from './service.ts'
import { toEpochSeconds } from './task.ts'
import type { World } from './world.ts'

const firstPort = 10_000

const toTimestamp = (seconds: number): string => new Date(toEpochSeconds(seconds) * 1000).toISOString()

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
      for (const task of tasks) {
        task.isEndedByRun = true
        task.kill()
      }
    }
    marathon.answerReadiness = url => {
      const { hostname, port } = new URL(url)
      const task = world.web.tasks[Number(port) - firstPort]
      if (!task?.isLive || task.agent.node.address !== hostname || task.agent.isCutOff) return undefined
      world.trace.note('a task', task.serves ? 'answers that it is ready' : 'answers that it is not ready')
      return task.serves ? 200 : 503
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

    // The results of its own checks are only in its memory.
    for (const app of this.#world.apps)
      if (this.works) app.runHttpChecks()
      else for (const instance of app.instances) instance.health = undefined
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
function describe(app: Service, cpus: number) {
  const { name, wanted, tasks, instances, traits, servingCount } = app
  const { check, holds, minimumHealthCapacity = 1, graceSeconds } = traits
  const protocol = { health: 'MESOS_HTTP', http: 'HTTP' }[String(check)]
  const aliveCount = instances.filter(({ health, tasks }) => health?.alive && tasks.at(-1)?.isLive).length
  const failure = tasks
    .filter(({ state }) => state === 'TASK_FAILED' || state === 'TASK_LOST')
    .toSorted((a, b) => (a.endedAt ?? 0) - (b.endedAt ?? 0))
    .at(-1)
  return {
    id: name,
    instances: wanted,
    cpus,
    tasksRunning: tasks.filter(({ state }) => state === 'TASK_RUNNING').length,
    tasksHealthy: { health: servingCount, http: aliveCount }[String(check)] ?? 0,
    tasksUnhealthy: 0,
    healthChecks: protocol ? [{ protocol, gracePeriodSeconds: 300 }] : [],
    readinessChecks: check === 'ready' ? [{ path: '/ready', portName: 'http' }] : [],
    portDefinitions: [{ port: 0, name: 'http' }],
    taskKillGracePeriodSeconds: graceSeconds,
    versionInfo: { lastConfigChangeAt: getVersion(app) },
    tasks: check === 'http' || check === 'ready' ? describeTasks(app) : [],
    upgradeStrategy: { minimumHealthCapacity, maximumOverCapacity: holds ? 0 : 1 },
    container: { type: 'MESOS', volumes: holds ? [{ containerPath: 'data', persistent: { size: 1 } }] : [] },
    lastTaskFailure: failure && {
      appId: name,
      taskId: failure.id,
      state: failure.state,
      slaveId: failure.agent.node.idOnDisk,
      host: failure.agent.node.address,
      timestamp: toTimestamp(failure.endedAt ?? 0),
    },
  }
}

const versions = new WeakMap<Service, Map<number, string>>()

/** A version is the same text each time, however the clocks round. */
const getVersion = (app: Service): string =>
  versions.getOrInsertComputed(app, () => new Map()).getOrInsertComputed(app.deployedAt, toTimestamp)

/** A new task has the health result of its instance. */
const describeTasks = ({ instances, tasks: allTasks }: Service) =>
  instances.flatMap(({ tasks, health }) => {
    const task = tasks.at(-1)
    if (!task?.isLive) return []
    return {
      id: task.id,
      host: task.agent.node.address,
      ports: [firstPort + allTasks.indexOf(task)],
      startedAt: task.runningSince === undefined ? null : toTimestamp(task.runningSince),
      healthCheckResults: health ? [{ alive: health.alive, lastSuccess: toTimestamp(health.lastSuccess) }] : [],
    }
  })
