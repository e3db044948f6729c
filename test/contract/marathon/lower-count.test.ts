// Which instances Marathon ends when an app's count is lowered.
import { beforeEach, describe, expect, test } from 'vitest'
import {
  AppUnderTest,
  type AppView,
  getOnly,
  listOrdinaryAgents,
  listRunning,
  onlyOn,
  openCluster,
  type Task,
  withVolume,
} from './app-under-test.ts'
import type { Cluster } from './cluster.ts'

let cluster: Cluster
beforeEach(async () => {
  cluster = await openCluster()
})

const idsOf = (tasks: readonly Task[]) => tasks.map(({ id }) => id).toSorted()
const hasSettledAt = (count: number) => (app: AppView) =>
  app.deployments.length === 0 && app.tasks.length === count && app.tasksRunning === count

test.each([
  { killSelection: 'YOUNGEST_FIRST', keepsFirst: true },
  { killSelection: 'OLDEST_FIRST', keepsFirst: false },
])('where all instances run, $killSelection decides', async ({ killSelection, keepsFirst }) => {
  const app = await AppUnderTest.create(cluster, { killSelection })
  const first = getOnly(await app.untilDeployed())
  await app.put({ instances: 2 })
  await app.untilDeployed()

  await app.put({ instances: 1 })

  expect(getOnly(await app.untilDeployed()).id === first.id).toBe(keepsFirst)
})

test('an app with volumes also loses the instance that runs, and keeps the one that waits', async () => {
  const constraints = [onlyOn(...listOrdinaryAgents(cluster).slice(0, 1)), ['hostname', 'UNIQUE']]
  const app = await AppUnderTest.create(cluster, { ...withVolume, constraints })
  const first = getOnly(await app.untilDeployed())
  await app.put({ instances: 2 })
  await app.untilStuck()

  await app.put({ instances: 1 }, '?force=true')

  expect(idsOf(await app.untilDeployed())).not.toContain(first.id)
})

describe('where two instances run and two find no place', () => {
  async function scaleBeyondRoom() {
    const constraints = [onlyOn(...listOrdinaryAgents(cluster).slice(0, 1)), ['hostname', 'MAX_PER', '2']]
    const app = await AppUnderTest.create(cluster, { instances: 2, constraints })
    const before = idsOf(await app.untilDeployed())
    const deploymentId = await app.put({ instances: 4 })
    expect(await app.untilStuck()).toMatchObject({ waiting: 2 })
    return { app, before, deploymentId }
  }

  const countSurvivors = (app: AppView, before: readonly string[]) =>
    idsOf(listRunning(app)).filter(id => before.includes(id)).length

  test('a forced PUT of the old count ends both that run', async () => {
    const { app, before } = await scaleBeyondRoom()

    await app.put({ instances: 2 }, '?force=true')

    expect(countSurvivors(await app.until(hasSettledAt(2)), before)).toBe(0)
  })

  test('cancelling the deployment ends both that run', async () => {
    const { app, before, deploymentId } = await scaleBeyondRoom()

    expect((await cluster.call('DELETE', `/v2/deployments/${deploymentId}`)).status).toBe(200)

    expect(countSurvivors(await app.until(hasSettledAt(2)), before)).toBe(0)
  })

  test('one less ends one that runs, and its deployment does not wait for those without a place', async () => {
    const { app, before } = await scaleBeyondRoom()

    await app.put({ instances: 3 }, '?force=true')

    expect(countSurvivors(await app.until(hasSettledAt(2)), before)).toBe(1)
    expect(await app.untilStuck()).toMatchObject({ waiting: 1 })
  })

  test('stopping the deployment by force ends none, and the others go on waiting', async () => {
    const { app, before, deploymentId } = await scaleBeyondRoom()

    expect((await cluster.call('DELETE', `/v2/deployments/${deploymentId}?force=true`)).status).toBe(202)

    expect(countSurvivors(await app.until(hasSettledAt(2)), before)).toBe(2)
    expect(await app.untilStuck()).toMatchObject({ waiting: 2 })
  })
})
