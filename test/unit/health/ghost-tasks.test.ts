// What `check` and `status` say when Marathon counts tasks that Mesos does not have.
import { expect, test, vi } from 'vitest'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { formatAppsSummary } from '../../../src/health/status/format-status.ts'
import { type FakeContext, type FakeTask, fakeContext } from '../../utils/fake-world.ts'

const clock = vi.hoisted(() => ({ onSecondLook: (): void => {} }))
vi.mock('node:timers/promises', async original => {
  const timers = await original<typeof import('node:timers/promises')>()
  const setTimeout: typeof timers.setTimeout = (ms, ...rest) => {
    if (ms === 2000) clock.onSecondLook()
    return timers.setTimeout(ms === 2000 ? 0 : ms, ...rest)
  }
  return { ...timers, setTimeout }
})

function toTask(app: string, instance: number, state: string, ageSeconds: number, container = '_app'): FakeTask {
  const id = `${app}.instance-0000000${instance}-0000-1000-8000-000000000000.${container}.1`
  return { id, slave_id: 'S0', state, statuses: [{ state, timestamp: Date.now() / 1000 - ageSeconds }] }
}

/** Marathon counts two instances each of /web and /pay. Mesos has those of /web, and `tasks`. */
function clusterWith(...tasks: readonly FakeTask[]): FakeContext {
  const fake = fakeContext({ agents: 1, file: { zookeeper: { sessionTimeout: '0.2s' } } })
  const all = [toTask('web', 1, 'TASK_RUNNING', 900), toTask('web', 2, 'TASK_RUNNING', 900), ...tasks]
  fake.marathon.apps = ['/web', '/pay'].map(id => ({ id, instances: 2, tasksRunning: 2, tasksUnhealthy: 0 }))
  fake.marathon.inMesos = { TASK_RUNNING: all.filter(({ state }) => state === 'TASK_RUNNING').length }
  fake.frameworks.push({ id: '68f22737-0001', name: 'marathon', roles: [], connected: true, tasks: all })
  clock.onSecondLook = () => {}
  return fake
}

const check = async ({ ctx }: FakeContext) =>
  (await runHealthChecks(ctx, selectHealthChecks('marathon-connected', false)))[0]

const finding = 'Marathon counts 2 running instances that Mesos does not have, and so starts no replacement for /pay'

test('`check` fails, and names the app', async () => {
  const result = await check(clusterWith(toTask('pay', 1, 'TASK_KILLED', 600)))

  expect(result).toMatchObject({ healthy: false, severity: 'error', observed: finding })
  expect(result?.next).toEqual([expect.stringContaining('dcosctl node restart m1')])
})

test('`status` names the app as the cause, and among the unhealthy ones, also during a deployment', async () => {
  const fake = clusterWith()
  fake.marathon.deployments.push({ id: 'D', affectedApps: ['/web'] })

  const { causes, apps } = await getClusterStatus(fake.ctx)

  expect(causes).toContainEqual(expect.objectContaining({ id: 'tasks-missing', message: `${finding}.` }))
  expect('value' in apps && formatAppsSummary(apps.value)[0]).toContain('unhealthy: /pay')
})

test("the containers of a pod don't make up for the lost tasks of an app", async () => {
  const names = ['x', 'y', 'z']
  const fake = clusterWith(...names.map(name => toTask('pod', 1, 'TASK_RUNNING', 900, name)))
  const spec = { containers: names.map(name => ({ name })) }
  fake.marathon.pods = [{ id: '/pod', status: 'STABLE', spec, instances: [{ status: 'STABLE' }] }]

  expect(await check(fake)).toMatchObject({ healthy: false, observed: finding })
})

test('a task that has only just ended is no alarm, nor is one that Marathon sees running before Mesos lists that', async () => {
  const fake = clusterWith(toTask('pay', 1, 'TASK_FAILED', 10), toTask('pay', 2, 'TASK_STARTING', 60))

  expect(await check(fake)).toMatchObject({ healthy: true })
})

test('a count that Marathon corrects at once is no alarm', async () => {
  const fake = clusterWith()
  clock.onSecondLook = () => void fake.marathon.apps.pop()

  expect(await check(fake)).toMatchObject({ healthy: true })
})

test('a new Mesos leader that still waits for an agent is no alarm', async () => {
  const fake = clusterWith()
  fake.agent('a1').awaited = true

  expect(await check(fake)).toMatchObject({ healthy: true })
})
