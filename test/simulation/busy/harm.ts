// What a bad release, or a bad patch, does to the nodes that have it. Its script ends with 0, and their services start.
import type { Machine } from '../upgrades/machine.ts'
import { Random } from '../upgrades/random.ts'
import { after } from '../upgrades/virtual-time.ts'
import { agentHarms, type Harm } from './scenario.ts'
import type { Instance } from './service.ts'
import type { Task } from './task.ts'
import type { World } from './world.ts'

type Effect = (machine: Machine, world: World, random: Random) => void

function sicken(machine: Machine, world: World, symptoms: Partial<Machine['node']>): void {
  const before = Object.fromEntries(Object.keys(symptoms).map(key => [key, Reflect.get(machine.node, key)]))
  if (Object.entries(symptoms).every(([key, value]) => JSON.stringify(value) === JSON.stringify(before[key]))) return
  Object.assign(machine.node, symptoms)
  world.afflict(machine, 'sick', () => Object.assign(machine.node, before))
}

export function failChecks(machine: Machine, world: World): void {
  const failing = '{"status":2,"checks":{"components":{"status":2,"output":"dcos-net is down"}}}'
  sicken(machine, world, { checks: { ...machine.node.checks, 'node-poststart': failing } })
}

/** Those of one service, or of all. */
const endTasks =
  (end: (task: Task) => void, fate: Instance['fate'] = 'stays away'): Effect =>
  (agent, { web, db, store }, random) => {
    const services = random.pick([[store], [db], [web], [web, db, store]])
    for (const instance of services.flatMap(({ instances }) => instances)) {
      const task = instance.tasks.at(-1)
      if (task?.agent !== agent) continue
      instance.fate = fate
      end(task)
    }
  }

const effects: Record<Harm, Effect> = {
  "agent fails DC/OS' checks": failChecks,
  'Mesos agent dies'(agent, world) {
    agent.stopServices()
    world.afflict(agent, 'dead', () => agent.startServices())
  },
  /** It is sick when it answers again. */
  'agent falls silent'(agent, world) {
    agent.isCutOff = true
    world.afflict(agent, 'silent', () => {
      agent.isCutOff = false
      failChecks(agent, world)
    })
  },
  'task fails': endTasks(task => task.end('TASK_FAILED')),
  'task is killed': endTasks(task => task.end('TASK_KILLED')),
  'task finishes': endTasks(task => task.end('TASK_FINISHED')),
  'task vanishes': endTasks(task => task.vanish()),
  'task is lost': endTasks(task => task.end('TASK_LOST')),
  'successor never serves': endTasks(task => task.end('TASK_FAILED'), 'never serves'),
  'restart loses tasks'(agent, { apps, services }, random) {
    for (const { tasks } of random.pick([apps, services]))
      for (const task of tasks) if (task.agent === agent) task.end('TASK_LOST')
  },
  'etcd is sick': (master, world) => sicken(master, world, { etcd: { exit: 1, stdout: 'unhealthy\n' } }),
  'CockroachDB is sick': (master, world, random) =>
    sicken(master, world, { hostSays: [`iam=${random.pick(['silent', 'no-majority', '7'])}`] }),
  'Marathon is sick'(master, world, random) {
    world.marathon.faults.set(master, random.pick(['closed', '503'] as const))
    world.afflict(master, 'sick', () => world.marathon.faults.delete(master))
  },
  "master fails DC/OS' checks": failChecks,
  'replicas end'(_, { db, store }, random) {
    const state = random.pick(['TASK_FAILED', 'TASK_FINISHED'])
    for (const instance of random.pick([db, store]).instances.slice(0, 2)) {
      instance.fate = 'stays away'
      instance.tasks.at(-1)?.end(state)
    }
  },
  'framework vanishes'(_, { store, cluster: { fake } }) {
    store.hasScheduler = false
    for (const task of store.tasks) task.vanish()
    const index = fake.frameworks.findIndex(({ name }) => name === store.name)
    if (index >= 0) fake.frameworks.splice(index, 1)
  },
  'most apps vanish'(_, { apps }) {
    for (const app of apps) app.delete()
  },
  'app crashes after the turn'(agent, { web }) {
    web.crashesOn.add(agent)
  },
  'app vanishes': (_, { web }) => web.delete(),
}

export function installHarms(world: World): void {
  for (const harm of world.scenario.harms) install(world, harm, new Random(world.scenario.seed, harm))
}

function install(world: World, harm: Harm, random: Random): void {
  const { harmsEveryNode, limits, soakSeconds } = world.scenario
  const strike = (machine: Machine): void => {
    world.trace.note(machine.name, harm)
    effects[harm](machine, world, random)
  }
  if (harm === 'app vanishes') {
    world.marathon.onMigration = strike
    return
  }
  const isOfAgents = agentHarms.some(each => each === harm) || harm === 'app crashes after the turn'
  const victimIndex = Math.floor(random.between(0, isOfAgents ? limits.canaries + 0.3 : 2.5))
  const done = new Set<Machine>()
  world.on('services run', machine => {
    if ((machine.node.role === 'agent') !== isOfAgents || done.has(machine)) return
    done.add(machine)
    if (!harmsEveryNode && done.size - 1 !== victimIndex) return
    const share = harm === 'restart loses tasks' ? 0 : random.pick([0, random.next(), random.next(), 1])
    after(share * (isOfAgents ? soakSeconds : 150), () => strike(machine))
  })
}
