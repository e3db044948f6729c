// A member that has lost its server lines serves a tree of its own. It is named, and nothing is taken from it.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { expect, test } from 'vitest'
import { findChangedSettings } from '../../../../src/cluster/discovery/zookeeper/changed-settings.ts'
import { discoverEnsembleFacts } from '../../../../src/cluster/discovery/zookeeper/ensemble.ts'
import { lacksFollowersScript } from '../../../../src/cluster/discovery/zookeeper/lone-leader.ts'
import { readMemberZxidsFromDisk } from '../../../../src/cluster/discovery/zookeeper/zookeeper-on-disk.ts'
import { fetchZookeeperState } from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { buildZookeeperConnectionOptions } from '../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts'
import { getEnsembleStatus } from '../../../../src/health/status/ensemble-status.ts'
import { refuseIfPeerIsApart } from '../../../../src/operations/init/ensemble.ts'
import { describeFormerMembership } from '../../../../src/operations/init/known-ensembles.ts'
import { serverCanStopCheck } from '../../../../src/operations/members/membership/gates.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { fakeEnsemble } from './fake-ensemble.ts'

const noLines = 'dataDir=/data\nclientPort=2181'
const withLines = `${noLines}\ntickTime=1\n${[1, 2, 3].map(id => `server.${id}=zk${id}:2888:3888`).join('\n')}`
const alone = { exit: 0, stdout: 'alone\n', stderr: '' }

/** zk2 is the stray one, and zk1 leads. */
async function withStray(config: string, mode = 'standalone') {
  const ensemble = fakeEnsemble()
  Object.assign(ensemble.member(2), { mode, zxid: '0x100000099' })
  ensemble.member(2).answer = script => (script === lacksFollowersScript ? alone : undefined)
  ensemble.member(2).files['/etc/zoo.cfg'] = config
  await ensemble.logIn()
  return ensemble
}

const strays = [
  ['has no server lines', noLines, 'standalone'],
  ['lists only itself', `${noLines}\nstandaloneEnabled=false\nserver.2=zk2:2888:3888`, 'leader'],
  ['has got its lines back, and still runs', withLines, 'standalone'],
  ['has got its lines back, and still leads itself', withLines, 'leader'],
] as const

test.each(strays)('one that %s is the cause, and is rebuilt', async (_, config, mode) => {
  const { causes, next } = await getEnsembleStatus((await withStray(config, mode)).ctx)

  expect(causes).toMatchObject([{ id: 'zookeeper-standalone', message: expect.stringContaining('write to two trees') }])
  expect(next.join()).toContain('restore --only zookeeper --node zk2')
  expect(next.join().includes('put the server lines back')).toBe(config !== withLines)
})

test.each(strays)('one that %s gives no backup and no session, also if it alone serves', async (_, config, mode) => {
  const { ctx, member } = await withStray(config, mode)
  expect(await discoverEnsembleFacts(ctx, 'files')).toMatchObject({ from: 'zk3', orElse: ['zk1'] })
  for (const id of [1, 3]) member(id).mode = 'looking'

  await expect(discoverEnsembleFacts(ctx, 'files')).rejects.toThrow('No member serves')
  expect(await readMemberZxidsFromDisk(ctx)).toContainEqual({ name: 'zk2', why: expect.stringContaining('of its own') })
  const { endpoints } = await buildZookeeperConnectionOptions(ctx, ['zk2'])
  await expect(endpoints[0]?.connect(1000)).rejects.toThrow('runs standalone')
})

test.each(strays)('one that %s is not restarted into the ensemble', async (_, config, mode) => {
  const { ctx } = await withStray(config, mode)

  await expect(planMemberRestart(ctx, ['zk2'], { reason: 'test' })).rejects.toThrow('a tree of its own')
})

test('a single server that is getting a second one is no stray', async () => {
  const { ctx, member, logIn } = fakeEnsemble(2)
  Object.assign(member(1), { mode: 'standalone', files: { '/etc/zoo.cfg': noLines } })
  member(2).mode = 'looking'
  await logIn()
  const growing = { ...ctx, changingMembers: new Map(ctx.file.members?.slice(1).map(added => [added.name, added])) }
  const check = {
    type: 'server-can-stop',
    node: 'zk1',
    nodes: ['zk1', 'zk2'],
    lists: [],
    isOutageAccepted: true,
  } as const

  expect(await serverCanStopCheck(check, growing, gateContextOf())).toMatchObject({ passed: true })
})

test('a leader that has just lost its followers only lacks a quorum', async () => {
  const { ctx, member } = await withStray(withLines, 'leader')
  member(2).answer = () => {
    member(2).mode = 'looking'
    return alone
  }

  await expect(fetchZookeeperState(ctx, 'zk2')).rejects.toThrow('has no quorum')
})

test('a leader whose weight is a quorum needs no follower', async () => {
  const { ctx, member, logIn } = await withStray(withLines, 'leader')
  for (const id of [1, 2, 3]) member(id).files['/etc/zoo.cfg'] = `${withLines}\ngroup.1=1:2:3\nweight.2=5`
  await logIn()

  expect(await fetchZookeeperState(ctx, 'zk2')).toMatchObject({ mode: 'leader' })
})

test(
  'the script says `alone` only of a port that listens, and has no connection',
  unless(notInstalled(['/proc/net/tcp'])),
  async () => {
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const look = () => execFileSync('sh', ['-c', `port=${port}\n${lacksFollowersScript}`], { encoding: 'utf8' })
    expect(look()).toBe('alone\n')

    const follower = connect(port, '127.0.0.1')
    await once(server, 'connection')
    expect(look()).toBe('')

    follower.destroy()
    await once(server.close(), 'close')
    expect(look()).toBe('')
  },
)

test.each([
  [[1], '192.0.2.2'],
  [[2, 3], '192.0.2.2'],
  [[1, 2], '192.0.2.1'],
])('with another list on %j, the members are taken from %s', async (edited, address) => {
  const { ctx, member, logIn } = fakeEnsemble()
  for (const id of edited) member(id).files['/etc/zoo.cfg'] += '\nserver.4=zk4:2888:3888'
  await logIn()

  expect(findChangedSettings(ctx)?.suggestions.join()).toContain(`init --zookeeper ${address} `)
})

test('init names a peer that runs standalone', async () => {
  const { ctx } = await withStray(noLines)
  const [first, stray, third] = [...(ctx.setupAtLogin?.values() ?? [])]
  const [, second, thirdLine] = first?.servers ?? []
  if (!stray || !third || !second || !thirdLine) throw new Error('the fake has three members')

  expect(() => refuseIfPeerIsApart('zk1', 'zk2', second, [stray], 2181)).toThrow('runs standalone')
  expect(() => refuseIfPeerIsApart('zk1', 'zk2', second, [third], 2181)).toThrow('has the myid 3')
  expect(() => refuseIfPeerIsApart('zk1', 'zk3', thirdLine, [stray, third], 2181)).not.toThrow()
})

test.each([
  ['2\n', true],
  ['', false],
])('init warns of a standalone server whose data has the myid %j: %s', async (stdout, warns) => {
  const { ctx, member } = fakeEnsemble(1)
  member(1).answer = () => ({ exit: stdout ? 0 : 1, stdout, stderr: '' })
  const [only] = ctx.file.members ?? []

  const warning =
    only && (await describeFormerMembership(await ctx.hosts.host('zk1'), 'root', { ...only, id: undefined }))

  expect(warning?.includes('member 2 of an ensemble') ?? false).toBe(warns)
})

test.each([
  [1, false],
  [3, true],
])('init warns of a server that lists only itself, with the id %i: %s', async (id, warns) => {
  const { ctx } = fakeEnsemble(1)
  const [only] = ctx.file.members ?? []

  const warning = only && (await describeFormerMembership(await ctx.hosts.host('zk1'), 'root', { ...only, id }))

  expect(warning?.includes('clients may write to two trees') ?? false).toBe(warns)
})
