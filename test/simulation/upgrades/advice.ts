// Follows the text under "Try this" like a careful person, who knows which machines are gone. The only overrides are those that it gives first.
import type { Machine } from './machine.ts'
import type { Simulation } from './simulation.ts'
import { type Screen, type } from './terminal.ts'
import { passTime } from './virtual-time.ts'

type Rule = readonly [RegExp, (simulation: Simulation, ...found: string[]) => unknown]

const reference = /: +dcosctl (status|check)$/

const isGoneForGood = (machine: Machine | undefined): boolean => machine?.power === 'terminated'

/** Types it, and follows what it says in turn, but for further references. */
async function typeAndFollow(simulation: Simulation, line: string): Promise<void> {
  const { next } = await type(simulation, line)
  await followAdvice(
    simulation,
    next.filter(point => !point.endsWith(`dcosctl ${line}`) && !reference.test(point)),
  )
}

/** `node exec` reaches the machine as dcosctl does. */
function onMachine(simulation: Simulation, node: string, command: string, effect: (machine: Machine) => void): void {
  const machine = simulation.machineNamed(node)
  if (machine?.power !== 'on' || machine.isCutOff) return
  simulation.trace.note(machine.name, command)
  effect(machine)
}

const rules: readonly Rule[] = [
  [
    /(?:^|: )see "An installation was interrupted" in runbooks/,
    simulation => {
      for (const { name } of simulation.cluster.machines.filter(({ node, script }) => node.swap && !script))
        onMachine(simulation, name, 'is repaired by hand', machine => {
          machine.finishInstallation(simulation.scenario.target)
          machine.startServices()
        })
    },
  ],
  [
    /dcosctl node exec (\S+) --sudo -- systemctl stop (\S+)\.service/,
    (simulation, node, unit) =>
      onMachine(simulation, node, 'systemctl stop', ({ script }) => script?.unit === unit && script.cutOff('stopped')),
  ],
  [
    /dcosctl node exec (\S+) --sudo -- .*systemctl restart/,
    (simulation, node) =>
      onMachine(simulation, node, 'systemctl restart', machine => machine.script ?? machine.startServices()),
  ],
  [
    /^(?:if (\S+) is gone for good)?.*dcosctl (agent forget (\S+).*)/,
    (simulation, name, line, id) => {
      // A machine may have got a new id that Mesos has never seen.
      const machine =
        simulation.cluster.agents.find(({ node }) => node.idOnDisk === id) ?? simulation.machineNamed(name)
      return isGoneForGood(machine) && typeAndFollow(simulation, line)
    },
  ],
  [/^the old id won't return.*dcosctl (agent forget .*)/, typeAndFollow],
  [
    /dcosctl (run hold (\S+).*)/,
    (simulation, line, node) => simulation.machineNamed(node)?.power === 'off' && type(simulation, line),
  ],
  [
    /dcosctl (run release (\S+))/,
    (simulation, line, node) => simulation.machineNamed(node)?.power === 'on' && type(simulation, line),
  ],
  [
    /^start the scheduler of store again; .*\/teardown/,
    simulation => {
      const tearsDown = simulation.random.chance(0.5)
      simulation.trace.note('store', tearsDown ? 'is torn down' : 'scheduler is started')
      if (tearsDown) simulation.frameworks.tearDownStore()
      simulation.startScheduler()
    },
  ],
  [
    /\/maintenance\/schedule -d (.*)/,
    ({ cluster: { fake }, trace }, body) => {
      trace.note('operator', 'changes the schedule')
      fake.scheduled.splice(
        0,
        Number.POSITIVE_INFINITY,
        ...fake.scheduled.filter(address => body.includes(`${address}\\`)),
      )
    },
  ],
  [
    /^if (\S+) is gone for good, end this run.*dcosctl (run abandon.*)/,
    (simulation, node, line) => isGoneForGood(simulation.machineNamed(node)) && type(simulation, line),
  ],
  [
    /^wait for the missing tasks, or repair them; .*dcosctl (run resume --override.*)/,
    (simulation, line) => {
      if (!simulation.frameworks.store.connected) simulation.startScheduler()
      return simulation.frameworks.giveUpLostReplicas() && type(simulation, line)
    },
  ],
  [/^an old id does not return.*dcosctl (run resume --override.*)/, (simulation, line) => type(simulation, line)],
  [/^the plan no longer fits .*dcosctl (run abandon.*)/, (simulation, line) => type(simulation, line)],
  [/dcosctl (run resolve \S+ --as repair.*)/, (simulation, line) => type(simulation, line)],
  [
    /dcosctl (run resolve \w+\/(\S+)\/(upgrade|restart) --as (done|not-done).*)/,
    (simulation, line, node, step, answer) => {
      const machine = simulation.machineNamed(node)
      // Only who sees the machine can answer, and nobody has to: a resume looks again.
      if (machine?.power !== 'on' || machine.isCutOff || machine.script || simulation.random.chance(0.5)) return
      const isDone = step === 'upgrade' && machine.has(simulation.scenario.target) && machine.isUp
      return isDone === (answer === 'done') && type(simulation, line)
    },
  ],
  [
    /if (\S+) is retired, remove it from `nodes` in the cluster file/,
    (simulation, node) => {
      const machine = simulation.machineNamed(node)
      if (!machine || !isGoneForGood(machine)) return
      simulation.trace.note(node, 'is removed from the cluster file')
      Reflect.deleteProperty(simulation.file.nodes, machine.node.address)
    },
  ],
]

/**
 * Does all that comes before the command that continues the run.
 * @param isStuck whether this was said before: then `status` and `check` are worth their time, if it refers to them
 */
export async function followAdvice(simulation: Simulation, next: Screen['next'], isStuck = false): Promise<void> {
  for (const point of new Set(next))
    for (const [pattern, follow] of rules) {
      const found = pattern.exec(point)
      if (found) await follow(simulation, ...found.slice(1))
    }
  const [, loseTasks] = /^let jobs finish.*dcosctl (run resume --override.*)/.exec(next[0] ?? '') ?? []
  if (isStuck && loseTasks) await typeAndFollow(simulation, loseTasks)
  const references = isStuck ? next.flatMap(point => reference.exec(point)?.[1] ?? []) : []
  for (const line of new Set(references)) await typeAndFollow(simulation, line)
  await passTime(5)
}

/** The command that takes the work further, if one is suggested. */
export const continuationIn = (next: Screen['next']): string | undefined =>
  next.flatMap(point => /: +dcosctl (run resume(?: --until none)?|upgrade .*)$/.exec(point)?.[1] ?? [])[0]
