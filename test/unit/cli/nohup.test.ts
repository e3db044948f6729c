// Under nohup, SIGHUP ends neither dcosctl nor the commands that it starts.
// @module-tag slow
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { readSecret } from '../../../src/cluster/config/secret-source.ts'
import { launcher } from '../../utils/launcher.ts'
import { fixture } from '../formats/zookeeper/fixtures.ts'

/** The answer is larger than a pipe, so the command is still at work when the signal comes. */
async function hangUp(program: string, ...args: readonly string[]) {
  const child = spawn(program, [...args, launcher, 'inspect', 'zookeeper', fixture('3.4.14-stopped'), '--json'])
  await once(child.stdout, 'readable')
  child.kill('SIGHUP')
  child.stdout.resume()
  const [status, signal] = await once(child, 'close')
  return status ?? signal
}

test('a command that is no run goes on under nohup', async () => {
  expect(await hangUp('nohup')).toBe(0)
})

test('without nohup it ends, whatever an outer dcosctl has left in the environment', async () => {
  expect(await hangUp('env', 'DCOSCTL_SIGHUP_IGNORED=1')).toBe('SIGHUP')
})

test('the command that prints a secret ignores SIGHUP, too', async () => {
  const source = { command: 'kill -s HUP $$; echo secret' }

  await expect(readSecret('It', source, { DCOSCTL_SIGHUP_IGNORED: '1' })).resolves.toBeDefined()
  await expect(readSecret('It', source, {})).rejects.toThrow('the command failed')
})
