// What `check` finds in an ensemble.
import { expect, test } from 'vitest'
import { describeKnownDataLossBug } from '../../../../src/cluster/ensemble/releases.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/check.ts'
import { type FakeEnsemble, type FakeMember, fakeEnsemble, usualProcess } from './fake-ensemble.ts'

async function findings({ ctx }: FakeEnsemble): Promise<readonly string[]> {
  const results = await runHealthChecks(ctx, selectHealthChecks(undefined, false, false, 'zookeeper'))
  return results.filter(({ healthy }) => !healthy).map(({ id, severity, saw }) => `${severity} ${id}: ${saw}`)
}

test('three voters and an observer are healthy, though they answer only srvr', async () => {
  expect(await findings(fakeEnsemble(4, 3))).toEqual([])
})

test('four voters are a warning', async () => {
  expect(await findings(fakeEnsemble(4))).toEqual(['warning number-of-voters: 4 voters, 1 may fail'])
})

const standalone = (lines: string) => ({ files: { '/etc/zoo.cfg': `clientPort=2181\n${lines}` } })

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
  ['warning zookeeper-purging: zk2', standalone('dataDir=/data')],
  ['warning data-not-in-tmp: zk2: /tmp/zookeeper', standalone('dataDir=/tmp/zookeeper\nautopurge.purgeInterval=1')],
])('one fault is one finding: %s', async (finding, fault) => {
  const ensemble = fakeEnsemble()
  Object.assign(ensemble.member(2), fault)

  expect(await findings(ensemble)).toEqual([expect.stringContaining(finding)])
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
  ['3.4.11', '3.4.14'],
  ['3.5.9', '3.5.10'],
  ['3.6.2', '3.6.4'],
  ['3.8.0', '3.8.6'],
  ['3.9.2', '3.9.5'],
])('%s is sent to %s, against which nothing is known', (bad, good) => {
  expect(describeKnownDataLossBug(bad)).toContain(`go to ${good}`)
  expect(describeKnownDataLossBug(good)).toBeUndefined()
})
