// What a bad release does to the nodes that have it. Its script ends with 0, and their services start.
import type { Machine } from '../upgrades/machine.ts'
import { Random } from '../upgrades/random.ts'
import { after } from '../upgrades/virtual-time.ts'
import type { Oracle } from './oracle.ts'
import { agentHarms, type Harm, masterHarms } from './scenario.ts'
import type { World } from './world.ts'

type Effect = (machine: Machine, world: World, random: Random) => void

const failChecks: Effect = ({ node }) => {
  node.checks['node-poststart'] = '{"status":2,"checks":{"components":{"status":2,"output":"dcos-net is down"}}}'
}

const endReplica =
  (state: string | undefined): Effect =>
  (agent, { replicas, spoiledAgents, store }) => {
    const task = replicas.get(agent)
    spoiledAgents.add(agent)
    if (task && state) task.state = state
    else store.tasks = store.tasks.filter(other => other !== task)
  }

const effects: Record<Harm, Effect> = {
  "agent fails DC/OS' checks": failChecks,
  'Mesos agent dies': agent => agent.stopServices(),
  'task fails': endReplica('TASK_FAILED'),
  'task is killed': endReplica('TASK_KILLED'),
  'task finishes': endReplica('TASK_FINISHED'),
  'task vanishes': endReplica(undefined),
  'task is lost': endReplica('TASK_LOST'),
  'etcd is sick'({ node }) {
    node.etcd = { exit: 1, stdout: 'unhealthy\n' }
  },
  'CockroachDB is sick'({ node }, _, random) {
    node.hostSays = [`iam=${random.pick(['silent', 'no-majority', '7'])}`]
  },
  'Marathon is sick'({ node }, _, random) {
    const fault = random.pick(['closed', '503'])
    // The cluster removes the faults of a master that is up.
    const get = (faults: object, service: string) => (service === 'marathon' ? fault : Reflect.get(faults, service))
    Object.assign(node, { faults: new Proxy(node.faults, { get }) })
  },
  "master fails DC/OS' checks": failChecks,
  'app vanishes'(_, { simulation }) {
    const { marathon } = simulation.cluster.fake
    marathon.apps = marathon.apps.filter(({ id }) => id !== '/web')
  },
  'framework vanishes'(_, { simulation, spoiledAgents }) {
    const { agents, fake } = simulation.cluster
    for (const agent of agents) spoiledAgents.add(agent)
    const index = fake.frameworks.findIndex(({ name }) => name === 'store')
    if (index >= 0) fake.frameworks.splice(index, 1)
  },
}

export function installHarm(world: World, oracle: Oracle): void {
  const { seed, harm, harmsEveryNode, limits, soakSeconds } = world.scenario
  if (!harm) return
  const { cluster, trace } = world.simulation
  const random = new Random(seed, 'harm')
  const isOfAgents = agentHarms.some(each => each === harm)
  const maxDelaySeconds = isOfAgents ? soakSeconds : masterHarms.some(each => each === harm) ? 150 : 10
  const victimIndex = Math.floor(random.between(0, isOfAgents ? limits.canaries : cluster.masters.length))
  const upgraded = new Set<Machine>()

  world.on('services run', machine => {
    if ((machine.node.role === 'agent') !== isOfAgents) return
    upgraded.add(machine)
    if (!harmsEveryNode && [...upgraded][victimIndex] !== machine) return
    after(random.pick([0, random.next(), random.next(), 1]) * maxDelaySeconds, () => {
      trace.note(machine.name, harm)
      effects[harm](machine, world, random)
      oracle.onHarm()
    })
  })
}
