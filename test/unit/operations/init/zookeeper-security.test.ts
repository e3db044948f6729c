// The flags of `init` for a secured ZooKeeper, and what the cluster file gets from them.
import { readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { parseClusterFile } from '../../../../src/cluster/config/load.ts'
import {
  fetchZookeeperState,
  ZookeeperUnaskableError,
} from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { formatEnsembleClusterFile, writeClusterFile } from '../../../../src/operations/init/cluster-file.ts'
import { discoverEnsemble } from '../../../../src/operations/init/ensemble.ts'
import type { DiscoverySshHostPool } from '../../../../src/operations/init/logins.ts'
import { parseZookeeperSecurityFlags } from '../../../../src/operations/init/zookeeper-security.ts'
import { makeCertificate } from '../../../utils/certificates.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { thrownBy } from '../../clients/zookeeper/until.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

function serverWith(...ports: readonly string[]) {
  const fake = fakeEnsemble(1)
  fake.member(1).files['/etc/zoo.cfg'] = ['dataDir=/data', ...ports].join('\n')
  const logins = {
    firstNode: { name: 'zk1' },
    access: { identities: [], knownHosts: [] },
    host: fake.ctx.hosts.host,
    reachOthers: async () => new Map(),
  } as unknown as DiscoverySshHostPool
  async function discover(usesTls: boolean) {
    const found = await discoverEnsemble(logins, 'root', { server: undefined, usesTls }, () => {})
    return 'members' in found ? found : expect.unreachable('only client ports were found')
  }
  return { ...fake, discover }
}

test('the cluster file gets absolute paths, and no password', unless(notInstalled(['openssl'])), async () => {
  const folder = scratch()
  const [{ cert, key }, file, path] = [
    makeCertificate(folder, 'me'),
    join(folder, 'password'),
    join(folder, 'dcosctl.yaml'),
  ]
  writeFileSync(file, 'not-for-the-file\n')
  const flags = {
    'tls-ca': relative('.', cert),
    'tls-cert': cert,
    'tls-key': key,
    'sasl-user': 'me',
    'sasl-password-file': file,
  }
  const found = await serverWith('secureClientPort=2281').discover(true)
  const parts = formatEnsembleClusterFile(found, '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0')

  await writeClusterFile(path, parts, { schemaPath: 'x', zookeeper: await parseZookeeperSecurityFlags(flags) })

  const text = readFileSync(path, 'utf8')
  expect(parseClusterFile(text)).toMatchObject({
    file: { zookeeper: { tls: { ca: cert, cert, key }, sasl: { user: 'me', password: { file } } } },
  })
  expect(text).not.toContain('not-for-the-file')
  expect(parseClusterFile(text.replace(/ +cert: .*\n/, ''))).toMatchObject({
    findings: [{ path: 'zookeeper.tls.key' }],
  })
})

test('--tls alone trusts the public CAs, and without flags there are no settings', async () => {
  expect(await parseZookeeperSecurityFlags({ tls: true })).toEqual({ tls: {} })
  expect(await parseZookeeperSecurityFlags({})).toBeUndefined()
})

test.each([
  [{ 'tls-key': 'a.key' }, '--tls-key needs --tls-cert'],
  [{ 'sasl-user': 'me' }, '--sasl-user needs --sasl-password-file'],
  [{ 'tls-server-name': 'two words' }, 'is not a host name'],
  [{ 'tls-ca': '~/ca.pem' }, 'begins with a ~'],
  [{ 'digest-file': '/no/such/file' }, "can't be read"],
])('%o is a mistake of usage', async (flags, message) => {
  await expect(parseZookeeperSecurityFlags(flags)).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining(message),
  })
})

describe('the port', () => {
  const both = ['clientPort=2181', 'secureClientPort=2281']

  test.each([
    [both, true, { clientPort: 2281 }],
    [both, false, { clientPort: 2181 }],
    [['clientPort=2181', 'client.portUnification=true'], true, { clientPort: 2181 }],
    [['clientPort=2181', 'client.portUnification=True'], true, { clientPort: 2181 }],
  ])('of %o with TLS %s', async (ports, usesTls, wanted) => {
    expect((await serverWith(...ports).discover(usesTls)).members).toMatchObject([wanted])
  })

  test('must fit the flags', async () => {
    await expect(serverWith('secureClientPort=2281').discover(false)).rejects.toThrow('only with TLS')
    await expect(serverWith('clientPort=2181').discover(true)).rejects.toThrow('no secureClientPort')
  })

  test.each([
    [['secureClientPort=2181'], undefined, /add to the cluster file/],
    [both, {}, /clientPort: 2281/],
  ])('that does not fit the cluster file is not taken for an outage: %o', async (ports, tls, suggestion) => {
    const { ctx, logIn } = serverWith(...ports)
    await logIn()
    const file = { ...ctx.file, zookeeper: { ...ctx.file.zookeeper, tls } }

    const { next } = await thrownBy(ZookeeperUnaskableError, fetchZookeeperState({ ...ctx, file }, 'zk1'))

    expect(next).toEqual([expect.stringMatching(suggestion)])
  })
})

test.each([
  [false, undefined],
  [true, { sudo: false }],
])('without sudo: %s, the ssh section is %o', async (isWithoutSudo, ssh) => {
  const found = await serverWith('clientPort=2181').discover(false)

  const parts = formatEnsembleClusterFile({ ...found, isWithoutSudo }, '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0')

  expect(parse(parts.settingsYaml).ssh).toEqual(ssh)
})
