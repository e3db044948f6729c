// What a node calls itself is only a proposal: nodes are told apart by address and id.
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withClusterFromFile } from '../../src/cli/open-cluster.ts'
import { formatKnownHostsLine } from '../../src/clients/ssh/known-hosts.ts'
import { loadClusterFile } from '../../src/cluster/config/load.ts'
import { discoverAgents, getAgentName } from '../../src/cluster/discovery/mesos/mesos-leader.ts'
import { exportApps } from '../../src/operations/apps/export.ts'
import { formatDcosClusterFile, writeClusterFile } from '../../src/operations/init/cluster-file.ts'
import { assignNodeNames } from '../../src/plan/facts/node-name.ts'
import { appIdSchema } from '../../src/plan/values.ts'
import { fakeMarathon, withServices } from '../utils/fake-apps.ts'
import { fakeContext } from '../utils/fake-world.ts'
import { scratch } from '../utils/scratch.ts'

test('an agent that calls itself m1 is not taken for that master', async () => {
  const fake = fakeContext({ agents: 1, file: { nodes: {} } })
  fake.agent('a1').hostname = 'm1'

  const agents = await discoverAgents(fake.ctx)

  expect(agents.map(({ name }) => name)).toEqual([fake.agent('a1').address])
})

test('neither is one that Mesos waits for, of which it knows only that name', () => {
  const { ctx } = fakeContext()

  expect(getAgentName(ctx, { id: '68f22737-S9', address: 'm1' })).toBe('68f22737-S9')
})

test('two nodes of one name are refused before a step could go to the wrong one', async () => {
  const { file } = fakeContext().ctx

  await expect(
    withClusterFromFile(file, async ctx => ctx.addAgents([{ name: 'm1', address: '10.0.0.99' }])),
  ).rejects.toThrow('Two nodes are called m1: 127.0.0.11 and 10.0.0.99')
})

test('init gives each node another name, whatever they call themselves, and the file can be read', async () => {
  const hostnames = ['fresh', 'fresh', 'm3', 'bootstrap', '10.0.0.1', 'a b\u001b[31m', '']
  const nodes = hostnames.map((hostname, index) => ({ hostname, address: `10.0.0.${index + 1}` }))

  const names = assignNodeNames(nodes, ['bootstrap'])

  expect([...names.values()]).toEqual(['10.0.0.1', '10.0.0.2', 'm3', '10.0.0.4', '10.0.0.5', '10.0.0.6', '10.0.0.7'])
  const path = join(scratch(), 'dcosctl.yaml')
  const found = nodes.map(({ address }) => ({ name: names.get(address) ?? '', address }))
  await writeClusterFile(
    path,
    formatDcosClusterFile(
      {
        clusterId: 'aa11bb22-0000-4000-8000-00000000cafe',
        clusterName: 'orchard',
        masters: found.slice(0, 3),
        agents: found.slice(3),
        access: { user: 'core', identities: [], knownHosts: [] },
        jumpMasterAddress: undefined,
      },
      undefined,
    ),
    { schemaPath: '/opt/dcosctl/cluster-file.schema.json' },
  )
  expect(await loadClusterFile([{ path, isFound: true }])).toMatchObject({
    file: { masters: [{ name: '10.0.0.1' }, { name: '10.0.0.2' }, { name: 'm3' }] },
  })
})

test('a host name that is a pattern is not trusted: its key would count for the masters, too', () => {
  const key = Buffer.from('AAAAC3NzaC1lZDI1NTE5', 'base64')

  expect(() => formatKnownHostsLine('10.0.0.*,x.evil.example', 22, key)).toThrow('is not the name of a host')
  expect(() => formatKnownHostsLine('x\n* ssh-ed25519 AAAA', 22, key)).toThrow('is not the name of a host')
})

test.each(['/../../.ssh/authorized_keys', '/shop/../../x', '/a\u0000b', '/$(reboot)'])(
  'an app that is called %s is written to no file, and asked for under no path',
  async id => {
    const fake = fakeContext()
    const marathon = fakeMarathon([{ id }])
    const folder = join(scratch(), 'apps')

    await expect(exportApps(withServices(fake.ctx, { 8080: marathon }), folder, '/')).rejects.toThrow(
      'is not the id of an app',
    )

    expect(existsSync(folder)).toBe(false)
  },
)

test('the id of an app leads out of no folder', () => {
  const ids = ['/shop/v1.2', '/..', '/shop/../../x']

  expect(ids.filter(id => appIdSchema.safeParse(id).success)).toEqual(['/shop/v1.2'])
})

test('a node may not be called by the address of another one, nor by one that nobody has without a warning', async () => {
  const { file } = fakeContext().ctx
  const [first, ...others] = file.masters.map(({ name, address }) => ({ name, address }))
  const path = join(scratch(), 'dcosctl.yaml')
  const loaded = async (name: string | undefined) => {
    const masters = [{ ...first, name }, ...others]
    await writeFile(path, JSON.stringify({ cluster: file.cluster, masters, ssh: {} }))
    return loadClusterFile([{ path, isFound: true }])
  }

  await expect(loaded(others[0]?.address)).rejects.toThrow('is already used')
  expect((await loaded('10.0.0.99')).warnings.join()).toContain('10.0.0.99 looks like the address of another node')
})
