// How a demo talks, and types its commands.
import { once } from 'node:events'
import { styleText } from 'node:util'
import { killQuietly } from './command.ts'
import type { Lab } from './lab.ts'
import type { Workstation } from './workstation.ts'

export function log(text: string): void {
  console.log(`\n${text}`)
}

let commandAtWork: number | undefined

/** Kills what `show` runs, which Ctrl-C does not reach: it has a process group of its own. */
export function endCommand(): void {
  if (commandAtWork !== undefined) killQuietly(-commandAtWork)
}

/** Prints the command, runs it in the operator's place on this terminal, and insists on its exit status. */
export async function show(lab: Lab, { cwd, env }: Workstation, line: string, expected: number): Promise<void> {
  console.log(`\n${styleText('bold', `$ ${line}`)}`)
  const child = lab.spawn(['sh', '-c', line], { cwd, env, stdio: ['ignore', 'inherit', 'inherit'] })
  commandAtWork = child.pid
  const [exit, signal] = await once(child, 'exit')
  commandAtWork = undefined
  if (exit !== expected) throw new Error(`${line} ended with ${exit ?? signal}, not ${expected}.`)
}
