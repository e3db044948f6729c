// The way to a node, from ~/.ssh/config as people write it.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { resolveSshRoute } from '../../../../src/clients/ssh/route.ts'
import { createSshFileCache } from '../../../../src/clients/ssh/ssh-files.ts'
import { scratch } from '../../../utils/scratch.ts'

function routeWith(text: string, jumps: { readonly all?: string; readonly own?: string } = {}) {
  vi.stubEnv('HOME', '/nonexistent')
  vi.stubEnv('KEYS', '/keys')
  onTestFinished(() => void vi.unstubAllEnvs())
  const config = join(scratch(), 'config')
  writeFileSync(config, `Host m1\n  HostName 192.0.2.1\n  User core\n  ${text}`)
  const ssh = { identities: [], knownHosts: [], config, agent: '/usual', jump: jumps.all }
  return resolveSshRoute(
    { name: 'm1', host: 'm1', address: '192.0.2.1', jumpHosts: jumps.own },
    ssh,
    createSshFileCache(),
  )
}

test.each([
  ['%d/%r@%h:%p', '/nonexistent/core@192.0.2.1:22'],
  [`\${KEYS}/%n%%h`, '/keys/m1%h'],
])('IdentityFile %s is %s', async (written, file) => {
  expect(await routeWith(`IdentityFile ${written}`)).toMatchObject([{ identities: [{ file }] }])
})

test.each([
  ['"~/my agent/%r.sock"', '/nonexistent/my agent/core.sock'],
  ['$KEYS', '/keys'],
  ['SSH_AUTH_SOCK', '/usual'],
  ['none', undefined],
])('IdentityAgent %s is %s', async (written, agent) => {
  expect((await routeWith(`IdentityAgent ${written}`))[0]?.agent).toBe(agent)
})

test('nobody is told to save a host key in /dev/null', async () => {
  expect(await routeWith('UserKnownHostsFile /dev/null')).toMatchObject([{ knownHostsFile: '~/.ssh/known_hosts' }])
})

test('a bastion that would jump through itself is to be left out', async () => {
  await expect(routeWith('\nHost *\n  ProxyJump bastion')).rejects.toMatchObject({
    next: [expect.stringContaining('add !bastion')],
  })
  expect(await routeWith('\nHost * !bastion\n  ProxyJump bastion')).toMatchObject([{ name: 'bastion' }, { name: 'm1' }])
})

test('ssh.jump counts for nodes without a jump of their own', async () => {
  expect(await routeWith('', { all: 'ops@bastion' })).toMatchObject([{ user: 'ops' }, { name: 'm1' }])
  expect(await routeWith('', { all: 'ops@bastion', own: 'none' })).toMatchObject([{ name: 'm1' }])
})

test('a jump host is reached by its own ProxyJump or ProxyCommand, but only if it is the first', async () => {
  const outer = '\nHost inner\n  ProxyJump outer\nHost outer\n  ProxyCommand tunnel %h'

  expect(await routeWith(`ProxyJump inner${outer}`)).toMatchObject([
    { name: 'outer', proxyCommand: { command: 'tunnel outer' } },
    { name: 'inner', proxyCommand: undefined },
    { name: 'm1' },
  ])
  expect(await routeWith(`ProxyJump first,outer${outer}`)).toMatchObject([
    { name: 'first' },
    { name: 'outer', proxyCommand: undefined },
    { name: 'm1' },
  ])
})

test('a jump host in the cluster file replaces a ProxyCommand, and `none` leaves it', async () => {
  const command = 'ProxyCommand tunnel %h'

  expect(await routeWith(command, { all: 'bastion' })).toMatchObject([{ name: 'bastion' }, { proxyCommand: undefined }])
  expect(await routeWith(command, { own: 'none' })).toMatchObject([{ proxyCommand: { command: 'tunnel 192.0.2.1' } }])
})
