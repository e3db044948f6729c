// What goes on in any cluster, and is no fault of a release.
import type { Machine } from '../upgrades/machine.ts'
import { Random } from '../upgrades/random.ts'
import { after, nowInSeconds } from '../upgrades/virtual-time.ts'
import { failChecks } from './harm.ts'
import type { Churn } from './scenario.ts'
import { type Service, serves } from './service.ts'
import { type Ailment, ignoredGroup, type World } from './world.ts'

/** The cluster has run for so long when the first command is typed. */
export const startSeconds = 900

interface Setting {
  readonly world: World
  readonly random: Random
  note(kind: string, subject?: { readonly name: string }): void
  /** At some time between the plan and the end of an undisturbed run. */
  sometime(fire: () => void): void
  /** From shortly before the plan. */
  repeat(minSeconds: number, maxSeconds: number, fire: () => void): void
}

const isWhole = (service: Service) => () => service.servingCount >= service.wanted

function restartTask({ world, random, note }: Setting, kind: string): void {
  const service = random.pick([world.db, world.db, world.store, world.web])
  const instance = random.pick(service.instances.filter(serves))
  if (!instance) return
  note(kind, service)
  instance.backoffSeconds = random.between(1, 30)
  instance.tasks.at(-1)?.end('TASK_FAILED')
}

function setDrain({ world, note }: Setting, agent: Machine, drain: 'DRAINED' | undefined): void {
  const entry = world.cluster.entryOf(agent)
  if (!entry || !agent.isUp || agent.isDrained === (drain !== undefined)) return
  note(`is ${drain ? 'drained' : 'activated'} by somebody else`, agent)
  Object.assign(entry, { drain })
  agent.drain = drain
  world.drainChanges.set(agent, nowInSeconds())
  if (drain) world.endTasks(agent)
}

function createAndDelete({ world, random, note, repeat }: Setting, group: string): void {
  repeat(100, 400, () => {
    if (!world.marathon.works) return
    const app = world.addService({ name: `${group}/pr-${world.services.length}` })
    app.scale(1, random.chance(0.3) ? { lifeSeconds: random.between(20, 200), backoffSeconds: 300 } : {})
    note(`app is created in ${group}`, app)
    const remove = (): void => {
      if (!world.marathon.works) return void after(10, remove)
      note(`app is deleted in ${group}`, app)
      app.delete()
    }
    after(random.between(60, 600), remove)
  })
}

const starters: Record<Churn, (setting: Setting) => void> = {
  jobs({ world, random, note, repeat }) {
    const batch = world.addService({ name: 'batch', hasJobs: true })
    repeat(60, 300, () => {
      note('job starts', batch)
      batch.scale(batch.wanted + 1, { lifeSeconds: random.between(10, 300) })
    })
  },

  'reserved jobs'({ world, random, note, sometime }) {
    const reports = world.addService({ name: 'reports', holds: 'reservation', hasJobs: true }, 2)
    for (const job of reports.instances)
      sometime(() => {
        note('reserved job finishes', reports)
        job.lifeSeconds = random.between(0, 60)
      })
  },

  scaling({ world, random, note, repeat }) {
    const { web } = world
    repeat(120, 500, () => {
      if (!world.marathon.works || web.deletedAt) return
      const wanted = random.pick([0, 2, 2, 3, 3, 4, 4, 5].filter(count => count !== web.wanted)) ?? 0
      const lacksRoom = wanted > 3 && wanted > web.wanted && random.chance(0.5)
      note(`app is scaled ${wanted < web.wanted ? 'down' : lacksRoom ? 'up without room' : 'up'}`, web)
      if (lacksRoom) web.scale(Math.max(3, web.wanted))
      web.scale(wanted, lacksRoom ? { fate: 'stays away' } : {})
      web.isDeployed = isWhole(web)
    })
  },

  /** One instance after the other. One with a volume stops first, and any other when its replacement serves. */
  deployments({ world, random, note, repeat }) {
    repeat(200, 700, () => {
      const app = random.pick([world.web, world.db])
      if (!world.marathon.works || app.isDeployed || app.deletedAt) return
      note('app is deployed', app)
      app.deployedAt = nowInSeconds()
      const old = [...app.instances]
      app.isDeployed = () => {
        if (!world.marathon.works || !app.instances.every(serves)) return false
        const isReplaced = app.instances.length > app.wanted
        const [next] = old
        if (!next) return true
        if (app.traits.holds) old.shift()?.tasks.at(-1)?.end('TASK_KILLED')
        else if (isReplaced) app.remove(old.shift() ?? next)
        else app.add()
        return false
      }
    })
  },

  'crashing app'({ world, random, note }) {
    const app = world.addService({ name: '/pay/flaky', ...(random.chance(0.2) && { holds: 'volume' }) })
    const crashes = () => ({ lifeSeconds: random.pick([5, 15, 120, 240]), backoffSeconds: random.pick([40, 300, 300]) })
    app.scale(1, crashes())
    if (random.chance(0.4)) app.scale(2, random.chance(0.5) ? crashes() : {})
    note('app crashes again and again', app)
  },

  'broken app'({ world, random, note }) {
    const app = world.addService({ name: '/broken', check: 'health' }, random.pick([0, 2]))
    app.scale(app.wanted + 1, { fate: random.pick(['stays away', 'never serves'] as const) })
    note('app is broken before the run', app)
  },

  'stuck task'({ world, random, note }) {
    const app = world.addService({ name: '/stuck' })
    app.scale(random.pick([1, 2]), { fate: 'stays staging' })
    note('task stays staging', app)
  },

  previews: setting => createAndDelete(setting, ignoredGroup),

  'short-lived apps': setting => createAndDelete(setting, '/ci'),

  'restart at the plan'(setting) {
    after(startSeconds - setting.random.between(1, 15), () => restartTask(setting, 'task restarts at the plan'))
  },

  restarts(setting) {
    for (const _ of [1, 2]) setting.sometime(() => restartTask(setting, 'task restarts'))
  },

  'broken replica'({ world, random, note }) {
    after(startSeconds - 200, () => {
      const instance = random.pick(world.store.instances)
      if (!instance) return
      instance.fate = 'stays away'
      instance.tasks.at(-1)?.end(random.pick(['TASK_FAILED', 'TASK_LOST']))
      note('replica is broken before the run', world.store)
    })
  },

  'new replica'({ world: { store }, note, sometime }) {
    sometime(() => {
      note('replica is added', store)
      store.scale(store.wanted + 1)
    })
  },

  /** It starts or moves when the first agent is back, and dies after a later turn. */
  'young replica dies'(setting) {
    const { world, random, note } = setting
    const { store } = world
    let firstAt: number | undefined
    let isDone = false
    world.on('services run', machine => {
      if (machine.node.role === 'master' || isDone) return
      if (firstAt === undefined) {
        firstAt = nowInSeconds()
        if (random.chance(0.5)) store.scale(store.wanted + 2)
        else after(30, () => setDrain(setting, machine, 'DRAINED'))
        return
      }
      const young = store.instances.filter(
        each => serves(each) && (each.tasks.at(-1)?.launchedAt ?? 0) > (firstAt ?? 0),
      )
      const instance = random.pick(young)
      if (!instance) return
      isDone = true
      note('young replica dies', store)
      instance.fate = 'stays away'
      instance.tasks.at(-1)?.end('TASK_FAILED')
    })
  },

  'drained before'(setting) {
    const { agents } = setting.world.cluster
    const agent = setting.random.chance(0.6) ? agents[0] : setting.random.pick(agents)
    if (agent) after(startSeconds - 300, () => setDrain(setting, agent, 'DRAINED'))
  },

  /** Nobody activates what a run may have drained. */
  'drained meanwhile'(setting) {
    const { world, random, sometime } = setting
    const runDrains = world.scenario.commands.some(({ verb }) => verb !== 'upgrade' && verb !== 'restart')
    sometime(() => {
      const agent = random.pick(world.cluster.agents)
      if (!agent) return
      setDrain(setting, agent, 'DRAINED')
      if (!runDrains && random.chance(0.5)) after(random.between(60, 400), () => setDrain(setting, agent, undefined))
    })
  },

  elections({ world, note, sometime }) {
    for (const _ of [1, 2])
      sometime(() => {
        note('leader moves')
        world.cluster.moveLeader()
      })
  },

  /** Before it has stopped anything, or with its node left down. The node may turn sick before the next attempt. */
  'failed step'({ world, random, note }) {
    const [command] = world.scenario.commands
    const machine = world.simulation.machineNamed(random.pick(command?.nodes ?? []) ?? '')
    if (!machine) return
    const { steps } = machine.node
    const { onStart } = steps
    let ailment: Ailment | undefined
    steps.onStart = (step, unit) => {
      if (ailment) {
        ailment.heal()
        return onStart?.(step, unit)
      }
      ailment = world.afflict(machine, 'failed step', () => {})
      Object.assign(step, { state: 'ended', exit: 22 })
      if (command?.verb === 'upgrade' && random.chance(0.3)) {
        note('step fails and leaves its node down', machine)
        machine.stopServices()
        machine.finishInstallation(world.simulation.scenario.target)
        return
      }
      note('step fails', machine)
      if (random.chance(0.5)) failChecks(machine, world)
    }
  },

  'bad settings'({ world, note }) {
    const master = world.cluster.masters[0]
    if (!master) return
    const { files } = master.node.start
    const path = '/var/lib/dcos/mesos-slave-common'
    const before = files[path]
    files[path] = 'MESOS_QUORUM=9\n'
    note('would not start again', master)
    world.afflict(master, 'bad settings', () => Object.assign(files, { [path]: before }))
  },
}

export function startChurn(world: World): void {
  const { seed, churn, soakSeconds, commands } = world.scenario
  const runSeconds = 140 * commands.flatMap(({ nodes }) => nodes).length + soakSeconds
  for (const kind of churn) {
    const random = new Random(seed, kind)
    starters[kind]({
      world,
      random,
      note: (what, subject) => world.trace.note(subject?.name ?? 'cluster', what),
      sometime: fire => after(startSeconds + random.between(20, runSeconds), fire),
      repeat(minSeconds, maxSeconds, fire) {
        const again = (): void => {
          fire()
          after(random.between(minSeconds, maxSeconds), again)
        }
        after(startSeconds + random.between(-maxSeconds, minSeconds), again)
      },
    })
  }
}
