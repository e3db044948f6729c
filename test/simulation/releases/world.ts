// A simulated cluster without random faults, with databases on its masters and a store that has a replica on each agent.
import type { FakeTask } from '../../utils/fake-world.ts'
import type { Machine } from '../upgrades/machine.ts'
import { Simulation } from '../upgrades/simulation.ts'
import type { ReleaseScenario } from './scenario.ts'

export class World {
  readonly scenario: ReleaseScenario
  readonly simulation: Simulation
  readonly store: { tasks: FakeTask[] }
  /** The latest one of each agent, whether it runs or not. */
  readonly replicas = new Map<Machine, FakeTask>()
  /** No replica starts there again. */
  readonly spoiledAgents = new Set<Machine>()
  /** The journal has their step, which a killed process may not have sent. */
  readonly agentsInTurn = new Set<Machine>()
  readonly #listeners: { readonly kind: string; readonly listen: (machine: Machine) => void }[] = []
  #launches = 0

  constructor(scenario: ReleaseScenario) {
    this.scenario = scenario
    // Those with a multiple of three have no zones, hooks or frameworks of their own.
    this.simulation = new Simulation(scenario.seed * 3)
    const { cluster, file, trace } = this.simulation
    this.simulation.hasFaults = false
    while (cluster.agents.length < scenario.minAgents) cluster.addAgent()
    for (const limits of [file.upgrade.agents, this.simulation.scenario.limits])
      Object.assign(limits, scenario.limits, { soak: `${scenario.soakSeconds}s` })
    for (const [kind, within] of [
      ['cluster', '2m'],
      ['master', '4m'],
      ['agent', '4m'],
    ] as const)
      Object.assign(file.patience[kind], { within })

    const members = cluster.masters.map(({ node }) => ({ name: `etcd-${node.address}` }))
    for (const { node } of cluster.masters)
      Object.assign(node, { etcd: { exit: 0, stdout: `${JSON.stringify({ members })}\n` }, hostSays: ['iam=0'] })
    this.store = this.addFramework('store')
    for (const agent of cluster.agents) this.launchReplica(agent)

    const note = trace.note.bind(trace)
    trace.note = (name, kind) => {
      note(name, kind)
      const machine = cluster.machines.find(each => each.name === name)
      if (machine) for (const listener of this.#listeners) if (listener.kind === kind) listener.listen(machine)
    }
    for (const { name, node } of cluster.machines) {
      const { onStart } = node.steps
      node.steps.onStart = (...args) => {
        trace.note(name, 'script starts')
        onStart?.(...args)
      }
    }
  }

  on(kind: 'script starts' | 'services run', listen: (machine: Machine) => void): void {
    this.#listeners.push({ kind, listen })
  }

  addFramework(name: string): { tasks: FakeTask[] } {
    const framework = { id: `F-${name}`, name, roles: [name], connected: true, tasks: [] }
    this.simulation.cluster.fake.frameworks.push(framework)
    return framework
  }

  launch(framework: { tasks: FakeTask[] }, { node }: Machine, holds?: FakeTask['holds']): FakeTask {
    const id = `task-${++this.#launches}`
    const task = { id, slave_id: node.idOnDisk ?? '', state: 'TASK_RUNNING', ...(holds && { holds }) }
    framework.tasks.push(task)
    return task
  }

  launchReplica(agent: Machine): void {
    this.replicas.set(agent, this.launch(this.store, agent, this.scenario.replicasHold))
  }

  takesTasks(agent: Machine): boolean {
    return agent.isUp && this.simulation.cluster.entryOf(agent)?.active === true
  }
}
