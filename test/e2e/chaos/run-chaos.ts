// Types commands at random while masters fail and an upgrade runs, and holds each ending to the rules.
import { setTimeout as pause } from 'node:timers/promises'
import type { Lab } from '../../lab/lab.ts'
import { agentsOf, mastersOf } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'
import { anyOf } from './commands.ts'
import { breakMasters, type Say } from './faults.ts'
import { broken, type Told } from './judge.ts'
import { createRng } from './rng.ts'
import { watchStarving } from './starved.ts'
import { upgradeMeanwhile } from './upgrade.ts'

export interface ChaosOptions {
  readonly seed: number
  readonly seconds: number
  /** How many type at the same time. */
  readonly typists: number
  /** Command lines to choose from. */
  readonly lines: readonly string[]
  /** Seconds that a command may take. */
  readonly within: number
  readonly log: Say
}

export interface Found {
  readonly told: readonly Told[]
  /** Endings that broke a rule, with all that they said. */
  readonly broken: readonly string[]
}

export async function runChaos(lab: Lab, desk: Operator, other: Operator, options: ChaosOptions): Promise<Found> {
  const { seed, seconds, typists, lines, within, log } = options
  const over = new AbortController()
  const nodes = [...mastersOf(lab), ...agentsOf(lab)]
  const told: Told[] = []
  const wrong: string[] = []
  const began = performance.now()
  const note: Say = text => log(`${((performance.now() - began) / 1000).toFixed(1).padStart(6)} ${text}`)
  const judge = (one: Told) => {
    told.push(one)
    const why = broken(one, nodes)
    const line = `dcosctl ${one.args.join(' ')}: exit ${one.exit} after ${one.took.toFixed(1)} s`
    note(why.length === 0 ? line : `${line} BROKEN: ${why.join('; ')}`)
    if (why.length > 0) wrong.push(`${line}: ${why.join('; ')}\n${one.stderr || one.stdout.slice(0, 2000)}`)
  }
  const typeOn = async (name: string) => {
    const rng = createRng(seed, name)
    while (!over.signal.aborted) judge(await typed(desk, anyOf(lines, rng), within))
  }
  const work = Promise.all([
    breakMasters(lab, createRng(seed, 'faults'), note, over.signal),
    upgradeMeanwhile(other, judge, over.signal),
    ...Array.from({ length: typists }, (_, n) => typeOn(`typist ${n}`)),
  ])
  await Promise.race([pause(seconds * 1000), work])
  over.abort()
  await work
  return { told, broken: wrong }
}

/** To its end; killed where it takes twice as long as it may. Time in which the machine gave it no processor doesn't count. */
async function typed(desk: Operator, args: readonly string[], within: number): Promise<Told> {
  const began = performance.now()
  const command = desk.start(args)
  const starved = watchStarving(command.pid)
  const timer = setTimeout(() => command.kill('SIGKILL'), within * 2000)
  const ended = await command.ended
  clearTimeout(timer)
  starved.stop()
  return { ...ended, args, took: (performance.now() - began) / 1000 - starved.seconds(), within }
}
