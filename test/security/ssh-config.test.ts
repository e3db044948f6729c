// Commands in ~/.ssh/config run on the control host. Neither another user of it nor a node may decide what they do.
import { chmodSync, chownSync, existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { DcosctlError } from '../../src/base/errors.ts'
import { createHostPool } from '../../src/clients/ssh/host-pool.ts'
import type { NodeSshAddress } from '../../src/clients/ssh/route.ts'
import { hangLimitMs } from '../utils/hang-limit.ts'
import { scratch } from '../utils/scratch.ts'

/** `config` includes `included`. Their commands make the file `ran`, and never connect to anything. */
function setUp(config: string, included = 'Port 22') {
  const folder = scratch()
  const paths = { config: join(folder, 'config'), included: join(folder, 'included'), ran: join(folder, 'ran') }
  const write = (path: string, text: string) => writeFileSync(path, text.replaceAll('RAN', paths.ran), { mode: 0o644 })
  write(paths.config, `Include ${paths.included}\n${config}`)
  write(paths.included, included)
  const logIn = async (node: Partial<NodeSshAddress> = {}) => {
    const hosts = createHostPool({
      nodes: [{ name: 'a1', host: 'a1.test', address: '127.0.0.1', user: 'core', ...node }],
      ssh: { identities: [], knownHosts: [], config: paths.config },
      pulse: { connectTimeoutMs: hangLimitMs, keepaliveIntervalMs: hangLimitMs, keepaliveMisses: 2 },
      afterLogin: async () => {},
    })
    onTestFinished(() => hosts.close())
    const { message, next }: DcosctlError = await hosts.host('a1').catch(error => error)
    return { hasRun: existsSync(paths.ran), message, next }
  }
  return { ...paths, logIn }
}

const command = 'ProxyCommand touch RAN'

test('a ProxyCommand runs from files that only their owner can write', async () => {
  expect(await setUp(command).logIn()).toMatchObject({ hasRun: true })
  expect(await setUp('', command).logIn()).toMatchObject({ hasRun: true })
})

test.each([
  ['config', 0o664, command, 'Port 22'],
  ['config', 0o646, command, 'Port 22'],
  ['config', 0o664, '', command],
  ['included', 0o664, '', command],
  ['included', 0o646, command, 'Port 22'],
] as const)(
  'no ProxyCommand runs if others can write the file %s (mode %i, %j)',
  async (name, mode, config, included) => {
    const files = setUp(config, included)
    chmodSync(files[name], mode)

    expect(await files.logIn()).toEqual({
      hasRun: false,
      message: expect.stringContaining(`ProxyCommand is not run: others can write ${files[name]}`),
      next: [expect.stringContaining(`chmod go-w ${files[name]}`)],
    })
  },
)

test('no ProxyCommand runs if another user owns a file', async () => {
  const files = setUp('', command)
  // Only root can give a file away. Anybody else poses as another user.
  if (process.geteuid?.() === 0) chownSync(files.included, 65534, 65534)
  const geteuid = vi.spyOn(process as { geteuid(): number }, 'geteuid').mockReturnValue(54321)
  onTestFinished(() => geteuid.mockRestore())

  expect(await files.logIn()).toMatchObject({
    hasRun: false,
    message: expect.stringMatching(/ProxyCommand is not run: \S+ belongs to user \d+, not to you or root/),
  })
})

test.each([
  ['%h', { host: '$(true)' }],
  ['%n', { host: 'a1;true' }],
  ['%k', { host: 'a1 b' }],
  ['%h', { host: '-n' }],
  ['%h', { host: 'a1\n' }],
  ['%h', { host: 'a1,option' }],
  ['%r', { user: '`true`' }],
  ['%r', { user: '-n' }],
  ['%h', { jumpHosts: "a1'b'" }],
])('a name that is not plain never gets into a ProxyCommand: %s of %j', async (token, node) => {
  expect(await setUp(`ProxyCommand echo ${token} >RAN`).logIn(node)).toMatchObject({
    hasRun: false,
    message: expect.stringContaining('which is not a plain name'),
  })
})

test('Match exec is never run, and no guess is made about it', async () => {
  const files = setUp('Match exec "touch RAN"\n  ProxyCommand touch RAN\nHost *\n  ProxyCommand false')

  expect(await files.logIn()).toMatchObject({
    hasRun: false,
    message: expect.stringContaining('config:2: dcosctl does not evaluate Match exec'),
  })
})
