// A master that is empty, refuses us or has a dying disk counts as one that is down. A machine of another cluster does not.

import { describe, expect, test } from 'vitest'
import { planBackupByMethod } from '../../../src/backup/create/backup-method.ts'
import {
  HostKeyChangedError,
  HostKeyUnknownError,
  LoginRefusedError,
  SudoRefusedError,
} from '../../../src/clients/ssh/errors.ts'
import type { Host } from '../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { verifyNodeIdentity } from '../../../src/cluster/context/dcos-kind.ts'
import { nodeStatusScript } from '../../../src/cluster/dcos/node.ts'
import { provesServiceDown } from '../../../src/cluster/discovery/outage.ts'
import { WrongMachineError } from '../../../src/cluster/host/wrong-machine.ts'
import type { FakeNode } from '../../utils/fake-node.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { formatVerbosePlan } from '../plan/plan-text.ts'

const empty = { roles: '', clusterId: '', version: undefined, units: [] }
const file = { patience: { cluster: { within: '1s', every: '1s', steady: '0s' } } }

/** A cluster in which m2 has to pass the check after the login. `sent` is all that m2 gets. */
function clusterWith(m2: Partial<FakeNode>) {
  const fake = fakeContext({ file })
  fake.leaders({ mesos: 'm1', marathon: 'm1', zookeeper: 'm3' })
  const node = Object.assign(fake.node('m2'), m2)
  const sent = new Set<string>()
  const watched: Host = {
    ...node.host,
    run(script, options) {
      sent.add(script)
      return node.host.run(script, options)
    },
  }
  async function host(name: string): Promise<Host> {
    if (name !== 'm2') return fake.node(name).host
    await verifyNodeIdentity(watched, fake.ctx.file, node, false)
    return watched
  }
  const ctx: ClusterContext = { ...fake.ctx, hosts: { ...fake.ctx.hosts, host } }
  const plan = (way?: string) => planBackupByMethod(ctx, { store: '/backups', encryption: 'none' }, { way }, 'ana')
  return { ctx, sent, plan }
}

test.each<[string, Partial<FakeNode>]>([
  ['is empty', empty],
  ['has its role back, but no cluster id yet', { clusterId: '' }],
])('while a master %s, the backup is taken from the others, and it is only asked who it is', async (_, m2) => {
  const { plan, sent } = clusterWith(m2)

  const text = formatVerbosePlan(await plan()).replaceAll(/\s+/g, ' ')

  expect(text).toContain('not included: files of m2: The machine that answers as m2 is empty')
  expect(text).toContain('nodes/m3.tar from m3')
  expect(text).not.toMatch(/(from|or) m2/)
  expect([...sent]).toEqual([nodeStatusScript])
})

test.each<[string, Partial<FakeNode>]>([
  ['its cluster id is other', { clusterId: 'other' }],
  ['its cluster id is other', { ...empty, clusterId: 'other' }],
  ['its DC/OS role is slave', { ...empty, roles: 'slave' }],
])('there is no backup beside a machine of which %s', async (why, m2) => {
  const refusal = { code: 'REFUSED', message: expect.stringContaining(why) }

  await expect(clusterWith(m2).plan()).rejects.toMatchObject(refusal)
})

const failsWith = (stderr: string, stdout = '') => ({ run: async () => ({ exit: 126, stdout, stderr }) })
const throws = (error: Error) => ({ run: () => Promise.reject(error) })
const loginRefused = new LoginRefusedError('m2', { what: 'm2 refuses the login' })

/** Plans a backup of a cluster in which these masters have the trouble, from the check after the login on. */
function planWith(trouble: Partial<Host>, names = ['m2']) {
  const fake = fakeContext({ file })
  fake.leaders({ mesos: 'm1', marathon: 'm1', zookeeper: 'm3' })
  async function host(name: string): Promise<Host> {
    const node = fake.node(name)
    if (!names.includes(name)) return node.host
    await verifyNodeIdentity({ ...node.host, ...trouble }, fake.ctx.file, node, false)
    return { ...node.host, ...trouble }
  }
  const ctx = { ...fake.ctx, hosts: { ...fake.ctx.hosts, host } }
  return planBackupByMethod(ctx, { store: '/backups', encryption: 'none', mayLack: true }, {}, 'ana')
}

describe.each(['m1', 'm2', 'm3'])('trouble of %s alone', name => {
  test.each<[string, Partial<Host>]>([
    ['refuses the login', throws(loginRefused)],
    ['sudo needs a password', throws(new SudoRefusedError(name, { what: 'sudo needs a password' }))],
    ['Input/output error', failsWith('sh: Input/output error')],
    ['detect_ip prints', failsWith('', 'detect_ip=10.9.9.9\naddresses=127.0.0.11 127.0.0.12 127.0.0.13\n')],
  ])('is a named gap: %s', async (why, trouble) => {
    const text = formatVerbosePlan(await planWith(trouble, [name])).replaceAll(/\s+/g, ' ')

    expect(text).toMatch(new RegExp(`not included: files of ${name}: .*${why}`))
    expect(text).toContain('zookeeper/')
    expect(text).not.toMatch(new RegExp(`from ${name}`))
  })
})

test.each([
  new HostKeyUnknownError('m2', 'SHA256:x', { what: 'the host key is unknown' }),
  new HostKeyChangedError('m2', { what: 'the host key has changed' }),
])('there is no backup if %s', async error => {
  await expect(planWith(throws(error))).rejects.toBe(error)
})

test.each([
  ['another address', 'addresses=10.9.9.9\n'],
  ['no address, and another cluster', 'cluster_id=other\n'],
])('there is no backup beside a machine whose script fails after it has named %s', async (_, stdout) => {
  await expect(planWith(failsWith('', stdout))).rejects.toBeInstanceOf(WrongMachineError)
})

test('if every master refuses, that is the error', async () => {
  await expect(planWith(throws(loginRefused), ['m1', 'm2', 'm3'])).rejects.toBe(loginRefused)
})

test('no service is stopped for a backup while a master is empty', async () => {
  await expect(clusterWith(empty).plan('stopped')).rejects.toThrow('needs all masters to be healthy')
})

test('an empty master proves nothing about a service, and the advice is to reinstall it', async () => {
  const { hosts } = clusterWith(empty).ctx

  const error: unknown = await hosts.host('m2').catch((thrown: unknown) => thrown)

  expect(error).toMatchObject({
    code: 'REFUSED',
    next: [expect.stringContaining('node reinstall m2'), expect.stringContaining('dcosctl recover'), expect.anything()],
  })
  expect(provesServiceDown(error)).toBe(false)
})
