// Carries out the scripts that dcosctl starts on a machine, in their own time (dcos/dcos upgrade.py, pkgpanda swap_active).
import { type FakeStep, nowSeconds } from '../../utils/fake-steps.ts'
import { checkStart, checkStop } from './invariants.ts'
import type { Machine } from './machine.ts'
import type { Simulation } from './simulation.ts'
import { after } from './virtual-time.ts'

/** Yields the seconds that pass, and returns the exit code. */
type Script = Generator<number, number>

export function startScript(simulation: Simulation, machine: Machine, step: FakeStep, unit: string): void {
  const { trace } = simulation
  trace.log(`${machine.name}: starts ${unit}`)
  checkStart(simulation, machine)
  const times = { startedAt: nowSeconds(), printedAt: nowSeconds() }
  step.times = times
  const script = step.script.includes('systemctl restart')
    ? restart(simulation, machine, unit)
    : upgrade(simulation, machine, step.script.includes('finishSwap'))
  let cancel = (): void => {}
  const end = (state: FakeStep['state']): void => {
    cancel()
    step.state = state
    machine.script = undefined
    trace.note(machine.name, `script ${state}${machine.node.swap ? ', torn' : ''}`)
  }
  const advance = (): void => {
    const { done, value } = script.next()
    step.output += 'working\n'
    times.printedAt = nowSeconds()
    if (done) {
      step.exit = value
      end('ended')
    } else if (Number.isFinite(value)) cancel = after(value, advance)
  }
  machine.script = { unit, cutOff: end }
  advance()
}

function* mayHang({ scenario, random, trace, hasFaults }: Simulation, { name }: Machine): Generator<number> {
  if (!hasFaults || !random.chance(scenario.hangChance / 2)) return
  trace.note(name, 'script hangs')
  yield random.chance(0.3) ? Number.POSITIVE_INFINITY : random.between(60, 1800)
  trace.note(name, 'script wakes up')
}

function stopServices(simulation: Simulation, machine: Machine): void {
  simulation.trace.note(machine.name, 'script stops services')
  checkStop(simulation, machine)
  machine.isDownByDcosctl = true
  machine.stopServices()
}

function* upgrade(simulation: Simulation, machine: Machine, repairs: boolean): Script {
  const { random, scenario } = simulation
  yield random.between(1, 5)
  if (!(repairs && machine.halfInstalled)) {
    yield random.between(5, 60)
    yield* mayHang(simulation, machine)
    if (simulation.hasFaults && random.chance(0.03)) return 22
    machine.node.swap = 'install_progress'
    stopServices(simulation, machine)
    yield random.between(5, 20)
    machine.halfInstalled = scenario.target
    yield* mayHang(simulation, machine)
  }
  yield random.between(1, 10)
  machine.finishInstallation()
  yield random.between(0, 3)
  machine.startServices()
  yield random.between(0, 20)
  return 0
}

/** systemd starts again what it has stopped, whatever becomes of the script. */
function* restart(simulation: Simulation, machine: Machine, unit: string): Script {
  yield simulation.random.between(0, 3)
  yield* mayHang(simulation, machine)
  if (machine.node.swap) return 1
  stopServices(simulation, machine)
  machine.restartedBy.push(unit)
  machine.startServices()
  yield simulation.random.between(2, 20)
  return 0
}
