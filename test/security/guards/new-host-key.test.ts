// `init` trusts a new host key only after a person has said so.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import * as prompt from '../../../src/cli/prompt-user.ts'
import { terminalReporter } from '../../../src/cli/terminal-reporter.ts'
import { HostKeyUnknownError } from '../../../src/clients/ssh/errors.ts'
import * as ssh from '../../../src/clients/ssh/host-pool.ts'
import { generateSshKey } from '../../../src/formats/ssh-key.ts'
import { DiscoverySshHostPool } from '../../../src/operations/init/logins.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'

test('without a terminal to ask on, no key is saved', async () => {
  const file = join(scratch(), 'known_hosts')
  const offered = { host: 'm1', port: 22, key: generateSshKey('m1').publicKey, file, oldIn: [] }
  const pool = vi.spyOn(ssh, 'createHostPool').mockReturnValue({
    async host(name) {
      if (existsSync(file)) return fakeContext().node(name).host
      throw new HostKeyUnknownError(name, offered, { what: 'The key of m1 is not known.' })
    },
    async close() {},
    async [Symbol.asyncDispose]() {},
  })
  onTestFinished(() => pool.mockRestore())
  const logins = new DiscoverySshHostPool('m1', { user: 'core', identities: [], knownHosts: [] }, file, {
    ...terminalReporter,
    note() {},
  })

  await expect(logins.reachFirst()).rejects.toThrow('New host keys need your confirmation')

  expect(existsSync(file)).toBe(false)
})

test.each([
  ['yes', ['192.0.2.2', '192.0.2.3']],
  ['no', []],
])('one question covers the masters and the agents: %s', async (answer, trusted) => {
  const file = join(scratch(), 'known_hosts')
  const listTrusted = (): readonly string[] => (existsSync(file) && readFileSync(file, 'utf8').match(/^\S+/gm)) || []
  const pool = vi.spyOn(ssh, 'createHostPool').mockReturnValue({
    async host(name) {
      if (listTrusted().includes(name)) return fakeContext().node('m1').host
      const offered = { host: name, port: 22, key: generateSshKey(name).publicKey, file, oldIn: [] }
      throw new HostKeyUnknownError(name, offered, { what: `The key of ${name} is not known.` })
    },
    async close() {},
    async [Symbol.asyncDispose]() {},
  })
  const question = vi.spyOn(prompt, 'promptUser').mockResolvedValue(answer)
  const { isTTY } = process.stdin
  process.stdin.isTTY = true
  onTestFinished(() => {
    pool.mockRestore()
    question.mockRestore()
    process.stdin.isTTY = isTTY
  })
  const shown: string[] = []
  const access = { user: 'core', identities: [], knownHosts: [] }
  const logins = new DiscoverySshHostPool('192.0.2.1', access, file, {
    ...terminalReporter,
    note: line => shown.push(String(line)),
  })

  const failures = await logins
    .reachOthers(['192.0.2.2'], async () => ['192.0.2.3'])
    .then(() => logins.reachOthers(['192.0.2.3']))
    .catch(() => 'refused')

  expect(failures).toEqual(answer === 'yes' ? new Map() : 'refused')
  expect(question).toHaveBeenCalledOnce()
  expect(shown.join()).toMatch(/192.0.2.2 .*SHA256:.*192.0.2.3 .*SHA256:/)
  expect(listTrusted()).toEqual(trusted)
})
