// Whose health results a task has, and when Marathon knows whether it is ready.
import { beforeEach, describe, expect, test } from 'vitest'
import {
  AppUnderTest,
  type AppView,
  getOnly,
  instanceIdOf,
  listRunning,
  openCluster,
  serveAfter,
  type Task,
  withVolume,
} from './app-under-test.ts'
import type { Cluster } from './cluster.ts'

let cluster: Cluster
beforeEach(async () => {
  cluster = await openCluster()
})

const isCheckedSinceItsStart = ({ healthCheckResults: [result] = [], startedAt = '' }: Task): boolean =>
  Date.parse(result?.lastSuccess ?? '') > Date.parse(startedAt)

const hasOwnResult = (app: AppView): boolean => listRunning(app).some(isCheckedSinceItsStart)

const byPort = { portIndex: 0, intervalSeconds: 20, timeoutSeconds: 10 }

describe.each([
  { protocol: 'HTTP', ...byPort },
  { protocol: 'TCP', ...byPort },
  { protocol: 'MESOS_HTTP', ...byPort, delaySeconds: 15 },
  { protocol: 'MESOS_TCP', ...byPort, delaySeconds: 15 },
  { protocol: 'COMMAND', command: { value: 'true' }, delaySeconds: 15 },
])('a check by $protocol', check => {
  test('has no result at first, and a replacement inherits the last one until it is checked itself', async () => {
    const app = await AppUnderTest.create(cluster, { cmd: serveAfter(10), healthChecks: [check] })
    const unchecked = await app.until(({ tasksRunning }) => tasksRunning === 1)
    expect(unchecked).toMatchObject({ tasksHealthy: 0, tasksUnhealthy: 0, deployments: [{}] })
    expect(getOnly(unchecked.tasks).healthCheckResults ?? []).toEqual([])
    await app.untilDeployed()
    const first = getOnly((await app.until(hasOwnResult)).tasks)

    await app.kill(first)
    const { app: after, replacement } = await app.untilReplaced(first)

    expect(after.tasksHealthy).toBe(1)
    expect(replacement.healthCheckResults).toMatchObject([
      { alive: true, instanceId: `instance [${instanceIdOf(first.id)}]` },
    ])
    expect(isCheckedSinceItsStart(replacement)).toBe(false)
    const checked = getOnly((await app.until(hasOwnResult)).tasks)
    expect(checked.healthCheckResults).toMatchObject([{ alive: true }])
  })
})

test("Marathon's own check gives a replacement no grace period", async () => {
  const check = { protocol: 'HTTP', portIndex: 0, intervalSeconds: 15, timeoutSeconds: 10, maxConsecutiveFailures: 0 }
  const app = await AppUnderTest.create(cluster, { cmd: serveAfter(25), healthChecks: [check] })
  const first = getOnly(await app.untilDeployed())

  await app.kill(first)
  await app.untilReplaced(first)

  expect(await app.until(({ tasksHealthy }) => tasksHealthy === 0)).toMatchObject({
    tasksUnhealthy: 1,
    tasks: [{ healthCheckResults: [{ alive: false, consecutiveFailures: 1 }] }],
  })
  expect(await app.until(hasOwnResult)).toMatchObject({ tasksHealthy: 1, tasksUnhealthy: 0 })
})

test("Marathon's own check kills a replacement that starts more slowly than it may fail", async () => {
  const check = { protocol: 'HTTP', portIndex: 0, intervalSeconds: 10, timeoutSeconds: 5, maxConsecutiveFailures: 1 }
  const app = await AppUnderTest.create(cluster, { cmd: serveAfter(35), healthChecks: [check] })
  const first = getOnly(await app.untilDeployed())

  await app.kill(first)
  const { replacement: second } = await app.untilReplaced(first)

  expect((await app.untilReplaced(second)).replacement.id).toMatch(/\.3$/)
})

test('an instance with a volume keeps the result of its earlier version beside that of the new one', async () => {
  const healthChecks = [{ protocol: 'COMMAND', command: { value: 'true' }, delaySeconds: 1 }]
  const app = await AppUnderTest.create(cluster, { ...withVolume, healthChecks })
  const first = getOnly(await app.untilDeployed())

  await app.put({ env: { RELEASE: '2' } })
  await app.untilReplaced(first)
  const { healthCheckResults = [], startedAt = '' } = getOnly(await app.untilDeployed())

  const areNewer = healthCheckResults.map(({ lastSuccess = '' }) => Date.parse(lastSuccess) > Date.parse(startedAt))
  expect(areNewer.toSorted()).toEqual([false, true])
})

describe('a readiness check', () => {
  const definition = {
    cmd: serveAfter(15),
    portDefinitions: [
      { port: 0, name: 'api' },
      { port: 0, name: 'admin' },
    ],
    readinessChecks: [{ portName: 'api', path: '/ready', intervalSeconds: 3, timeoutSeconds: 2 }],
  }

  test('holds up a deployment, which lists its results', async () => {
    const app = await AppUnderTest.create(cluster, definition)

    const starting = await app.until(({ readinessCheckResults }) => readinessCheckResults.length > 0)

    const task = getOnly(starting.tasks)
    expect(starting).toMatchObject({ deployments: [{}], readinessCheckResults: [{ taskId: task.id, ready: false }] })
    expect(cluster.agents.map(({ host }) => host)).toContain(task.host)
    expect(new Set(task.ports).size).toBe(2)
    await app.untilDeployed()
    expect((await app.read()).readinessCheckResults).toEqual([])
  })

  test('is not asked of a replacement', async () => {
    const app = await AppUnderTest.create(cluster, definition)
    const first = getOnly(await app.untilDeployed())

    await app.kill(first)
    await app.untilReplaced(first)
    await cluster.pass(5_000)

    expect(await app.read()).toMatchObject({ tasksRunning: 1, deployments: [], readinessCheckResults: [] })
  })
})
