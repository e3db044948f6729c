// What the simulated Marathon does when tasks end or are slow to become healthy: in this process, with a clock that the test advances.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { nowhere, SimulatedMarathon } from '../unit/clients/marathon/in-process.ts'
import { listAt, objectAt, textAt } from './services/json.ts'
import { MarathonInstances } from './services/marathon-instances.ts'
import { hasEnded, type Task } from './services/mesos-model.ts'

const now = () => Date.now() / 1000

const cluster = {
  ...({ kind: 'cluster', frameworkId: 'marathon' } as const),
  ...{ agents: ['a1'], registered: ['a1'], awaited: [], gone: [], offers: [] },
}

let marathon: SimulatedMarathon
let instances: MarathonInstances
/** As Mesos lists them, with those that have ended. */
let tasks: Task[]

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2027-01-04T12:00:00Z') })
  marathon = new SimulatedMarathon()
  instances = new MarathonInstances(nowhere, marathon.state)
  tasks = []
})
afterEach(() => vi.useRealTimers())

const running = () => tasks.filter(task => !hasEnded(task))
const incarnations = () => tasks.map(({ id }) => id.split('.').at(-1))

function end(taskId: string | undefined, state: string): void {
  tasks = tasks.map(task => (task.id === taskId ? { ...task, state, endedAt: now() } : task))
}

/** Lets Marathon do all that it wants to, so many seconds later. */
async function after(seconds: number): Promise<void> {
  vi.setSystemTime(Date.now() + seconds * 1000)
  for (let round = 0; round < 4; round++)
    await instances.reconcile({ ...cluster, tasks }, message => {
      if (message.kind === 'kill') end(message.taskId, 'TASK_KILLED')
      if (message.kind !== 'launch') return
      const { taskId: id, checkedAfter } = message
      const unused = { frameworkId: '', role: '*', containerId: '', executorPid: 0, statusUuid: '' }
      const times = { startingAt: now(), runningAt: now(), ...(checkedAfter && { healthyAt: now() + checkedAfter }) }
      tasks = [...tasks, { ...message, ...unused, ...times, id, address: '127.0.0.21', state: 'TASK_RUNNING' }]
    })
}

async function put(definition: object): Promise<void> {
  expect((await marathon.call('PUT', '/v2/apps/web', { cmd: './serve', ...definition })).status).toBeLessThan(300)
  await after(0)
}

const first = async (path: string, list: string) => listAt((await marathon.call('GET', path)).answer, list)[0]

async function fail(state = 'TASK_FAILED'): Promise<void> {
  end(running()[0]?.id, state)
  await after(0)
}

test('an app that fails waits longer each time, up to its limit, and anew once it has been quiet for that long', async () => {
  await put({ backoffSeconds: 10, backoffFactor: 2, maxLaunchDelaySeconds: 30 })

  for (const [quiet, delay] of [
    [0, 10],
    [0, 20],
    [0, 30],
    [29, 30],
    [31, 10],
  ] as const) {
    await after(quiet)
    await fail()
    expect(await first('/v2/queue', 'queue')).toMatchObject({
      count: 1,
      delay: { timeLeftSeconds: delay, overdue: false },
    })
    await after(delay - 1)
    expect(running()).toEqual([])
    await after(1)
    expect(running()).toHaveLength(1)
    expect(await first('/v2/queue', 'queue')).toBeUndefined()
  }
})

test('a changed app does not wait', async () => {
  await put({ backoffSeconds: 300 })
  await fail()

  await put({ cmd: './serve --mended' })

  expect(running()).toHaveLength(1)
})

test('the last failure is listed on request, until the app is deleted; a drain is none, and causes no delay', async () => {
  const lastFailure = async (query: string) => objectAt(await first(`/v2/apps?${query}`, 'apps'), 'lastTaskFailure')
  await put({})
  await fail('TASK_KILLED')
  expect([running().length, await lastFailure('embed=apps.lastTaskFailure')]).toEqual([1, {}])

  await fail()

  expect(await lastFailure('embed=apps.counts')).toEqual({})
  expect(await lastFailure('embed=apps.counts&embed=apps.lastTaskFailure')).toEqual({
    appId: '/web',
    host: '127.0.0.21',
    message: '',
    state: 'TASK_FAILED',
    taskId: tasks[1]?.id,
    timestamp: '2027-01-04T12:00:00.000Z',
    version: textAt(await first('/v2/apps', 'apps'), 'version'),
    slaveId: 'a1',
  })
  await marathon.call('DELETE', '/v2/apps/web')
  await after(0)
  await put({})
  expect(await lastFailure('embed=apps.lastTaskFailure')).toEqual({})
})

test('a task that is started again keeps its instance; scaling and a new version make new ones', async () => {
  await put({ backoffSeconds: 0 })
  await fail()
  await fail('TASK_GONE')
  await put({ instances: 0 })
  await put({ instances: 1 })
  await put({ cmd: './serve --new' })

  expect(incarnations()).toEqual(['1', '2', '3', '1', '1'])
  const instanceIds = tasks.map(({ id }) => id.split('.')[1])
  expect(instanceIds.map(id => instanceIds.indexOf(id))).toEqual([0, 0, 0, 3, 4])
})

test.each([
  { protocol: 'MESOS_HTTP', delaySeconds: 20 },
  { protocol: 'HTTP', intervalSeconds: 20, timeoutSeconds: 5 },
])('a check by $protocol has no result at first, and the deployment waits for it', async check => {
  const counts = { tasksRunning: 1, tasksUnhealthy: 0 }
  await put({ healthChecks: [{ ...check, portIndex: 0 }] })

  await after(19)
  expect(await first('/v2/apps', 'apps')).toMatchObject({ ...counts, tasksHealthy: 0, deployments: [{}] })
  await after(1)
  expect(await first('/v2/apps', 'apps')).toMatchObject({ ...counts, tasksHealthy: 1, deployments: [] })
})
