// The services of a large simulated cluster: about six tasks on each agent, and a store of three replicas for every six agents.
import { Task } from '../../simulation/busy/task.ts'
import { Random } from '../../simulation/upgrades/random.ts'
import { after, nowInSeconds } from '../../simulation/upgrades/virtual-time.ts'

const uuidOf = (number: number) => `${String(number).padStart(8, '0')}-0000-1000-8000-000000000000`

function drawServices(random: Random, agentCount: number) {
  const services = []
  const add = (traits, wanted: number) => {
    const isApp = traits.name.startsWith('/')
    const startSeconds = traits.holds ? random.between(60, 180) : random.between(10, 90)
    const check = isApp ? 'health' : 'readiness'
    services.push({ ...traits, check, startSeconds, wanted, isApp, instances: [], mostDown: 0 })
  }
  for (let index = 0; index < agentCount / 6; index++)
    add({ name: index % 2 ? `/db/d${index}` : `store-${index}`, holds: 'volume', capacity: 0.5 }, 3)
  if (agentCount >= 100) add({ name: 'store-wide', holds: 'volume' }, Math.round(agentCount / 50))
  add({ name: '/front', capacity: 0.8 }, Math.max(6, Math.round(agentCount / 5)))
  for (let index = 0, taskCount = 0; taskCount < 5 * agentCount; index++) {
    const size = random.pick([1, 2, 2, 2, 3, 3, 3, 4, 6, 10])
    add({ name: `/team/app${index}`, capacity: size >= 4 && random.chance(0.5) ? 0.5 : 1 }, size)
    taskCount += size
  }
  return services
}

/** The manual's rule, written again so that a mistake in the product's shows. */
function countSpare({ holds, wanted, capacity }): number {
  if (holds) return 1
  return Math.max(1, capacity < 1 ? wanted - Math.ceil(wanted * capacity) : Math.floor(wanted / 4))
}

const describeApp = ({ name, wanted, instances, capacity, holds }) => ({
  id: name,
  instances: wanted,
  tasksUnhealthy: 0,
  tasksRunning: instances.filter(({ task }) => task.state === 'TASK_RUNNING').length,
  tasksHealthy: instances.filter(({ task }) => task.serves).length,
  healthChecks: [{ protocol: 'MESOS_HTTP', gracePeriodSeconds: 300 }],
  upgradeStrategy: { minimumHealthCapacity: capacity, maximumOverCapacity: holds ? 0 : 1 },
  container: { type: 'MESOS', volumes: holds ? [{ containerPath: 'data', persistent: { size: 1 } }] : [] },
})

/** Tasks always find room, and no two of a service share an agent. */
export function startServices(cluster, seed: number) {
  const { agents, fake } = cluster
  const random = new Random(seed, 'services')
  const services = drawServices(random, agents.length)
  const tasksOn = new Map(agents.map(agent => [agent, new Set()]))
  const isOpen = agent => agent.isUp && !agent.isDrained && !agent.isHarmed
  let taskCount = 0

  function chooseAgent({ holds, instances }, { task, number }) {
    if (holds && task) return task.agent
    const used = new Set(instances.flatMap(other => (other.task.isLive ? other.task.agent : [])))
    const pool = agents.filter(agent => !used.has(agent) && (holds ? agent.zone === number % 3 : isOpen(agent)))
    const [one, other] = [random.pick(pool), random.pick(pool)]
    return one && tasksOn.get(one).size <= tasksOn.get(other).size ? one : other
  }

  function launch(service, instance): void {
    const agent = chooseAgent(service, instance)
    if (!agent || !isOpen(agent) || !cluster.entryOf(agent)?.active) {
      after(5, () => launch(service, instance))
      return
    }
    const id = service.isApp
      ? `${service.name.slice(1).replaceAll('/', '_')}.instance-${uuidOf(instance.number)}._app.${++instance.tries}`
      : `${service.name}-${instance.number}__${uuidOf(taskCount++)}`
    const task = Object.assign(new Task(id, agent, undefined), { service, instance })
    const changeAfter = (seconds: number, getChange) =>
      after(seconds, () => {
        if (task.isLive) Object.assign(task, getChange())
        service.listed = undefined
      })
    const stagingSeconds = random.between(3, 15)
    changeAfter(stagingSeconds, () => ({ state: 'TASK_RUNNING', runningSince: nowInSeconds() }))
    changeAfter(stagingSeconds + service.startSeconds, () => ({ servingSince: nowInSeconds() }))
    tasksOn.get(agent).add(task)
    instance.task = task
    service.listed = undefined
  }

  function endTasks(agent, state = 'TASK_KILLED'): void {
    for (const task of tasksOn.get(agent)) {
      const { service, instance } = task
      task.end(state)
      service.listed = undefined
      service.mostDown = Math.max(service.mostDown, service.instances.filter(each => !each.task.serves).length)
      after(random.between(1, 5), () => launch(service, instance))
    }
    tasksOn.get(agent).clear()
  }

  for (const service of services)
    for (let number = 0; number < service.wanted; number++) {
      const instance = { number, tries: 0 }
      launch(service, instance)
      service.instances.push(instance)
    }

  const listTasks = service => {
    service.listed ??= service.instances.flatMap(({ task }) => task.list(service, true))
    return service.listed
  }
  const toFramework = (id: string, name: string, own) => ({
    ...{ id, name, roles: [name], connected: true, checkpoint: true },
    get tasks() {
      return own.flatMap(listTasks)
    },
  })
  const apps = services.filter(({ isApp }) => isApp)
  const others = services.flatMap(each => (each.isApp ? [] : toFramework(`F-${each.name}`, each.name, [each])))
  fake.frameworks.splice(0, Infinity, toFramework(fake.marathon.frameworkId, 'marathon', apps), ...others)
  Object.defineProperty(fake.marathon, 'apps', { get: () => apps.map(describeApp) })
  cluster.frameworks = { endTasks: agent => endTasks(agent), holdsDrain: () => false }
  return {
    endTasks,
    countHurt: () => services.filter(service => service.wanted > 1 && service.mostDown > countSpare(service)).length,
  }
}
