// The operator interrupts now and then. After a pause she types the suggested override, repairs, or just resumes.
import { Random } from '../upgrades/random.ts'
import { patchCommand, scriptUrl } from '../upgrades/scenario.ts'
import { isStaleReboot } from '../upgrades/scripts.ts'
import { type Interruption, type Screen, type } from '../upgrades/terminal.ts'
import { nowInSeconds, passTime } from '../upgrades/virtual-time.ts'
import { Oracle, type Violation } from './oracle.ts'
import type { Command } from './scenario.ts'
import type { World } from './world.ts'

export class Operator {
  readonly violations: Violation[] = []
  readonly #world: World
  readonly #random: Random
  #oracle: Oracle | undefined
  #interruptions: number
  #pauses: number

  constructor(world: World) {
    this.#world = world
    this.#random = new Random(world.scenario.seed, 'operator')
    this.#interruptions = world.scenario.interruptions
    this.#pauses = world.scenario.pauses
    world.onStep = () => this.#oracle?.grounds.update()
    world.on('is drained', agent => this.#oracle?.onStop(agent, 'drain'))
    world.on('is deactivated', agent => this.#oracle?.onStop(agent, 'move'))
    world.on('is activated', agent => this.#oracle?.onActivation(agent))
    world.onKill = tasks => this.#oracle?.spares.judge(tasks, 'a move')
    world.on('services run', machine => this.#oracle?.turns.onBack(machine))
    for (const machine of world.cluster.machines) {
      const { steps, role } = machine.node
      const { onStart } = steps
      steps.onStart = (step, unit) => {
        // An agent runs on while it is patched.
        const stops = (role === 'master' || !step.script.includes(patchCommand)) && !isStaleReboot(machine, step)
        if (stops) this.#oracle?.onStop(machine, 'script')
        onStart?.(step, unit)
      }
    }
  }

  /** Returns whether the run has finished. */
  async run(command: Command): Promise<boolean> {
    const { trace, simulation } = this.#world
    // A plan needs Marathon and Mesos.
    while (nowInSeconds() - this.#world.unansweredAt < 30) await passTime(30)
    const oracle = new Oracle(this.#world, command, this.violations)
    this.#oracle = oracle
    for (let line = this.#spell(command); this.violations.length === 0;) {
      const typedAt = nowInSeconds()
      const firstLine = trace.lines.length
      const interruption = this.#interruptions-- > 0 ? this.#drawInterruption(command) : undefined
      const screen = await type(simulation, line, interruption)
      if (screen.exit === 0) {
        oracle.onFinish()
        trace.reached.add(`${command.verb} finishes`)
        return true
      }
      const isInterrupted = trace.lines.slice(firstLine).some(text => text.endsWith(`operator: ${interruption?.how}`))
      if (!isInterrupted) oracle.onPause(screen, typedAt)
      const names = screen.exit === 10 ? new Set(screen.next.join(' ').match(/(?<=--accept )\S+/g)) : new Set<string>()
      if (names.size > 0 && !line.startsWith('run ') && this.#random.chance(0.85)) {
        trace.reached.add('outage is accepted by name')
        for (const name of names) oracle.turns.named.add(name.replace('app-outage:', ''))
        line +=
          [...names].map(name => ` --accept ${name}`).join('') + (line.includes('--reason') ? '' : ' --reason test')
        continue
      }
      const canResume = isInterrupted || screen.next.some(point => point.includes('run resume'))
      if (!canResume || (!isInterrupted && --this.#pauses < 0)) return false
      await passTime(this.#random.pick([1, 60, 400]))
      line = isInterrupted ? 'run resume' : this.#answer(screen, oracle)
    }
    return false
  }

  #answer({ exit, next }: Screen, oracle: Oracle): string {
    const { trace, ailments, services } = this.#world
    for (const ailment of [...ailments]) if (ailment.kind === 'silent' && this.#random.chance(0.7)) ailment.heal()
    const [override] = next.flatMap(point => /dcosctl (run resume --override .*)/.exec(point)?.[1] ?? [])
    if (override && this.#random.chance(0.65)) {
      trace.reached.add('override')
      oracle.onOverride()
      return override
    }
    if (this.#random.chance(0.3)) trace.reached.add('resume without a repair')
    else {
      trace.note('operator', 'repairs')
      // A failed script tells her nothing of a node's health.
      for (const ailment of exit === 21 ? [] : ailments) if (ailment.kind !== 'failed step') ailment.heal()
      for (const instance of services.flatMap(({ instances }) => instances)) instance.fate = undefined
    }
    return 'run resume'
  }

  #spell({ verb, nodes }: Command): string {
    if (verb === 'upgrade') return `upgrade --script-url ${scriptUrl}`
    const which =
      nodes.length === 1 || verb === 'drain' ? nodes.join(' ') : nodes.includes('m1') ? '--masters' : '--agents'
    const patch = this.#random.chance(0.3) ? ` --command ${patchCommand}` : ''
    const work = verb === 'maintain' ? `${patch} --reboot always --accept task-loss --accept app-outage` : ''
    return `node ${verb} ${which}${work} --reason test`
  }

  #drawInterruption({ nodes }: Command): Interruption {
    const random = this.#random
    return {
      how: random.pick(['kill', 'kill', 'Ctrl-C', 'Ctrl-C twice'] as const),
      event: random.pick(['"lane-started"', '"step-started"', '"lane-finished"', '"lane-finished"']),
      afterWrites: Math.ceil(random.between(0, Math.min(nodes.length, 5))),
      afterSeconds: random.pick([0, random.between(0, 60), random.between(0, this.#world.scenario.soakSeconds)]),
    }
  }
}
