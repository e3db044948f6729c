// What a cluster has of what a cluster may have or lack, and how that is told.
import { describe, expect, test } from 'vitest'
import { planBackupObjects } from '../../../../runbooks/backup.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { bootstrapHostName, type ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { inspectGenconfScript } from '../../../../src/cluster/dcos/components.ts'
import { discoverComponentsToBackUp } from '../../../../src/cluster/discovery/components/components.ts'
import { discoverCluster } from '../../../../src/cluster/discovery/discover.ts'
import { type FakeMetronome, fakeMetronome, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext, type Size } from '../../../utils/fake-world.ts'

const leads = new Map([
  ['m1', ['mesos', 'zookeeper', 'marathon'] as const],
  ['m2', [] as const],
])

function setUp(size: Size = {}, metronome?: FakeMetronome) {
  const fake = fakeContext(size)
  return { fake, ctx: metronome ? withServices(fake.ctx, { 9000: metronome }) : fake.ctx }
}

test('a cluster that has nothing of it lacks each by name, with why', async () => {
  const { from, absent } = await discoverComponentsToBackUp(setUp().ctx, leads)

  expect(from).toEqual({})
  expect(absent).toEqual([
    { what: 'Metronome jobs', why: 'this cluster has none (there is no dcos-metronome.service)', kind: 'not-needed' },
    { what: 'IAM database', why: 'this cluster has none (there is no iam-database-backup)', kind: 'not-needed' },
    { what: 'etcd', why: 'this cluster has none (there is no dcos-etcdctl)', kind: 'not-needed' },
    { what: 'overlay state', why: expect.stringContaining('404 to /overlay-master/state'), kind: 'not-needed' },
    { what: 'bootstrap genconf', why: 'the cluster file names no bootstrap host', kind: 'not-asked-for' },
  ])
})

test('what is there is read from the right master: the database from a standby, etcd from the Mesos leader, jobs from whoever leads them', async () => {
  const { fake, ctx } = setUp({}, fakeMetronome())
  fake.node('m1').holds = ['metronome', 'iam-program', 'etcd-program']

  const { from } = await discoverComponentsToBackUp(ctx, leads)

  expect(from).toEqual({ metronome: 'm1', iam: 'm2', etcd: 'm1' })
})

test('data without the program that copies it is told apart from none', async () => {
  const { fake, ctx } = setUp()
  fake.node('m1').holds = ['iam-data', 'etcd-data']

  const { absent } = await discoverComponentsToBackUp(ctx, leads)

  expect(absent).toContainEqual({
    what: 'IAM database',
    why: 'its data is on the masters, but there is no iam-database-backup to copy it',
  })
})

test('a Metronome that nobody leads now is there all the same: the copy asks again', async () => {
  const { fake, ctx } = setUp()
  fake.node('m1').holds = ['metronome']

  expect((await discoverComponentsToBackUp(ctx, leads)).from.metronome).toBe('m2')
})

test('a survey tells it, and a backup copies it', async () => {
  const { fake, ctx } = setUp()
  fake.node('m1').holds = ['etcd-program']

  const objects = planBackupObjects(await discoverCluster(ctx), 'files')

  expect(objects).toContainEqual({ name: 'etcd/etcd.tar.gz', what: 'etcd', from: 'm1', orElse: ['m2', 'm3'] })
  expect(objects.map(({ what }) => what)).not.toContain('metronome-jobs')
})

describe('genconf', () => {
  const file = { bootstrap: { host: 'boot.example', genconf: '/srv/genconf' } }
  const withBootstrap = (ctx: ClusterContext, stdout: string): ClusterContext => ({
    ...ctx,
    hosts: {
      ...ctx.hosts,
      async host(name) {
        if (name !== bootstrapHostName) return ctx.hosts.host(name)
        const host: Host = {
          ...(await ctx.hosts.host('m1')),
          async run(script, { variables }) {
            expect([script, variables]).toEqual([inspectGenconfScript, { folder: '/srv/genconf' }])
            return { exit: 0, stdout, stderr: '' }
          },
        }
        return host
      },
    },
  })

  test('is copied without what the installer made, whose size is said', async () => {
    const ctx = withBootstrap(setUp({ file }).ctx, 'genconf=yes\nserve=1288490188\n')

    const { from, absent } = await discoverComponentsToBackUp(ctx, leads)

    expect(from.genconf).toBe('bootstrap')
    expect(absent).toContainEqual({
      what: 'bootstrap genconf/serve',
      why: expect.stringMatching(/^1\.2 GiB .*`serve: true`/),
      kind: 'not-needed',
    })
  })

  test('with serve: true nothing of it is left out', async () => {
    const { ctx } = setUp({ file: { bootstrap: { ...file.bootstrap, serve: true } } })

    const { absent } = await discoverComponentsToBackUp(withBootstrap(ctx, 'genconf=yes\nserve=99\n'), leads)

    expect(absent.map(({ what }) => what)).not.toContain('bootstrap genconf/serve')
  })

  test('that is not where the cluster file says is refused', async () => {
    const ctx = withBootstrap(setUp({ file }).ctx, 'genconf=no\nserve=0\n')

    await expect(discoverComponentsToBackUp(ctx, leads)).rejects.toThrow(
      'genconf is at /srv/genconf of the bootstrap host',
    )
  })
})
