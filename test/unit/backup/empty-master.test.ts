// A master whose disk was replaced counts as one that is down. A machine of another cluster does not.

import { expect, test } from 'vitest'
import { planBackupByMethod } from '../../../src/backup/create/backup-method.ts'
import type { Host } from '../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { verifyNodeIdentity } from '../../../src/cluster/context/dcos-kind.ts'
import { nodeStatusScript } from '../../../src/cluster/dcos/node.ts'
import { provesServiceDown } from '../../../src/cluster/discovery/outage.ts'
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
