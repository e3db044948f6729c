// Judges a rollout by what has happened to the simulated machines, and by its exit code. It reads no verdict and no journal.
import type { Machine } from '../upgrades/machine.ts'
import type { Screen } from '../upgrades/terminal.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import { agentHarms, masterHarms } from './scenario.ts'
import type { World } from './world.ts'

type Promised =
  | 'harm never gets past the canaries'
  | 'no node follows a sick master'
  | 'no agent follows a loss of state'
  | 'a bad release never ends with 0'
  | 'no pause without harm'
  | 'exit 0 means that every node is upgraded'

/** Nobody can ask and act in the same moment, and the turns of agents share answers for ten seconds. */
const graceSeconds = { master: 5, agent: 15 }

export class Oracle {
  readonly broken: { readonly invariant: Promised; readonly details: string }[] = []
  readonly #world: World
  readonly #touched = new Set<Machine>()
  readonly #jobEnds = new Map<Machine, number>()
  #harmedAt: number | undefined
  /** A reserved job has finished so shortly before its agent's turn that the turn may have ended it. */
  #isInDoubt = false

  constructor(world: World) {
    this.#world = world
    world.on('script starts', machine => this.#onScript(machine))
  }

  get hasHarmShown(): boolean {
    return this.#harmedAt !== undefined
  }

  onHarm(): void {
    this.#harmedAt ??= nowInSeconds()
  }

  onReservedJobEnd(agent: Machine): void {
    this.#jobEnds.set(agent, nowInSeconds())
  }

  onTurn(agent: Machine): void {
    const endedAt = this.#jobEnds.get(agent)
    this.#isInDoubt ||= endedAt !== undefined && nowInSeconds() - endedAt <= graceSeconds.agent
  }

  /** When a process ends that nobody has interrupted. */
  onExit({ exit, text }: Screen): void {
    const { cluster, scenario, trace } = this.#world.simulation
    if (exit !== 0) {
      if (this.hasHarmShown) trace.reached.add('harm stops the run')
      else if (this.#isInDoubt) trace.reached.add('pause for a job that finished just before its turn')
      else this.#break('no pause without harm', `exit ${exit}: ${text}`)
      return
    }
    if (this.#harmAge > graceSeconds.master) this.#break('a bad release never ends with 0', this.#describeHarm())
    const behind = cluster.machines.filter(machine => !machine.has(scenario.target) || !machine.isUp)
    if (this.hasHarmShown) return
    if (behind.length > 0)
      this.#break('exit 0 means that every node is upgraded', behind.map(({ name }) => name).join())
    else trace.reached.add('good release is installed')
  }

  /** A script that has started stops its node, whatever dcosctl learns later. A node may be tried again. */
  #onScript(machine: Machine): void {
    if (this.#touched.has(machine)) return
    this.#touched.add(machine)
    const { harm, limits } = this.#world.scenario
    const { role } = machine.node
    const details = `a script starts on ${machine.name}; ${this.#describeHarm()}`
    if (agentHarms.some(each => each === harm)) {
      const agents = [...this.#touched].filter(({ node }) => node.role === 'agent')
      if (agents.length > limits.canaries) this.#break('harm never gets past the canaries', details)
    } else if (masterHarms.some(each => each === harm)) {
      if (this.#harmAge > graceSeconds[role]) this.#break('no node follows a sick master', details)
    } else if (harm && role === 'agent') this.#break('no agent follows a loss of state', details)
  }

  get #harmAge(): number {
    return nowInSeconds() - (this.#harmedAt ?? Number.POSITIVE_INFINITY)
  }

  #describeHarm(): string {
    const when = this.hasHarmShown ? `has shown for ${Math.round(this.#harmAge)} s` : 'has yet to show'
    return `"${this.#world.scenario.harm}" ${when}`
  }

  #break(invariant: Promised, details: string): void {
    this.broken.push({ invariant, details })
    this.#world.simulation.trace.log(`BROKEN: ${invariant}: ${details}`)
  }
}
