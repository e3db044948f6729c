// Which backup is planned where a part of the cluster is away: it is waited for, and then what can be had is taken.
// @module-tag heavy

import { expect, test } from 'vitest'
import { planBackupByMethod } from '../../../src/backup/create/backup-method.ts'
import { SshConnectionLostError } from '../../../src/clients/ssh/errors.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { noteTexts, reportTexts } from '../../utils/plan-notes.ts'

const options = { store: '/backups', encryption: 'none' as const }
const file = { patience: { cluster: { within: '2s', every: '1s', steady: '0s' } } }

/** The plan, and what was waited for meanwhile. */
async function planned({ ctx }: FakeContext, way?: string) {
  const waitedFor = new Set<string>()
  const plan = await planBackupByMethod(ctx, options, { way }, 'ana', what => waitedFor.add(what))
  return { ...contentsOf(plan), notes: reportTexts(plan).join('\n'), waitedFor: [...waitedFor] }
}

function contentsOf({ stages }: DcosPlan) {
  const taken = stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'step' && part.action.type === 'take-backup' ? [part.action] : []))
  return {
    objects: taken.flatMap(({ objects }) => objects.map(({ name }) => name)),
    absent: taken.flatMap(({ absent }) => absent.map(({ what, why }) => `${what}: ${why}`)),
  }
}

const lacksMesos = 'Mesos registry, state and flags: no Mesos master leads with a recovered registry'

/** Every master's Mesos, or one. */
function mesosIs(fake: FakeContext, fault: 'closed' | 'well', masters = fake.masters): void {
  for (const name of masters) {
    const { faults } = fake.node(name)
    if (fault === 'closed') faults.mesos = 'closed'
    else delete faults.mesos
  }
}

const notRecovered = (fake: FakeContext): void => {
  fake.node('m1').mesos = 'elected-not-recovered'
}

test.each([
  ['no master has recovered the registry', notRecovered],
  ['every Mesos master is down', (fake: FakeContext) => mesosIs(fake, 'closed')],
])('%s: everything else is backed up, and the plan names what is missing', async (_, breakIt) => {
  const fake = fakeContext({ file })
  breakIt(fake)

  const { objects, absent, notes, waitedFor } = await planned(fake)

  expect(waitedFor).toEqual(['a Mesos leader and a Marathon leader'])
  expect(objects).toEqual(expect.arrayContaining(['zookeeper/files.tar', 'marathon/groups.json', 'nodes/m1.tar']))
  expect(objects.filter(name => name.startsWith('mesos/'))).toEqual([])
  expect(absent).toContain(lacksMesos)
  expect(notes).toContain('Not included: Mesos registry, state and flags')
})

test('without a Marathon leader its apps are missing, and Mesos is not', async () => {
  const fake = fakeContext({ file })
  fake.marathon.leader = undefined

  const { objects, absent } = await planned(fake)

  expect(objects).toContain('mesos/registry.json')
  expect(objects.filter(name => name.startsWith('marathon/'))).toEqual([])
  expect(absent).toContain('Marathon groups and info: no Marathon leads')
})

test('with leaders nothing is waited for, and all is there', async () => {
  const { objects, waitedFor } = await planned(fakeContext({ file }))

  expect(waitedFor).toEqual([])
  expect(objects).toEqual(expect.arrayContaining(['mesos/registry.json', 'marathon/groups.json']))
})

test('with the leader of everything out of reach, the followers give the backup, and the plan names what is missing', async () => {
  const fake = fakeContext({ file })
  fake.node('m1').reachable = false

  const { objects, absent, notes } = await planned(fake)

  expect(objects).toEqual(expect.arrayContaining(['zookeeper/files.tar', 'replicated-log/m2.tar', 'nodes/m3.tar']))
  expect(notes).toContain('m1 is not used as a source')
  expect(absent).toContain("Mesos registry, state and flags: the leader may be m1, which can't be reached")
})

const zookeeperIs = (fake: FakeContext, fault: 'closed' | 'well'): void => {
  fake.node('m2').zookeeper = fault === 'well' ? 'follower' : 'not-serving'
}

test.each([
  ['ZooKeeper', zookeeperIs],
  ['Mesos master', (fake: FakeContext, fault: 'closed' | 'well') => mesosIs(fake, fault, ['m2'])],
])('to stop a service, a %s that was started a moment ago is waited for', async (_, turn) => {
  const fake = fakeContext({ file })
  turn(fake, 'closed')

  const waitedFor = new Set<string>()
  const plan = await planBackupByMethod(fake.ctx, options, { way: 'stopped' }, 'ana', what => {
    waitedFor.add(what)
    turn(fake, 'well')
  })

  expect([...waitedFor]).toEqual(['all masters to be healthy'])
  expect(plan.lock).toBe('changing')
})

test('to stop a service, a master that stays away is named', async () => {
  const fake = fakeContext({ file })
  fake.node('m2').zookeeper = 'not-serving'

  await expect(planned(fake, 'stopped')).rejects.toMatchObject({
    code: 'REFUSED',
    message: expect.stringContaining('needs all masters to be healthy'),
  })
})

test('a master that went away after it was looked at is left out, and the others give the backup', async () => {
  const fake = fakeContext({ file: { patience: { cluster: { within: '0s' } } } })
  const { ctx } = fake
  let asked = 0
  const host = async (name: string) => {
    const real = await ctx.hosts.host(name)
    return {
      ...real,
      connect: (...how: Parameters<typeof real.connect>) => {
        // Asked for the quorum and the lock; it is down when it is asked for its count, and then how it is.
        if (name === 'm2' && ++asked === 3) fake.node('m2').zookeeper = 'closed'
        return real.connect(...how)
      },
    }
  }

  const plan = await planBackupByMethod(
    { ...ctx, hosts: { host, close: ctx.close } },
    { store: '/backups', encryption: 'none' },
    {},
    'ana',
  )

  expect(noteTexts(plan).join('\n')).toContain('m2 is not used as a source: ZooKeeper is not running on m2')
  expect(asked).toBe(4)
})

test('servers that can not be asked are not taken for a lost quorum: the backup is refused, with what helps', async () => {
  const fake = fakeContext({ file })
  for (const name of fake.masters) fake.node(name).zookeeper = 'refuses-word'

  const refusal = await planned(fake).catch(error => error)

  expect(refusal).toMatchObject({
    code: 'REFUSED',
    message: expect.stringContaining("can't find out whether ZooKeeper has a quorum: ZooKeeper on m1"),
    next: fake.masters.map(name => expect.stringMatching(`4lw.commands.whitelist.*${name}`)),
  })
})

test('a Marathon that wants a login may well have a leader: the rest is backed up, and the plan says why its apps are not', async () => {
  const fake = fakeContext({ file })
  for (const name of fake.masters) fake.node(name).faults.marathon = '401'

  const { objects, absent } = await planned(fake)

  expect(objects).toContain('zookeeper/files.tar')
  expect(absent).toContain('Marathon groups and info: the service requires a login')
})

test("a bootstrap host that can't be reached costs only genconf", async () => {
  const fake = fakeContext({ file: { ...file, bootstrap: { host: 'boot', genconf: '/genconf' } } })
  const { hosts } = fake.ctx
  const host = (name: string) =>
    name === 'bootstrap' ? Promise.reject(new SshConnectionLostError(name, { what: 'it is off' })) : hosts.host(name)

  const { objects, absent } = await planned({ ...fake, ctx: { ...fake.ctx, hosts: { ...hosts, host } } })

  expect(objects).toContain('marathon/groups.json')
  expect(absent).toContainEqual(expect.stringMatching(/^bootstrap genconf: .*it is off/))
})

test('the plan of a backup through the API does not say that ZooKeeper is copied as files', async () => {
  const notes = noteTexts(await planBackupByMethod(fakeContext().ctx, options, { way: 'api' }, 'ana'))

  expect(notes[0]).toBe('Nothing is stopped: ZooKeeper is read through its API.')
  expect(notes.join('\n')).not.toContain('files are copied')
})
