// The right machine has the myid, the members and the folders of the cluster file.

import { describe, expect, test } from 'vitest'
import type { DcosctlError } from '../../../../src/base/errors.ts'
import { getEnsembleMember } from '../../../../src/cluster/context/ensemble-kind.ts'
import { refuseIfSettingsChanged } from '../../../../src/cluster/discovery/zookeeper/changed-settings.ts'
import { verifyMemberIdentity } from '../../../../src/cluster/ensemble/identity.ts'
import { runsAsBeforeScript } from '../../../../src/cluster/ensemble/running-server.ts'
import { inspectMember } from '../../../../src/cluster/ensemble/server.ts'
import { parseZooCfg, parseZooCfgServers } from '../../../../src/formats/zookeeper/zoo-cfg.ts'
import { matchesZooCfgServerLine } from '../../../../src/operations/init/ensemble.ts'
import { membersReadyCheck } from '../../../../src/operations/restore/zookeeper/members-ready-gate.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { type FakeMember, fakeEnsemble, usualProcess } from './fake-ensemble.ts'

type Change = (zk2: FakeMember) => unknown

async function logInAfter(changes: readonly Change[]) {
  const { ctx, member } = fakeEnsemble()
  for (const change of changes) change(member(2))
  const host = await ctx.hosts.host('zk2')
  const setup = await verifyMemberIdentity(host, getEnsembleMember(ctx, 'zk2'), ctx.file.members ?? [], 'root')
  return { ctx: { ...ctx, setupAtLogin: new Map([['zk2', setup]]) }, setup }
}

/** Logs in as a command that changes the cluster does. */
const logIn = async (...changes: readonly Change[]): Promise<void> =>
  refuseIfSettingsChanged((await logInAfter(changes)).ctx)

async function expectOnlyReadable(words: string, ...changes: readonly Change[]): Promise<void> {
  const { ctx, setup } = await logInAfter(changes)
  const ready = { type: 'members-ready', members: ['zk2'], room: 0 } as const

  expect(setup).toMatchObject({ myid: 2, dataDir: '/data', dataLogDir: '/data' })
  await expect(refuseIfSettingsChanged(ctx)).rejects.toThrow(words)
  expect(await membersReadyCheck(ready, ctx, gateContextOf())).toMatchObject({
    passed: false,
    observed: expect.stringContaining(words),
  })
}

const setting =
  (line: string) =>
  ({ files }: FakeMember) => {
    files['/etc/zoo.cfg'] += `\n${line}`
  }
const file =
  (path: string, text: string | undefined) =>
  ({ files }: FakeMember) =>
    Object.assign(files, { [path]: text })
const having = (facts: Partial<FakeMember>) => (member: FakeMember) => Object.assign(member, facts)

describe.each([
  ['runs', usualProcess],
  ['is stopped', undefined],
])('while its server %s', (_, process) => {
  test.each([
    ['itself as 0.0.0.0', setting('server.2=0.0.0.0:2888:3888')],
    ['another member by its address', setting('server.1=192.0.2.1:2888:3888')],
    ['its folder with a slash at the end', setting('dataDir=/data/')],
  ])('a member may write %s', async (_, change) => {
    await expect(logIn(having({ process }), change)).resolves.toBeUndefined()
  })

  const noLines = file('/etc/zoo.cfg', 'dataDir=/data\nclientPort=2181')
  const otherLines = setting('server.1=test1:2888:3888\nserver.3=test3:2888:3888')
  const faults = [
    ['its myid is 3, not 2', file('/data/myid', '3')],
    ["/data/myid can't be read (No such file)", file('/data/myid', undefined)],
    ['/data/myid holds no number', file('/data/myid', '')],
    ['/etc/zoo.cfg has no server lines', noLines],
    ['/etc/zoo.cfg has no server lines', file('/etc/zoo.cfg', 'dataDir=/data')],
    ['no server lines', file('/etc/zoo.cfg', 'dataDir=/data\nstandaloneEnabled=false\nserver.2=zk2:1:2;2181')],
  ] as const

  test.each(faults)('a known machine may be read, and a change is refused with "%s"', async (words, change) => {
    const { ctx } = await logInAfter([having({ process }), change])

    const refusal = await refuseIfSettingsChanged(ctx).catch((error: DcosctlError) => error)

    expect(refusal?.message).toContain(words)
    expect(refusal?.next.join()).not.toContain('init')
  })

  test.each(faults)('with "%s", a machine is another one if it has another address', async (_, change) => {
    await expect(logInAfter([having({ process, address: '192.0.2.99' }), change])).rejects.toThrow('its address is')
  })

  test.each([
    ['3', noLines],
    [undefined, noLines],
    ['3', otherLines],
    [undefined, otherLines],
  ])(
    'a machine with the myid %s and without our members is another one, and is not asked for them',
    async (id, lines) => {
      await expect(logInAfter([having({ process }), file('/data/myid', id), lines])).rejects.toMatchObject({
        message: expect.stringContaining('is not the one in the cluster file'),
        next: [expect.stringContaining('init --zookeeper 192.0.2.1 ')],
      })
    },
  )

  test('a myid that the login user may not read identifies nothing', async () => {
    const { ctx } = fakeEnsemble()
    const host = await ctx.hosts.host('zk2')
    const denied = { exit: 2, stdout: '', stderr: 'sh: 1: cannot open /data/myid: Permission denied\n' }
    const run: typeof host.run = async (script, options) =>
      options.args?.[0] === '/data/myid' ? denied : host.run(script, options)

    await expect(
      verifyMemberIdentity({ ...host, run }, getEnsembleMember(ctx, 'zk2'), ctx.file.members ?? [], 'login'),
    ).rejects.toThrow("can't be identified")
  })

  test.each([
    [
      'its members are 1=test1 2=zk2 3=test3, not 1=zk1 2=zk2 3=zk3',
      setting('server.1=test1:2888:3888\nserver.3=test3:2888:3888'),
    ],
    ['its dataLogDir is /logs, not /data', setting('dataLogDir=/logs')],
    ['its clientPort is 2182, not 2181', setting('clientPort=2182')],
    ['its address is 192.0.2.99', having({ address: '192.0.2.99' })],
  ])('a machine is refused with "%s"', async (words, change) => {
    await expect(logInAfter([having({ process }), change])).rejects.toThrow(words)
  })

  test.each([
    ['its members are 1=test1 2=zk2 3=zk3, not 1=zk1 2=zk2 3=zk3', setting('server.1=test1:2888:3888')],
    ['4=zk4, not', setting('server.4=zk4:2888:3888')],
  ])('with one other member it may be read, and a change is refused with "%s"', async (words, change) => {
    await expectOnlyReadable(words, having({ process }), change)
  })

  test('the members of the dynamic file count', async () => {
    const dynamic = [
      setting('dynamicConfigFile=/etc/d'),
      file('/etc/d', 'server.2=zk2:1:2;2181\nserver.5=zk5:1:2;2181'),
    ]

    await expect(logInAfter([having({ process }), ...dynamic])).rejects.toThrow('its members are 2=zk2 5=zk5')
  })
})

describe('a server that is proven to run as before an edit', () => {
  const proven = having({
    answer: script => (script === runsAsBeforeScript ? { exit: 0, stdout: 'yes\n', stderr: '' } : undefined),
  })

  test.each([
    ['its dataLogDir is /logs, not /data', setting('dataLogDir=/logs')],
    ["/new/myid can't be read", setting('dataDir=/new')],
    ['its clientPort is 2182, not 2181', setting('clientPort=2182')],
    ["/etc/zoo.cfg can't be read", file('/etc/zoo.cfg', undefined)],
    ['/etc/zoo.cfg names no dataDir', file('/etc/zoo.cfg', '{{ broken }}')],
    ["/gone can't be read", setting('dynamicConfigFile=/gone')],
    ['its members are 1=a 2=b 3=c', setting('server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2')],
  ])('may be read, and a change is refused with "%s"', async (words, change) => {
    await expectOnlyReadable(words, proven, change)
  })

  test.each([
    ['its myid is 3, not 2', file('/data/myid', '3')],
    ['its myid is missing, not 2', file('/data/myid', undefined)],
    ['its address is 192.0.2.99', having({ address: '192.0.2.99' })],
  ])('is still refused with other members and "%s"', async (words, change) => {
    const edit = setting('clientPort=2182\nserver.1=a:1:2\nserver.3=c:1:2')

    await expect(logInAfter([proven, edit, change])).rejects.toThrow(words)
  })
})

test('the settings of the running server count, unless another user runs it', async () => {
  const other = file('/new.cfg', 'dataDir=/other\nclientPort=2181')
  const process = { ...usualProcess, words: ['java', '/new.cfg'] }

  await expect(logInAfter([other, having({ process })])).rejects.toThrow('its dataDir is /other')
  await expect(logIn(other, having({ process: { ...process, user: 'guest' } }))).resolves.toBeUndefined()
})

test('init takes no server of another ensemble on the same host for a member that is down', () => {
  const lines = (value: string) => parseZooCfgServers(parseZooCfg(`server.2=${value}`))
  const fits = (own: string) =>
    lines('zk2:2888:3888').some(line => matchesZooCfgServerLine(line, { myid: 2, servers: lines(own) }))

  expect(['0.0.0.0:2888:3888', '[::]:2888:3888', 'zk2:2889:3889'].map(fits)).toEqual([true, true, false])
})

test.each([
  ['true', undefined],
  ['false', 1],
  ['FALSE', 1],
])('with standaloneEnabled=%s, the only server of a list has the id %s', async (value, myid) => {
  const { ctx, member } = fakeEnsemble(1)
  member(1).files['/etc/zoo.cfg'] += `\nstandaloneEnabled=${value}`

  expect((await inspectMember(await ctx.hosts.host('zk1'), getEnsembleMember(ctx, 'zk1'))).myid).toBe(myid)
})
