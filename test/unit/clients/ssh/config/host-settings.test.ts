// What ~/.ssh/config says about a host: what is followed, and what is named with its line.
import { mkdirSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { resolveSshHostSettings } from '../../../../../src/clients/ssh/config/host-settings.ts'
import { parseJumpHost } from '../../../../../src/clients/ssh/config/jump-host.ts'
import { createSshFileCache } from '../../../../../src/clients/ssh/ssh-files.ts'
import { parseSshConfig } from '../../../../../src/formats/ssh-config.ts'
import { matchesSshPatterns } from '../../../../../src/formats/ssh-patterns.ts'
import fc from '../../../../utils/fast-check.ts'
import { runWithinHangLimit } from '../../../../utils/hang-limit.ts'
import { scratch } from '../../../../utils/scratch.ts'

/** The paths of `others` and `config` are relative to ~/.ssh. */
function read(text: string, host = 'm1', others: Readonly<Record<string, string>> = {}, config = 'config') {
  const folder = join(scratch(), '.ssh')
  vi.stubEnv('HOME', dirname(folder))
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const [name, content] of Object.entries({ ...others, [config]: text })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content, { mode: 0o600 })
  }
  return resolveSshHostSettings(join(folder, config), { host }, createSshFileCache())
}

const through = (...jumpHosts: readonly string[]) => ({ proxyJump: { jumpHosts }, proxyCommand: undefined })

test('the first value counts, and identity files add up', async () => {
  const text = `
host m1 m2
  HostName %h.example
  user core
  IdentityFile "~/.ssh/a key"
Host m* !m2
  User other
  Port 2200
  ProxyJump jump@bastion:22,inner
Host *
  IdentityFile ~/.ssh/b
  IdentitiesOnly yes
  UserKnownHostsFile ~/.ssh/k1 ~/.ssh/k2
`
  expect(await read(text)).toMatchObject({
    host: 'm1.example',
    user: 'core',
    port: 2200,
    identityFiles: ['~/.ssh/a key', '~/.ssh/b'],
    identitiesOnly: true,
    ...through('jump@bastion:22', 'inner'),
    userKnownHostsFiles: ['~/.ssh/k1', '~/.ssh/k2'],
    notes: [],
  })
  expect(await read(text, 'm2')).toMatchObject({ port: 22, proxyJump: undefined })
  expect(await read(text, 'x')).toMatchObject({ host: 'x', hasExplicitUser: false, identityFiles: ['~/.ssh/b'] })
})

test.each([
  ['Host m1?\n User wrong', { hasExplicitUser: false }],
  ['Host m*\n HostName %h.corp.example\nMatch host m*.corp.example\n ProxyJump bastion', through('bastion')],
  ['HostName M1.corp.example\nMatch host m1.CORP.example\n Port 2200', { host: 'm1.corp.example', port: 2200 }],
  ['Host m1\n ProxyJump bastion\nHost *\n ProxyCommand nc %h %p', through('bastion')],
  ['ProxyCommand nc %h %p\nProxyJump bastion', { proxyJump: undefined, proxyCommand: { command: 'nc m1 22' } }],
  ['ProxyCommand none\nProxyJump bastion', through()],
  ['ProxyJump me@corp.example@bastion', { jumpHost: 'bastion' }],
  ['IdentityFile /tmp/my\\ keys/k', { identityFiles: ['/tmp/my keys/k'] }],
  ["IdentityFile '/tmp/my keys/k'", { identityFiles: ['/tmp/my keys/k'] }],
  ['CertificateFile /a\nCertificateFile /%h\nCertificateFile /a', { certificateFiles: ['/a', '/m1'] }],
  ['IdentityFile none', { identityFiles: [] }],
  ['IdentitiesOnly true', { identitiesOnly: true }],
  ['CanonicalizeHostname false', { host: 'm1' }],
  [`Match localuser ${userInfo().username}\n Port 2200`, { port: 2200 }],
  ['Match host m1,m2\n User core\nMatch all\n Port 2200', { user: 'core', port: 2200 }],
  ['Host m1\n HostName real\nHost real\n Port 2200\nMatch final all\n User core', { port: 2200, user: 'core' }],
  ['Host m1\n Tag dcos\nMatch tagged dcos\n Port 2200', { port: 2200 }],
  ['\uFEFFHost m1\r\n Port 2200\r\n', { port: 2200 }],
  ['IgnoreUnknown Vendor*\nVendorOption yes\nUseKeychain yes', {}],
])('%j gives %j', async (text, settings) => {
  expect(await read(text)).toMatchObject({ ...settings, notes: [] })
})

test('an included file counts where it stands, and does not end the block that includes it', async () => {
  const text = 'Host m1\n  Include extra\n  Port 2200\nHost *\n  User late'
  const included = { extra: 'User early\nHost nobody\n  Port 1' }

  expect(await read(text, 'm1', included)).toMatchObject({ user: 'early', port: 2200 })
  expect(await read(text, 'm2', included)).toMatchObject({ user: 'late' })
})

test('a range that runs backwards matches no file of an Include', async () => {
  const included = { 'conf.d/a': 'User early', 'conf.d/b': 'User core' }

  expect(await read('Include conf.d/[z-a]* conf.d/[zc-a-b]', 'm1', included)).toMatchObject({ user: 'core' })
})

test('Include passes over folders', async () => {
  const included = { 'conf.d/a/old': 'User old', 'conf.d/b': 'User core' }

  expect(await read('Include conf.d/*', 'm1', included)).toMatchObject({ user: 'core' })
})

test('a relative Include is looked for in ~/.ssh, also from a file in another folder', async () => {
  const included = { '../etc/a': 'User beside', a: 'User usual', b: 'Port 2200' }

  expect(await read('Include a b', 'm1', included, '../etc/config')).toMatchObject({
    user: 'usual',
    port: 2200,
  })
})

test('a file that includes itself is an error, not a hang', async () => {
  await expect(read('Include *', 'm1', { a: 'Include *' })).rejects.toThrow('includes itself')
  expect(await read('Host other\n Include *', 'm1', { a: 'Include *', b: 'Include *' })).toMatchObject({ notes: [] })
})

test.each([
  ['CanonicalizeHostname yes', /config:2: dcosctl does not support CanonicalizeHostname/],
  ['KnownHostsCommand /bin/keys', /config:2: dcosctl does not support KnownHostsCommand/],
  ['ProxyUseFdpass yes\n ProxyCommand nc -F %h %p', /config:2: dcosctl does not support ProxyUseFdpass/],
  ['ProxyCommand nc %x', /config:2: ProxyCommand has no token %x/],
  ['Port ssh', /config:2: 'ssh' is not a port number/],
  ['ProxyJump a:b:c', /config:2: 'a:b:c' is not a jump host/],
])('%j is refused with its line, where it is about this host', async (line, message) => {
  await expect(read(`Host m1\n  ${line}`)).rejects.toThrow(message)
  expect(await read(`Host m1\n  ${line}`, 'm2')).toMatchObject({ notes: [] })
})

test.each([
  ['BindInterface tun0', 'always', 'does not follow BindInterface'],
  ['ProxyJmp bastion', 'always', 'does not know ProxyJmp'],
  ['User core ops', 'always', 'User takes one value'],
  ['IdentityFile ~nobody/key', 'always', "can't expand ~nobody"],
  ['ProxyJump none\nProxyCommand nc %h %p', 'always', 'some versions of ssh'],
  ['User me%target', 'login', 'no tokens in User'],
  ['StrictHostKeyChecking no', 'host key', 'does not follow StrictHostKeyChecking'],
])('%j does not stop dcosctl, and is named with its line (%s)', async (line, concern, text) => {
  const { notes } = await read(`Host m1\n  ${line}`)

  expect(notes).toEqual([{ concern, text: expect.stringMatching(new RegExp(`config:2: .*${text}`)) }])
})

test.each([
  'Match host * exec "gpg-connect-agent UPDATESTARTUPTTY /bye"',
  'Match exec "onsubnet --not 10.0.230." host office\n  HostName office.example',
  'Match final all\n  GSSAPIAuthentication yes',
  'Match !host m1\n  User other',
])('a block that changes nothing for this host is not in the way: %j', async block => {
  const settings = await read(`${block}\nHost m1\n  User core`)

  expect(settings).toMatchObject({ host: 'm1', user: 'core' })
  expect(settings.notes.filter(({ concern }) => concern === 'always')).toEqual([])
})

test.each([
  'Match localnetwork 10.0.0.0/8\n  ProxyJump bastion',
  'Match exec true\n  Tag away\nMatch tagged away\n  ProxyJump bastion',
])('a route that depends on what dcosctl does not evaluate is refused: %j', async text => {
  await expect(read(text)).rejects.toThrow(/does not evaluate Match \w+, on which ProxyJump in .*config:\d depends/)
})

test('jump hosts are read in all of ssh’s notations', () => {
  expect(parseJumpHost('bastion')).toEqual({ host: 'bastion' })
  expect(parseJumpHost('me@bastion:2222')).toEqual({ host: 'bastion', user: 'me', port: 2222 })
  expect(parseJumpHost('me@corp.example@bastion')).toEqual({ host: 'bastion', user: 'me@corp.example' })
  expect(parseJumpHost('ssh://me@[fe80::1]:2222')).toEqual({ host: 'fe80::1', user: 'me', port: 2222 })
  expect(() => parseJumpHost('me@bastion:99999')).toThrow('is not a port')
})

test('any argument is read back from its quoted form, and no text makes the parser throw', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a =#"\'\\\t') })
  await fc.assert(
    fc.property(fc.array(text, { minLength: 1 }), text, (args, noise) => {
      const quoted = args.map(arg => `"${arg.replaceAll(/["\\]/g, '\\$&')}"`)
      expect(parseSshConfig(`Keyword ${quoted.join(' ')}\n${noise}`)[0]?.args).toEqual(args)
    }),
  )
})

test('a pattern matches what its regular expression matches, and never backtracks', async () => {
  const of = (characters: string) => fc.string({ unit: fc.constantFrom(...characters), maxLength: 6 })
  await fc.assert(
    fc.property(of('ab*?'), of('ab'), (pattern, name) => {
      const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`)
      expect(matchesSshPatterns([pattern], name)).toBe(expression.test(name))
    }),
    { numRuns: 2000 },
  )
  expect(runWithinHangLimit(() => matchesSshPatterns([`${'*a'.repeat(30)}b`], 'a'.repeat(200)))).toBe(false)
})
