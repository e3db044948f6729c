// What Marathon does when it is asked to kill a task. test/README.md says how to run this against a real one.
import { beforeEach, expect, test } from 'vitest'
import { AppUnderTest, getOnly, instanceIdOf, openCluster } from './app-under-test.ts'
import type { Cluster } from './cluster.ts'

let cluster: Cluster
beforeEach(async () => {
  cluster = await openCluster()
})

const ignoresTerm = "trap '' TERM; sleep 100000"

test('the replacement is the next incarnation of the same instance, and needs no deployment', async () => {
  const app = await AppUnderTest.create(cluster, {})
  const first = getOnly(await app.untilDeployed())

  await app.kill(first)
  const { app: after, replacement } = await app.untilReplaced(first)

  expect([first.id, replacement.id]).toEqual([1, 2].map(count => `${instanceIdOf(first.id)}._app.${count}`))
  expect(Date.parse(replacement.startedAt ?? '')).toBeGreaterThan(Date.parse(first.startedAt ?? ''))
  expect(after).toMatchObject({ tasks: [replacement], deployments: [] })
})

test('the id of a task that has ended kills its successor', async () => {
  const app = await AppUnderTest.create(cluster, {})
  const first = getOnly(await app.untilDeployed())
  await app.kill(first)
  const { replacement: second } = await app.untilReplaced(first)

  await app.kill(first)

  expect((await app.untilReplaced(second)).replacement.id).toMatch(/\.3$/)
})

test('a replacement keeps the version of its instance, although the app was scaled since', async () => {
  const app = await AppUnderTest.create(cluster, {})
  const first = getOnly(await app.untilDeployed())
  await app.put({ instances: 2 })
  await app.untilDeployed()

  await app.kill(first)
  const { app: after, replacement } = await app.untilReplaced(first)

  expect(replacement.version).toBe(first.version)
  expect(replacement.version).not.toBe(after.version)
})

test('a task that ignores TERM is TASK_KILLING for its grace period, and nothing is scheduled meanwhile', async () => {
  const app = await AppUnderTest.create(cluster, { cmd: ignoresTerm, taskKillGracePeriodSeconds: 20 })
  const first = getOnly(await app.untilDeployed())
  const killedAtMs = Date.now()

  await app.kill(first)
  const ending = await app.until(({ tasks }) => tasks[0]?.state !== 'TASK_RUNNING')

  expect(ending).toMatchObject({
    tasksRunning: 0,
    tasksStaged: 0,
    tasks: [{ id: first.id, state: 'TASK_KILLING', startedAt: first.startedAt, ports: first.ports }],
  })
  await cluster.pass(2_000)
  expect(await app.readQueue()).toBeUndefined()
  expect((await app.read()).tasks).toMatchObject([{ id: first.id, state: 'TASK_KILLING' }])
  await app.untilReplaced(first)
  expect(Date.now() - killedAtMs).toBeGreaterThanOrEqual(20_000)
})

test('a task that obeys TERM does not use up its grace period', async () => {
  const app = await AppUnderTest.create(cluster, { taskKillGracePeriodSeconds: 86_400 })
  const first = getOnly(await app.untilDeployed())

  await app.kill(first)

  expect((await app.untilReplaced(first)).app.tasksRunning).toBe(1)
})

test('a task that is ending still counts as healthy', async () => {
  const healthChecks = [{ protocol: 'COMMAND', command: { value: 'true' }, delaySeconds: 0 }]
  const app = await AppUnderTest.create(cluster, { cmd: ignoresTerm, taskKillGracePeriodSeconds: 20, healthChecks })
  const first = getOnly(await app.untilDeployed())

  await app.kill(first)

  expect(await app.until(({ tasks }) => tasks[0]?.state !== 'TASK_RUNNING')).toMatchObject({
    tasksRunning: 0,
    tasksHealthy: 1,
    tasks: [{ state: 'TASK_KILLING', healthCheckResults: [{ alive: true }] }],
  })
})

test('while an instance waits, the app lists its ended task, without times and ports', async () => {
  const app = await AppUnderTest.create(cluster, { cmd: 'sleep 2; exit 1', backoffSeconds: 300 })

  const failed = await app.untilDelayed()

  expect(failed).toMatchObject({ tasksRunning: 0, tasksStaged: 0, tasks: [{ ports: [] }] })
  expect(getOnly(failed.tasks)).not.toHaveProperty('startedAt')
})
