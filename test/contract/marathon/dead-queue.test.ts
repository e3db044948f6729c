// GROUP_BY without a number divides by zero since Marathon 1.10.34. No app of the cluster gets a task during this test.
import { expect, test } from 'vitest'
import { AppUnderTest, isSimulated, listRunning, openCluster } from './app-under-test.ts'
import type { Cluster } from './cluster.ts'

const mayBreakMarathon = isSimulated || process.env.MARATHON_MAY_BREAK === '1'
/** Marathon asks for offers every 5 s at most. */
const longEnoughToStartMs = 20_000

async function failOver(cluster: Cluster): Promise<void> {
  const answers = () =>
    cluster.call('GET', '/v2/queue').then(
      ({ status }) => status === 200,
      () => false,
    )
  await cluster.call('DELETE', '/v2/leader')
  await cluster.pass(10_000)
  while (!(await answers())) await cluster.pass(1_000)
}

test('GROUP_BY without a number stops all launches, until the app is gone and another Marathon leads', async context => {
  context.skip(!mayBreakMarathon, 'it stops all launches, so it needs MARATHON_MAY_BREAK=1')
  const cluster = await openCluster()
  const culprit = await AppUnderTest.create(cluster, { constraints: [['hostname', 'GROUP_BY']] })
  await cluster.pass(longEnoughToStartMs)

  const bystander = await AppUnderTest.create(cluster, {})
  await cluster.pass(longEnoughToStartMs)
  const whileDeployed = [await culprit.read(), await bystander.read()]
  const inQueue = [await culprit.readQueue(), await bystander.readQueue()]
  await culprit.remove()
  await cluster.pass(longEnoughToStartMs)
  const afterRemoval = await bystander.read()
  await failOver(cluster)

  expect([...whileDeployed, afterRemoval].flatMap(listRunning)).toEqual([])
  expect(inQueue).toMatchObject([{ count: 1, delay: { overdue: true } }, undefined])
  expect(await bystander.untilDeployed()).toHaveLength(1)
})
