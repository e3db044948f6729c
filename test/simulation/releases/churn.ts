// What goes on in any cluster, and is no fault of a release. Whatever it disturbs recovers within the time limits.
import type { FakeTask } from '../../utils/fake-world.ts'
import { Random } from '../upgrades/random.ts'
import { after } from '../upgrades/virtual-time.ts'
import type { Oracle } from './oracle.ts'
import type { Churn } from './scenario.ts'
import type { World } from './world.ts'

interface Setting {
  readonly world: World
  readonly oracle: Oracle
  readonly random: Random
  note(kind: string, node?: string): void
  /** At some time between the plan and the end of an undisturbed run. */
  sometime(fire: () => void): void
}

const starters: Record<Churn, (setting: Setting) => void> = {
  jobs({ world, random, note }) {
    const batch = world.addFramework('batch')
    const end = (job: FakeTask): void => {
      job.state = random.pick(['TASK_FINISHED', 'TASK_FAILED'])
      note(job.state === 'TASK_FAILED' ? 'job fails' : 'job finishes')
      after(random.between(0, 300), () => batch.tasks.splice(batch.tasks.indexOf(job), 1))
    }
    const start = (): void => {
      const agent = random.pick(world.simulation.cluster.agents.filter(each => world.takesTasks(each)))
      if (agent) {
        const job = world.launch(batch, agent)
        note('job starts', agent.name)
        after(random.between(10, 400), () => end(job))
      }
      after(random.between(20, 200), start)
    }
    start()
  },

  'reserved jobs'({ world, oracle, note, sometime }) {
    const reports = world.addFramework('reports')
    for (const agent of world.simulation.cluster.agents) {
      const job = world.launch(reports, agent, 'reservation')
      sometime(() => {
        if (world.agentsInTurn.has(agent)) return
        job.state = 'TASK_FINISHED'
        note('reserved job finishes', agent.name)
        oracle.onReservedJobEnd(agent)
      })
    }
  },

  'replica restart'({ world, random, note, sometime }) {
    sometime(() => {
      const [agent, task] = random.pick([...world.replicas]) ?? []
      if (!agent || !task || world.spoiledAgents.has(agent)) return
      task.state = 'TASK_FAILED'
      note('replica fails for a while', agent.name)
      const restart = (): void => {
        if (world.spoiledAgents.has(agent)) return
        if (!world.takesTasks(agent)) return void after(5, restart)
        world.launchReplica(agent)
        note('replica restarts', agent.name)
      }
      after(random.between(5, 120), restart)
    })
  },

  scaling({ world, random, note }) {
    const { marathon } = world.simulation.cluster.fake
    const app = { id: '/api', instances: 3, tasksRunning: 3, tasksUnhealthy: 0 }
    marathon.apps.push(app)
    const scale = (): void => {
      app.instances = random.pick([0, 1, 2, 3, 5, 8].filter(count => count !== app.instances)) ?? 0
      note(app.instances > app.tasksRunning ? 'app is scaled up' : 'app is scaled down')
      marathon.deployments = [{ id: 'scaling', affectedApps: [app.id] }]
      after(random.between(5, 60), () => {
        app.tasksRunning = app.instances
        marathon.deployments = []
        after(random.between(60, 400), scale)
      })
    }
    after(random.between(0, 400), scale)
  },

  /** It stays up for longer than a gate waits between two polls. */
  'flapping app'({ world, random, note }) {
    const app = { id: '/flaky', instances: 1, tasksRunning: random.pick([0, 1]), tasksUnhealthy: 0 }
    world.simulation.cluster.fake.marathon.apps.push(app)
    const flap = (): void => {
      app.tasksRunning = 1 - app.tasksRunning
      note('app flaps')
      after(random.between(30, 60), flap)
    }
    after(random.between(0, 60), flap)
  },

  'broken app'({ world, random, note }) {
    const counts = random.pick([
      { tasksRunning: 0, tasksUnhealthy: 0 },
      { tasksRunning: 2, tasksUnhealthy: 1 },
    ])
    world.simulation.cluster.fake.marathon.apps.push({ id: '/broken', instances: 2, ...counts })
    note('app is broken before the run')
  },

  'broken replica'({ world, random, note }) {
    const agent = random.pick(world.simulation.cluster.agents)
    if (!agent) return
    world.launch(world.store, agent, world.scenario.replicasHold).state = random.pick(['TASK_FAILED', 'TASK_LOST'])
    note('replica is broken before the run', agent.name)
  },

  elections({ world, note, sometime }) {
    for (let count = 0; count < 3; count++)
      sometime(() => {
        note('leader moves')
        world.simulation.cluster.moveLeader()
      })
  },
}

export function startChurn(world: World, oracle: Oracle): void {
  const { seed, churn, soakSeconds } = world.scenario
  const { cluster, trace } = world.simulation
  const runSeconds = 130 * cluster.masters.length + 80 * cluster.agents.length + soakSeconds
  for (const kind of churn) {
    const random = new Random(seed, kind)
    starters[kind]({
      world,
      oracle,
      random,
      note: (what, node = 'cluster') => trace.note(node, what),
      sometime: fire => after(random.between(20, runSeconds), fire),
    })
  }
}
