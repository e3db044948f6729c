// Judges whether dcosctl takes more from a service than it can spare. It has its own copy of the manual's rule.
import type { Machine } from '../upgrades/machine.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import type { Violation } from './oracle.ts'
import { counts, type Owed } from './owed.ts'
import { type Instance, type Service, serves } from './service.ts'
import type { Task } from './task.ts'
import { graceSeconds, type Turns } from './turns.ts'
import type { World } from './world.ts'

function countSpare({ wanted, traits: { holds, minimumHealthCapacity: share = 1 } }: Service): number {
  const allowed = share < 1 ? wanted - Math.ceil(share * wanted) : Math.floor(wanted / 4)
  return holds ? 1 : Math.min(wanted - 1, Math.max(1, allowed))
}

export class Spares {
  /** The operator has let a loss of these through at a pause. */
  readonly overridden = new Set<string>()
  readonly #taken = new Set<Task>()
  readonly #world: World
  readonly #turns: Turns
  readonly #owed: Owed
  readonly #fail: (invariant: Violation['invariant'], details: string) => void

  constructor(
    world: World,
    turns: Turns,
    owed: Owed,
    fail: (invariant: Violation['invariant'], details: string) => void,
  ) {
    this.#world = world
    this.#turns = turns
    this.#owed = owed
    this.#fail = fail
  }

  /** @param endsTasks a restart ends none */
  onStop(agent: Machine, endsTasks: boolean): void {
    const { services, ailments } = this.#world
    const { began, backAt } = this.#turns
    const isSound = (other: Machine) => ![...ailments].some(({ machine }) => machine === other)
    const down = [...began.keys()].filter(
      other => other !== agent && !other.isUp && !backAt.has(other) && isSound(other),
    )
    for (const service of services.filter(each => counts(each) && each.traits.holds === 'volume')) {
      const serveOn = (machine: Machine) => service.tasks.some(task => task.serves && task.agent === machine)
      const other = serveOn(agent) && down.find(serveOn)
      if (other)
        this.#fail('agents that share volumes never go together', `${service.name} on ${agent.name} and ${other.name}`)
    }
    if (!endsTasks) return
    this.#judgeRoom(agent)
    const ending = services.flatMap(({ tasks }) => tasks).filter(task => task.agent === agent)
    this.judge(ending, `the drain of ${agent.name}`)
  }

  #judgeRoom(agent: Machine): void {
    const world = this.#world
    const { began, backAt } = this.#turns
    const other = [...began.keys()].find(each => each !== agent && each.drain === 'DRAINED' && !backAt.has(each))
    if (!other || !world.scenario.auto) return
    world.trace.note(agent.name, 'is drained beside another')
    const open = world.cluster.agents.filter(each => each !== agent && !each.isDrained)
    const free = open.reduce((sum, each) => sum + world.countFreeCpus(each), 0)
    const needed = world.services
      .filter(({ isApp, traits }) => isApp && !traits.holds)
      .filter(counts)
      .flatMap(({ instances }) =>
        instances.filter(each => serves(each) && this.#owed.isSeen(each) && each.tasks.at(-1)?.agent === agent),
      ).length
    if (needed > free)
      this.#fail(
        'a second agent is drained only if the others have room',
        `${agent.name} has ${needed} instances, and ${free} fit`,
      )
  }

  /** Before dcosctl ends these tasks. What has happened in the last seconds, it need not know, unless it did it itself. */
  judge(ending: readonly Task[], cause: string): void {
    const knownUntil = nowInSeconds() - graceSeconds.agent
    for (const service of this.#world.services.filter(counts)) {
      const { name, wanted, isApp, instances, traits } = service
      if (wanted < 2 || this.#turns.named.has(name) || this.overridden.has(name)) continue
      // A bare task-loss covers a framework without volumes.
      if (!isApp && traits.holds !== 'volume') continue
      const isEnding = (instance: Instance) =>
        serves(instance) && this.#owed.isSeen(instance) && instance.tasks.slice(-1).some(task => ending.includes(task))
      const lacking = new Set(this.#owed.withoutWaived(this.#owed.listLacks()).map(({ instance }) => instance))
      const isDown = (instance: Instance): boolean => {
        const last = instance.tasks.findLast(({ servingSince }) => servingSince !== undefined)
        if (last && this.#taken.has(last) && last.isLive) return !ending.includes(last)
        if (serves(instance) || (last && !this.#taken.has(last) && (last.endedAt ?? 0) > knownUntil)) return false
        return lacking.has(instance) || (isApp && traits.holds === 'volume' && last !== undefined)
      }
      const [lost, down] = [instances.filter(isEnding).length, instances.filter(isDown).length]
      if (lost > 0 && lost + down > countSpare(service))
        this.#fail(
          'no service loses more than it can spare',
          `${cause} takes ${lost} of ${wanted} from ${name}, which lacks ${down}`,
        )
    }
    for (const task of ending) if (task.isLive) this.#taken.add(task)
  }
}
