// A part that fails while a backup is planned becomes a gap, and keeps nothing else from being copied.
import { expect, test, vi } from 'vitest'
import { planBackupByMethod } from '../../../src/backup/create/backup-method.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { detectOptionalMasterComponentsScript } from '../../../src/cluster/dcos/components.ts'
import { discoverCluster } from '../../../src/cluster/discovery/discover.ts'
import { listTopLevelSteps } from '../../../src/plan/types.ts'
import { fakeContext } from '../../utils/fake-world.ts'

const masters = ['m1', 'm2', 'm3']

async function planOf(ctx: ClusterContext) {
  const flags = { unattended: true, waitsForQuorum: false, probeLock: async () => undefined } as const
  const plan = await planBackupByMethod(ctx, { store: '/s', encryption: 'none', mayLack: true }, flags, 'ann')
  const [take] = listTopLevelSteps(plan).flatMap(({ action }) => (action.type === 'take-backup' ? action : []))
  const kinds = take?.objects.map(({ what }) => what)
  expect(kinds).toEqual(expect.arrayContaining(['zookeeper-files', 'replicated-logs']))
  return { kinds, absent: take?.absent }
}

test.each([
  [{ stdout: 'genconf=no\nserve=0\n' }, 'no config.yaml'],
  [{ exit: 1, stderr: 'Input/output error' }, 'Input/output error'],
])('a bootstrap host that answers %j, which still stops an upgrade', async (answer, why) => {
  const { ctx: usual } = fakeContext({ file: { bootstrap: { host: 'boot.example', genconf: '/srv/genconf' } } })
  const bootstrap = {
    ...(await usual.hosts.host('m1')),
    run: async () => ({ exit: 0, stdout: '', stderr: '', ...answer }),
  }
  const host = async (name: string) => (name === 'bootstrap' ? bootstrap : usual.hosts.host(name))
  const ctx = { ...usual, hosts: { ...usual.hosts, host } }

  expect((await planOf(ctx)).absent).toContainEqual({ what: 'bootstrap genconf', why: expect.stringContaining(why) })
  await expect(discoverCluster(ctx)).rejects.toThrow(why)
})

test('a Marathon that answers 500', async () => {
  const fake = fakeContext()
  for (const { host } of masters.map(fake.node)) {
    const http = host.http.bind(host)
    vi.spyOn(host, 'http').mockImplementation(async request => {
      const response = await http(request)
      return request.port === 8080 ? { ...response, status: 500 } : response
    })
  }

  expect((await planOf(fake.ctx)).absent).toContainEqual({
    what: 'Marathon groups and info',
    why: expect.stringContaining('500'),
  })
})

test('a master that does not say what it has is assumed to have everything', async () => {
  const fake = fakeContext()
  for (const { host } of masters.map(fake.node)) {
    const run = host.run.bind(host)
    vi.spyOn(host, 'run').mockImplementation(async (script, options) =>
      script === detectOptionalMasterComponentsScript ? { exit: 1, stdout: '', stderr: 'no' } : run(script, options),
    )
  }

  expect((await planOf(fake.ctx)).kinds).toEqual(expect.arrayContaining(['etcd', 'iam-database']))
})
