// What `check` finds in an ensemble.

import { expect, test } from 'vitest'
import { discoverEnsembleFacts } from '../../../../src/cluster/discovery/zookeeper/ensemble.ts'
import { listJarsScript } from '../../../../src/cluster/ensemble/class-path.ts'
import { othersCanFillCheck } from '../../../../src/cluster/gates/other-masters-healthy.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { planZookeeperRebuild } from '../../../../src/operations/restore/zookeeper/plan-rebuild.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { scratch } from '../../../utils/scratch.ts'
import { runLocally, writeFiles } from '../../operations/members/shell.ts'
import { type FakeEnsemble, type FakeMember, fakeEnsemble, usualProcess } from './fake-ensemble.ts'

async function findings({ ctx }: FakeEnsemble): Promise<readonly string[]> {
  const results = await runHealthChecks(ctx, selectHealthChecks(undefined, false, false, 'zookeeper'))
  return results.filter(({ healthy }) => !healthy).map(({ id, severity, observed }) => `${severity} ${id}: ${observed}`)
}

test('three voters and an observer are healthy, though they answer only srvr', async () => {
  expect(await findings(fakeEnsemble(4, 3))).toEqual([])
})

test('four voters are a warning', async () => {
  expect(await findings(fakeEnsemble(4))).toEqual(['warning number-of-voters: 4 voters, 1 may fail'])
})

async function withSettings(lines: string, changes: Record<number, Partial<FakeMember>> = {}, size = 3) {
  const ensemble = fakeEnsemble(size)
  for (let id = 1; id <= size; id++) {
    Object.assign(ensemble.member(id), changes[id])
    ensemble.member(id).files['/etc/zoo.cfg'] += `\n${lines}`
  }
  await ensemble.logIn()
  return ensemble
}

test('an added member that leads is a warning, and no outage', async () => {
  const ensemble = await withSettings('server.4=zk4:2888:3888', { 1: { mode: 'follower' } })

  expect(await findings(ensemble)).toEqual([
    expect.stringMatching(/^warning settings-as-in-file: zk1, zk2 and zk3: its members are .* 4=zk4, not/),
    "note zookeeper-in-sync: can't tell without the leader",
  ])
})

test('a member that outweighs the others may not fail', async () => {
  expect(await findings(await withSettings('group.1=1:2:3\nweight.1=3'))).toEqual([
    'warning number-of-voters: 3 voters; by their groups and weights, zk1 may not fail',
  ])
})

test('a member without which the others have no quorum is not stopped for a rebuild', async () => {
  const { ctx } = await withSettings('group.1=1:2:3\nweight.2=3')
  const check = { type: 'others-can-fill', node: 'zk2', others: ['zk1', 'zk3'] } as const

  await expect(planZookeeperRebuild(ctx, 'zk2', [])).rejects.toThrow('without it, the others have no quorum')
  expect(await othersCanFillCheck(check, ctx, gateContextOf())).toMatchObject({
    passed: false,
    observed: 'without zk2, the others have no quorum',
  })
})

test.each([
  ['zoo.cfg', 'leaderServes=no', ''],
  ['a variable', '', 'JAVA_TOOL_OPTIONS=-Dzookeeper.leaderServes=no'],
])('a leader that takes no clients by %s is healthy, and is not copied', async (_, line, variables) => {
  const ensemble = await withSettings(line, { 1: { mode: 'hidden', process: { ...usualProcess, variables } } })

  expect(await findings(ensemble)).toEqual([])
  expect(await discoverEnsembleFacts(ensemble.ctx, 'files')).toMatchObject({
    from: 'zk2',
    orElse: ['zk3'],
    uncopyableMembers: ['zk1'],
  })
})

test.each([
  ['does not listen on the quorum port', { 1: { mode: 'hidden' }, 2: { mode: 'looking' } }, 'zk2 is not in the quorum'],
  ['has no follower', { 1: { mode: 'hidden' }, 2: { mode: 'looking' }, 3: { mode: 'looking' } }, 'zk1 is not in'],
])('with leaderServes=no, a server that %s does not lead', async (_, changes, problem) => {
  expect(await findings(await withSettings('leaderServes=no', changes))).toContainEqual(
    expect.stringContaining(problem),
  )
})

test('files behind private mounts are named, and are not copied', async () => {
  const hidden = { process: { ...usualProcess, traits: 'mounts' } }
  const [one, all] = [
    await withSettings('', { 2: hidden }),
    await withSettings('', { 1: hidden, 2: hidden, 3: hidden }),
  ]

  expect(await findings(one)).toEqual([
    expect.stringMatching(/^warning data-folders: zk2.*PrivateTmp.* its \/data /),
    'note members-can-lead: tried on 3 members; folders of ZooKeeper not checked on zk2',
  ])
  expect(await discoverEnsembleFacts(one.ctx, 'files')).toMatchObject({ from: 'zk3', orElse: ['zk1'] })
  await expect(discoverEnsembleFacts(all.ctx, 'files')).rejects.toThrow('private mounts')
  expect(await discoverEnsembleFacts(all.ctx, 'api')).toMatchObject({ from: 'zk2' })
})

const serverLines = [1, 2, 3].map(id => `server.${id}=zk${id}:2888:3888`).join('\n')
const settings = (lines: string) => ({
  files: { '/etc/zoo.cfg': `clientPort=2181\n${serverLines}\n${lines}`, '/data/myid': '2', '/tmp/zookeeper/myid': '2' },
})

test.each<[string, Partial<FakeMember>]>([
  ['error zookeeper-quorum: zk2 is not in the quorum', { process: undefined }],
  ['error hosts-answer: zk2: /etc/zoo.cfg', { files: {} }],
  ['error zookeeper-same-data: zk2 has 4 znodes fewer than zk1 and zk3', { znodes: 8 }],
  ['warning disk-space: zk2', { freeKib: 1_500_000 }],
  ['error disk-space: zk2', { freeKib: 500_000 }],
  ['warning clock-in-sync: zk2', { clockAhead: 60_000 }],
  ['warning zookeeper-release: zk2: 3.9.3 loses', { version: '3.9.3' }],
  ['warning zookeeper-unit: zk2: ZooKeeper runs in no unit', { process: { ...usualProcess, unit: '', shown: '' } }],
  ['warning zookeeper-unit: zk2: ZooKeeper runs as root', { process: { ...usualProcess, user: 'root' } }],
  ['warning zookeeper-purging: zk2', settings('dataDir=/data')],
  ['warning data-not-in-tmp: zk2: /tmp/zookeeper', settings('dataDir=/tmp/zookeeper\nautopurge.purgeInterval=1')],
])('one fault is one finding: %s', async (finding, fault) => {
  const ensemble = fakeEnsemble()
  Object.assign(ensemble.member(2), fault)

  expect(await findings(ensemble)).toEqual([expect.stringContaining(finding)])
})

test('without a quorum, the checks of what servers report want an answer, and no other value', async () => {
  const ensemble = fakeEnsemble()
  for (const id of [1, 2, 3]) ensemble.member(id).mode = 'looking'
  const checks = ['zookeeper-znodes', 'zookeeper-release'].flatMap(id =>
    selectHealthChecks(id, false, false, 'zookeeper'),
  )

  expect(await runHealthChecks(ensemble.ctx, checks)).toMatchObject([
    { healthy: false, expected: 'an answer' },
    { healthy: false, expected: 'an answer' },
  ])
})

test('your own limits count for sizes', async () => {
  const ensemble = fakeEnsemble()
  ensemble.ctx.file.checks.limits = { 'zookeeper-znodes': 11, 'zookeeper-size': 0 }

  expect(await findings(ensemble)).toEqual([
    expect.stringContaining('12 znodes'),
    expect.stringContaining('a snapshot of 4'),
  ])
})

test.each([
  ['30m', true],
  ['1S', true],
  ['500ms', true],
  ['24d', true],
  ['720', true],
  ['0', false],
  ['0m', false],
  // 3.10 multiplies it into a negative number.
  ['30d', false],
])('with autopurge.purgeInterval=%s, purging is on: %s', async (interval, isOn) => {
  const ensemble = await withSettings(`autopurge.purgeInterval=${interval}`)

  expect(await findings(ensemble)).toEqual(isOn ? [] : [expect.stringContaining('never purged')])
})

test.each([undefined, 'zookeeper.service'])(
  'a container that is gone is an error while its port serves; unit: %s',
  async unit => {
    const ensemble = fakeEnsemble(1)
    Object.assign(ensemble.ctx.file.members?.[0] ?? {}, { unit, container: { runtime: 'docker', name: 'app_zk_1' } })
    ensemble.member(1).answer = script =>
      script.includes('{{json .}}') ? { exit: 3, stdout: '', stderr: '' } : undefined

    expect(await findings(ensemble)).toEqual(
      expect.arrayContaining([
        'error hosts-answer: zk1: there is no container app_zk_1',
        expect.stringMatching(/data-on-volumes: zk1: can't tell/),
        expect.stringMatching(/zookeeper-purging: zk1: can't tell/),
      ]),
    )
  },
)

test.each([undefined, 'zookeeper.service'])(
  'a runtime that does not answer has lost no container; unit: %s',
  async unit => {
    const ensemble = fakeEnsemble(1)
    Object.assign(ensemble.ctx.file.members?.[0] ?? {}, { unit, container: { runtime: 'docker', name: 'app_zk_1' } })
    ensemble.member(1).answer = script =>
      script.includes('{{json .}}') ? { exit: 1, stdout: '', stderr: '' } : undefined

    expect((await findings(ensemble)).filter(line => line.includes('hosts-answer'))).toEqual([
      expect.stringMatching(/^(?!error).*zk1: can't tell how its container is: docker does not answer$/),
    ])
  },
)

test.each([
  ['lib/zookeeper-3.9.5.jar:lib/zookeeper-3.8.6.jar', ['zookeeper-3.9.5.jar', 'zookeeper-3.8.6.jar'], false],
  ['lib/*', ['netty-4.1.1.jar', 'zookeeper-3.8.6.jar', 'zookeeper-3.9.5.jar'], false],
  ['lib/*:lib/zookeeper-3.9.5.jar', ['zookeeper-exporter-1.0.0.jar', 'zookeeper-3.9.5.jar'], true],
  ['zookeeper-3.8.6.jar:lib/*', ['zookeeper-3.9.5.jar'], true],
])('the class path %s with the files %j has one release: %s', async (classPath, jars, healthy) => {
  const { ctx, member } = fakeEnsemble()
  const cwd = scratch()
  writeFiles(cwd, Object.fromEntries(jars.map(jar => [`lib/${jar}`, ''])))
  member(2).process = { ...usualProcess, cwd, words: ['java', '-cp', classPath, ...usualProcess.words.slice(1)] }
  member(2).answer = (script, options) => (script === listJarsScript ? runLocally(script, options) : undefined)

  expect(await runHealthChecks(ctx, selectHealthChecks('one-release', false, false, 'zookeeper'))).toMatchObject([
    {
      healthy,
      observed: expect.stringContaining(healthy ? 'every member' : 'zk2: its class path has zookeeper-3.8.6.jar'),
    },
  ])
})
