// What one run has done to the machines so far, and what follows from that for its limits.
import type { Machine } from '../upgrades/machine.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import type { Command } from './scenario.ts'
import type { World } from './world.ts'

/** Nobody can ask and act in the same moment, and the turns of agents share answers for ten seconds. */
export const graceSeconds = { master: 5, agent: 15 }

export class Turns {
  readonly startedAt = nowInSeconds()
  /** When each node was first drained or got a script, in order. */
  readonly began = new Map<Machine, number>()
  /** When its services started after its last step. */
  readonly backAt = new Map<Machine, number>()
  /** Right before each of these times, dcosctl must have looked at the cluster. */
  readonly looks: number[] = []
  readonly canaries: Machine[] = []
  /** The services whose outage the operator has accepted by name. */
  readonly named = new Set<string>()
  readonly command: Command
  readonly planned: readonly Machine[]
  readonly #drainedBefore: Machine[] = []
  readonly #world: World

  constructor(world: World, command: Command) {
    this.#world = world
    this.command = command
    this.planned = world.cluster.machines.filter(({ name }) => command.nodes.includes(name))
  }

  get drains(): boolean {
    return this.command.verb !== 'upgrade' && this.command.verb !== 'restart'
  }

  get repairs(): boolean {
    return this.command.verb === 'restart' || this.command.verb === 'reinstall'
  }

  get agents(): readonly Machine[] {
    return [...this.began.keys()].filter(({ node }) => node.role === 'agent')
  }

  get hasMastersLeft(): boolean {
    return this.planned.some(machine => machine.node.role === 'master' && !this.began.has(machine))
  }

  /** A drained agent is no canary. */
  begin(machine: Machine): void {
    this.backAt.delete(machine)
    if (this.began.has(machine)) return
    this.began.set(machine, nowInSeconds())
    if (machine.isDrained) this.#drainedBefore.push(machine)
    const isCanary = machine.node.role === 'agent' && !machine.isDrained
    if (isCanary && this.canaries.length < this.#world.scenario.limits.canaries) this.canaries.push(machine)
  }

  /** Its instances could not move, so it takes tasks again. */
  undo(agent: Machine): void {
    this.began.delete(agent)
    if (this.canaries.includes(agent)) this.canaries.splice(this.canaries.indexOf(agent), 1)
  }

  onBack(machine: Machine): void {
    if (!this.backAt.has(machine)) this.backAt.set(machine, nowInSeconds())
  }

  /** An agent that was drained or activated after its turn began may be one of them, or not. */
  get areCanariesInDoubt(): boolean {
    if (this.#drainedBefore.some(({ isDrained }) => !isDrained)) return true
    const changes = [...this.#world.drainChanges]
    return changes.some(([agent, at]) => at > (this.began.get(agent) ?? Number.NaN) - graceSeconds.agent)
  }

  /** @param next the node that stops, or none at the end of the run */
  isPastCanaries(next: Machine | undefined): boolean {
    if (!next) return true
    const isNew = next.node.role === 'agent' && !this.began.has(next)
    return isNew && !this.areCanariesInDoubt && this.canaries.length === this.#world.scenario.limits.canaries
  }

  /** A restart has no soak. */
  get soakEnd(): number {
    const backs = this.canaries.map(canary => this.backAt.get(canary) ?? this.began.get(canary) ?? 0)
    return Math.max(...backs) + (this.repairs ? 0 : this.#world.scenario.soakSeconds)
  }

  /** dcosctl must know what has happened until then. The soak ends with a fresh answer. */
  knownUntil(next: Machine | undefined): number {
    const time = nowInSeconds() - graceSeconds[next?.node.role ?? 'master']
    return next && this.isPastCanaries(next) ? Math.max(time, Math.min(this.soakEnd, nowInSeconds())) : time
  }

  /** The other agents whose turns may not be over. At most `atMost - 1` of them really are in their turn. */
  listOpen(next: Machine | undefined): readonly Machine[] {
    if (!next || this.#world.scenario.limits.atMost === 1) return []
    return this.agents.filter(agent => agent !== next && !(this.isPastCanaries(next) && this.canaries.includes(agent)))
  }

  /** Whether no look lies surely between these times. */
  areTogether(a: number, b: number): boolean {
    return !this.looks.some(look => Math.min(a, b) < look - graceSeconds.agent && look < Math.max(a, b))
  }
}
