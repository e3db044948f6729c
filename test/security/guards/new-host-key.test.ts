// `init` trusts a new host key only after a person has said so.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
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
  })
  onTestFinished(() => pool.mockRestore())
  const logins = new DiscoverySshHostPool('m1', { user: 'core', identities: [], knownHosts: [] }, file, () => {})

  await expect(logins.reachFirst()).rejects.toThrow('New host keys need your confirmation')

  expect(existsSync(file)).toBe(false)
})
