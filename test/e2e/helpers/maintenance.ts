// What the tests of `node maintain` share.
import { expect } from 'vitest'
import type { Lab } from '../../lab/lab.ts'
import type { Operator } from './operator.ts'

/** Returns a function that tells how often each node has booted since now, as the lab has counted. */
export async function countBootsFromNow(lab: Lab): Promise<() => Promise<Record<string, number>>> {
  const before = new Map((await lab.status()).nodes.map(({ name, boots }) => [name, boots]))
  return async () =>
    Object.fromEntries(
      (await lab.status()).nodes
        .map(({ name, boots }) => [name, boots - (before.get(name) ?? 0)])
        .filter(([, count]) => count),
    )
}

export const maintain = (...args: readonly string[]) => [
  'node',
  'maintain',
  ...args,
  '--reason',
  'a test',
  '--confirm',
  'lab',
]

/** Returns all that it printed, on one line. */
export async function expectExit(operator: Operator, exit: number, args: readonly string[]): Promise<string> {
  const result = await operator.dcosctl(args, { timeout: 1200 })
  const text = result.stderr + result.stdout
  if (process.env.SHOW_OUTPUT) console.log(`$ dcosctl ${args.join(' ')}\n${text}`)
  expect(result.exit, text).toBe(exit)
  return text.replaceAll(/\s+/g, ' ')
}
