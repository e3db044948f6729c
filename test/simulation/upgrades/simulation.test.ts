// @module-tag heavy
import { expect, test } from 'vitest'
import { expectNoFailure, play } from './play.ts'

const toReach = [
  ...['joins', 'is terminated', 'is unreachable', 'boots', 'leads mesos', 'script wakes up', 'script stopped, torn'],
  // The operator has ended a hanging step.
  'script stopped',
  ...['kill', 'run abandon', 'run hold', 'run release', 'run resolve', 'agent forget', 'node restart', 'exit 3'],
  ...['node maintain', 'is drained', 'is activated', 'command fails', 'reboots', 'returns late', 'never returns'],
  ...['beforeNode', 'afterNode', 'hook fails', 'step in a window', 'exit 25'],
  ...['replica ends', 'gets a new id', 'is deactivated', 'is scheduled', 'scheduler is away'],
]

test('no invariant breaks in 75 seeds, which reach every kind of event', { tags: ['long'] }, async () => {
  const lines = await expectNoFailure(1, 75)

  expect(toReach.filter(kind => !lines.some(line => line.startsWith(`reached ${kind}:`)))).toEqual([])
})

test.each([
  ['an agent that a partial restart only waits for is forgotten', '7272'],
  ['a wait for another zone names the step that hangs there', '481'],
  ['a window does not hide an agent that is on hold and drained', '548'],
  ['a drained agent that is off does not hide the advice for a retired one', '737'],
  ['an upgrade names a drained agent that is off', '2002'],
  ['a maintenance without nodes advises on lost agents', '2486'],
  ['a drained agent answers before the next zone begins', '3202'],
  ['a hook that is missing at the address of a gone agent is named', '5657'],
  ['Ctrl-C during a reboot waits until the agent answers', '11519'],
  ['a machine that replaces an agent while the last check waits is named', '100'],
])('%s', async (_, seed) => {
  expect(await play(`${seed}-${seed}`)).toContain('0 of 1 seeds failed')
})

test('a seed plays the same each time, but for the random end of the names of runs', async () => {
  const [first, second] = (await Promise.all([play('53'), play('53')])).map(text => text.replaceAll(/Z-\w{4}/g, 'Z'))

  expect(first).toContain('The faults have ended.')
  expect(second).toBe(first)
})
