// A quiet simulated cluster of 3 masters and 5 agents, which is upgraded from 2.1.1 to 2.2.1 with the default limits.
import assert from 'node:assert/strict'
import type { FakeTask } from '../../utils/fake-world.ts'
import type { Machine } from '../upgrades/machine.ts'
import { scenarioOf, scriptUrl } from '../upgrades/scenario.ts'
import { Simulation } from '../upgrades/simulation.ts'
import { type Interruption, type Screen, type } from '../upgrades/terminal.ts'

function findQuietSeed(): number {
  for (let seed = 0; ; seed += 3) {
    const { masters, agents, namesAgents, target } = scenarioOf(seed)
    if (masters === 3 && agents === 5 && namesAgents && target.version === '2.2.1') return seed
  }
}

const failingChecks = (name = 'components') => `{"status":2,"checks":{"${name}":{"status":2,"output":"bad"}}}`

export class World {
  readonly simulation = new Simulation(findQuietSeed())
  readonly fake = this.simulation.cluster.fake
  readonly limits = this.simulation.file.upgrade.agents
  /** The nodes whose services dcosctl has stopped, in order. */
  readonly stopped: string[] = []
  readonly #listeners: { readonly node: string; readonly kind: string; readonly act: () => unknown }[] = []

  constructor() {
    const { simulation } = this
    simulation.hasFaults = false
    Object.assign(this.limits, { atMost: 1, canaries: 1, soak: '5m', failures: 0 })
    const note = simulation.trace.note.bind(simulation.trace)
    simulation.trace.note = (node, kind) => {
      note(node, kind)
      if (kind === 'script stops services') this.stopped.push(node)
      for (const listener of this.#listeners) if (listener.node === node && listener.kind === kind) listener.act()
    }
  }

  get stoppedAgents(): readonly string[] {
    return this.stopped.filter(name => name.startsWith('a'))
  }

  machine(name: string): Machine {
    return this.simulation.machineNamed(name) ?? assert.fail(`there is no ${name}`)
  }

  /** When its services run again after its step. */
  whenBack(node: string, act: () => unknown): void {
    this.when(node, 'services run', act)
  }

  when(node: string, kind: string, act: () => unknown): void {
    this.#listeners.push({ node, kind, act })
  }

  sicken(name: string, check?: string): void {
    this.machine(name).node.checks['node-poststart'] = failingChecks(check)
  }

  /** A store with a replica and a volume on each agent. */
  addStore(more: { readonly holds?: FakeTask['holds']; readonly checkpoint?: boolean } = {}) {
    const { holds = 'volume', ...fields } = more
    const tasks = this.simulation.cluster.agents.map(
      ({ name, node }): FakeTask => ({ id: `on-${name}`, slave_id: node.idOnDisk ?? '', state: 'TASK_RUNNING', holds }),
    )
    const store = { id: 'F1', name: 'store', roles: ['store'], connected: true, tasks, ...fields }
    this.fake.frameworks.push(store)
    const end = (node: string, state: string): void => {
      const task = store.tasks.find(({ id }) => id === `on-${node}`)
      if (state === 'forgotten') store.tasks = store.tasks.filter(other => other !== task)
      else Object.assign(task ?? {}, { state })
    }
    return { store, end }
  }

  type(line: string, interruption?: Interruption): Promise<Screen> {
    return type(this.simulation, line, interruption)
  }

  upgrade(interruption?: Interruption): Promise<Screen> {
    return this.type(`upgrade --script-url ${scriptUrl}`, interruption)
  }

  /** Presses Ctrl-C once so many nodes are done. */
  async upgradeOnly(count: number): Promise<void> {
    await this.upgrade({ event: '"lane-finished"', afterWrites: count, afterSeconds: 0, how: 'Ctrl-C' })
    assert.equal(this.stopped.length, count)
  }

  /** Types the override that the pause suggests. */
  override({ next }: Screen): Promise<Screen> {
    const line = next.flatMap(point => /dcosctl (run resume --override .*)/.exec(point)?.[1] ?? [])[0]
    return this.type(line ?? assert.fail(`no override in: ${next.join(' | ')}`))
  }
}
