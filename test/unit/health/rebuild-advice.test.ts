// When `dcosctl check` suggests to rebuild ZooKeeper on one master.
import { expect, test } from 'vitest'
import { suggestZookeeperRebuild } from '../../../src/health/checklist/explain-failures.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'

const three = () => fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
const advice = async ({ ctx }: FakeContext) =>
  suggestZookeeperRebuild(ctx, await runHealthChecks(ctx, selectHealthChecks('zookeeper-quorum', false)))

test('where it is down on one master, the command names that one', async () => {
  const fake = three()
  fake.node('m2').zookeeper = 'closed'

  expect(await advice(fake)).toEqual([
    'if ZooKeeper on m2 reports damaged files, rebuild it:  dcosctl restore --only zookeeper --node m2',
  ])
})

test('not where all are healthy, two are down, or the whole master is', async () => {
  const [twoDown, masterDown] = [three(), three()]
  for (const name of ['m2', 'm3']) twoDown.node(name).zookeeper = 'closed'
  masterDown.node('m2').reachable = false

  for (const fake of [three(), twoDown, masterDown]) expect(await advice(fake)).toEqual([])
})

const remedyOf = async ({ ctx }: FakeContext) =>
  (await runHealthChecks(ctx, selectHealthChecks('zookeeper-quorum', false)))[0]?.next[0]

test.each([
  ['closed', 'full=/var/lib', 'free space on m2'],
  ['closed', 'clock=Time is not synchronized / marked as bad by the kernel.', 'synchronize the clock of m2'],
  ['not-serving', '', 'ports 2888 and 3888'],
] as const)('a server that is %s (%s) is neither restarted nor rebuilt', async (state, host, suggestion) => {
  const fake = three()
  fake.node('m2').zookeeper = state
  fake.node('m2').hostSays = [host]

  expect(await remedyOf(fake)).toContain(suggestion)
  expect(await advice(fake)).toEqual([])
})

test('the last server that runs is not the one to restart', async () => {
  const fake = three()
  fake.node('m1').zookeeper = 'not-serving'
  for (const name of ['m2', 'm3']) fake.node(name).zookeeper = 'closed'

  expect(await remedyOf(fake)).toMatch(/^see why dcos-exhibitor is down on m2/)
})
