// Plays the seeds that the command line names: a range lists those that fail, and a single seed prints all that happens in it.
import { writeSync } from 'node:fs'
import { installVirtualMachine } from './install.ts'
import type { Trace } from './trace.ts'

type Played = Pick<Trace, 'lines' | 'reached'> & {
  readonly violations: readonly { invariant: string; details: string }[]
}

export async function playSeeds(program: string, load: () => Promise<{ simulate(seed: number): Promise<Played> }>) {
  const [, first, last, step = '1'] = /^(\d+)(?:-(\d+)(?:\/([1-9]\d*))?)?$/.exec(process.argv[2] ?? '') ?? []
  if (first === undefined) throw new Error(`usage: node ${program} SEED|FIRST-LAST[/STEP]`)
  const { simulate } = await load()
  installVirtualMachine()

  // Thousands of expected errors are thrown.
  if (last !== undefined) Error.stackTraceLimit = 0

  const print = (text: string) => writeSync(1, `${text}\n`)
  const reached = new Map<string, number>()
  let [failed, played] = [0, 0]
  for (let seed = Number(first); seed <= Number(last ?? first); seed += Number(step), played++) {
    const trace = await simulate(seed)
    for (const kind of trace.reached) reached.set(kind, (reached.get(kind) ?? 0) + 1)
    if (last === undefined) for (const line of trace.lines) print(line)
    const [violation] = trace.violations
    if (!violation) continue
    failed++
    print(`FAILED ${violation.invariant}: ${violation.details}\n  replay:  node ${program} ${seed}`)
  }
  if (last !== undefined) for (const kind of [...reached.keys()].sort()) print(`reached ${kind}: ${reached.get(kind)}`)
  print(`${failed} of ${played} seeds failed`)
  process.exitCode = failed === 0 ? 0 : 1
}
