// Watches one rollout, over all processes that drive it: its reboots, drains, zones, hooks and window.
import type { Machine } from './machine.ts'
import type { Simulation } from './simulation.ts'
import type { Screen } from './terminal.ts'

export class Rollout {
  /** In epoch milliseconds, as the operator has last typed it. */
  until = Number.POSITIVE_INFINITY
  /** Those on which the last command has ended with 0. */
  readonly patched = new Set<Machine>()
  readonly drained = new Set<Machine>()
  readonly #rebooted = new Set<Machine>()
  readonly #touched = new Set<Machine>()
  /** Hooks get an address, whichever machine has it. */
  readonly #betweenHooks = new Set<string>()
  readonly #begunLanes = new Set<string>()
  readonly #simulation: Simulation
  readonly #startedAt = Date.now()
  readonly #line: string

  constructor(simulation: Simulation, line: string) {
    this.#simulation = simulation
    this.#line = line
  }

  /** Whether this run keeps it from working. */
  hasOut(machine: Machine): boolean {
    if (!this.#touched.has(machine) || this.#simulation.cluster.isGone(machine)) return false
    // dcosctl takes another machine at its address for this one, with a new id.
    if (this.#simulation.cluster.at(machine.node.address) !== machine) return false
    return this.drained.has(machine) || machine.isDownByDcosctl
  }

  hasMaintained(machine: Machine): boolean {
    const isPatched = this.patched.has(machine) || !this.#line.includes('--command')
    if (this.#line.includes('if-needed')) return isPatched && !machine.needsReboot
    return isPatched && (machine.bootedAt >= this.#startedAt || !this.#line.includes('always'))
  }

  #hasTwoVersions(): boolean {
    return new Set(this.#simulation.cluster.masters.map(({ node }) => node.version)).size > 1
  }

  #mustFinishMasters(): boolean {
    return this.#line.startsWith('upgrade') && this.#hasTwoVersions()
  }

  /** A step that is found done starts nothing. */
  onJournal(records: string): void {
    for (const [, lane = ''] of records.matchAll(/"step-started","part":"((?:masters|agents)\/[^/]+)/g)) {
      const isLate = Date.now() > this.until && !(lane.startsWith('masters') && this.#mustFinishMasters())
      if (!this.#begunLanes.has(lane) && isLate && !records.includes('"in-place"'))
        this.#simulation.trace.violate('no node starts after the window', lane)
      this.#begunLanes.add(lane)
      if (Number.isFinite(this.until)) this.#simulation.trace.reached.add('step in a window')
    }
  }

  /** When dcosctl drains it, or starts a script on it. */
  onWork(machine: Machine): void {
    const { cluster, scenario, trace } = this.#simulation
    // A restart of an agent that Mesos has lost is no part of a rollout.
    if (scenario.hasHooks && machine.isUp && !this.#betweenHooks.has(machine.node.address))
      trace.violate('hooks around each node', `work on ${machine.name} starts outside of its hooks`)
    this.#touched.add(machine)
    if (machine.node.role === 'master' || !machine.isUp || machine.isDrained) return
    const other = cluster.agents.find(agent => agent.zone !== machine.zone && this.hasOut(agent))
    if (other) trace.violate('one zone at a time', `work on ${machine.name} starts while ${other.name} is out`)
  }

  onReboot(machine: Machine): void {
    const { scenario, trace } = this.#simulation
    if (this.#rebooted.has(machine)) trace.violate('one reboot', machine.name)
    if (this.#line.includes('--command') && !this.patched.has(machine))
      trace.violate('no reboot after a failed command', machine.name)
    if (scenario.canDrain && machine.node.role === 'agent' && machine.drain !== 'DRAINED')
      trace.violate('drained before a reboot', machine.name)
    this.#rebooted.add(machine)
  }

  /** When a hook has succeeded. */
  onHook(machine: Machine, hook: string): void {
    if (hook === 'beforeNode') this.#betweenHooks.add(machine.node.address)
    else {
      this.#betweenHooks.delete(machine.node.address)
      if (this.hasOut(machine))
        this.#simulation.trace.violate('hooks around each node', `afterNode runs while ${machine.name} is out`)
    }
  }

  /** When a process reports a pause or the end. */
  onReport({ exit, text }: Screen, isFinished: boolean): void {
    const { cluster, trace } = this.#simulation
    if (exit === 25 && this.#mustFinishMasters()) trace.violate('a window never splits the masters', text)
    for (const machine of cluster.machines.filter(machine => !cluster.isGone(machine))) {
      const { node } = machine
      // One that joins at an old address gets the name that the cluster file has for it.
      const name = this.#simulation.file.nodes[node.address]?.name ?? machine.name
      // The lane of an agent that is gone has left the run, so its successor can only be named.
      const isSuccessor = cluster.agents.some(agent => agent.node.address === node.address && cluster.isGone(agent))
      const isNamedAfter = (words: string): boolean =>
        (!isFinished || isSuccessor) &&
        new RegExp(`${words} ([\\w.]+,? (and )?)*(${name}|${node.address})\\b`).test(text.replaceAll(/\s+/g, ' '))
      if (
        this.drained.has(machine) &&
        machine.isDrained &&
        cluster.at(node.address) === machine &&
        !isNamedAfter('[Ss]till drained:')
      )
        trace.violate('nobody stays drained unnoticed', name)
      if (this.#betweenHooks.has(machine.node.address) && !isNamedAfter('has not run for'))
        trace.violate('hooks around each node', `no word that afterNode has not run for ${name}`)
      if (exit === 25 && (this.hasOut(machine) || (this.#betweenHooks.has(node.address) && !isSuccessor)))
        trace.violate('a window ends with all in service', name)
    }
  }
}
