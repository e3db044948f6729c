// What the simulated Marathon does with offers, and when tasks end or are slow to become healthy: in this process, with a clock that the test advances.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { largeOffer, nowhere, SimulatedMarathon } from '../unit/clients/marathon/in-process.ts'
import { listAt, numberAt, objectAt, textAt } from './services/json.ts'
import { MarathonInstances } from './services/marathon-instances.ts'
import { hasEnded, type Task } from './services/mesos-model.ts'

const now = () => Date.now() / 1000

const cluster = {
  ...({ kind: 'cluster', frameworkId: 'marathon' } as const),
  ...{ registered: ['a1', 'a2', 'a3'], awaited: [], gone: [], starting: [] },
  attributes: { a1: { rack: 'left' }, a2: { rack: 'left' }, a3: { rack: 'right' } },
}

let marathon: SimulatedMarathon
let instances: MarathonInstances
/** As Mesos lists them, with those that have ended. */
let tasks: Task[]
/** The agents that make offers. Each has four CPUs. */
let active: string[]
let mostRunning: number

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2027-01-04T12:00:00Z') })
  marathon = new SimulatedMarathon()
  instances = new MarathonInstances(nowhere, marathon.state)
  tasks = []
  active = ['a1', 'a2', 'a3']
  mostRunning = 0
})
afterEach(() => vi.useRealTimers())

const running = () => tasks.filter(task => !hasEnded(task))
const incarnations = () => tasks.map(({ id }) => id.split('.').at(-1))

const places = () => running().map(({ agentId }) => agentId)
const hostOf = (agentId: string) => `127.0.0.2${agentId.slice(1)}`

const offers = () =>
  active.map(agentId => {
    const cpus = running().reduce((left, task) => left - (task.agentId === agentId ? task.cpus : 0), 4)
    return { ...largeOffer, agentId, host: hostOf(agentId), unreserved: { ...largeOffer.unreserved, cpus } }
  })

function end(taskId: string | undefined, state: string): void {
  tasks = tasks.map(task => (task.id === taskId ? { ...task, state, endedAt: now() } : task))
}

/** Lets Marathon do all that it wants to, so many seconds later. */
async function after(seconds: number): Promise<void> {
  vi.setSystemTime(Date.now() + seconds * 1000)
  for (let round = 0; round < 4; round++)
    await instances.reconcile({ ...cluster, offers: offers(), tasks }, message => {
      if (message.kind === 'kill') end(message.taskId, 'TASK_KILLED')
      if (message.kind !== 'launch') return
      const { taskId: id, checkedAfter } = message
      const unused = { frameworkId: '', role: '*', containerId: '', executorPid: 0, statusUuid: '' }
      const times = { startingAt: now(), runningAt: now(), ...(checkedAfter && { healthyAt: now() + checkedAfter }) }
      tasks = [
        ...tasks,
        { ...message, ...unused, ...times, id, address: hostOf(message.agentId), state: 'TASK_RUNNING' },
      ]
      mostRunning = Math.max(mostRunning, running().length)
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

test.each([
  [{ instances: 3 }, 'a1 a1 a1'],
  [{ instances: 6 }, 'a1 a1 a1 a1 a2 a2'],
  [{ instances: 4, constraints: [['hostname', 'UNIQUE']] }, 'a1 a2 a3'],
  [{ instances: 3, constraints: [['hostname', 'MAX_PER', '2']] }, 'a1 a1 a2'],
  [{ instances: 2, constraints: [['hostname', 'LIKE', '.*2[23]']] }, 'a2 a2'],
  [{ instances: 2, constraints: [['hostname', 'CLUSTER', '127.0.0.23']] }, 'a3 a3'],
  [{ instances: 5, constraints: [['hostname', 'CLUSTER']] }, 'a1 a1 a1 a1'],
  [{ instances: 4, constraints: [['rack', 'GROUP_BY', '2']] }, 'a1 a1 a3 a3'],
  [{ instances: 1, constraints: [['rack', 'UNLIKE', 'left']] }, 'a3'],
  [{ instances: 1, constraints: [['room', 'IS', 'cellar']] }, ''],
])('%j fills the first offers that fit: %s', async (definition, wanted) => {
  await put(definition)

  expect(places().join(' ')).toBe(wanted)
})

test('the queue says why the last offer of each agent was declined', async () => {
  await put({ instances: 3, cpus: 3, constraints: [['rack', 'IS', 'left']] })

  const waiting = await first('/v2/queue', 'queue')
  const summary = listAt(objectAt(waiting, 'processedOffersSummary'), 'rejectSummaryLastOffers')
  expect(waiting).toMatchObject({ count: 1, delay: { overdue: true } })
  expect(summary.filter(step => numberAt(step, 'declined') > 0)).toEqual([
    { reason: 'UnfulfilledConstraint', declined: 1, processed: 3 },
    { reason: 'InsufficientCpus', declined: 2, processed: 2 },
  ])
})

test.each([
  { minimumHealthCapacity: 1, maximumOverCapacity: 1, most: 8 },
  { minimumHealthCapacity: 1, maximumOverCapacity: 0.5, most: 6 },
  { minimumHealthCapacity: 1, maximumOverCapacity: 0, most: 5 },
  { minimumHealthCapacity: 0.5, maximumOverCapacity: 0, most: 4 },
  { minimumHealthCapacity: 0, maximumOverCapacity: 0, most: 4 },
])('a new version of four instances runs at most $most at once: %j', async ({ most, ...upgradeStrategy }) => {
  await put({ instances: 4, upgradeStrategy })
  const old = running()

  await put({ cmd: './serve --new' })
  await after(1)
  await after(1)

  expect([mostRunning, running().length, running().filter(task => old.includes(task))]).toEqual([most, 4, []])
})

test.each([
  (id: string) => marathon.call('DELETE', `/v2/apps/web/tasks/${id}`),
  (id: string) => marathon.call('POST', '/v2/tasks/delete', { ids: [id] }),
])('a kill starts no spare instance, and its replacement waits for the delay until that is reset (%#)', async kill => {
  const resetDelay = async () => (await marathon.call('DELETE', '/v2/queue/web/delay')).status
  await put({ instances: 2, backoffSeconds: 100 })
  await fail()
  await after(100)
  active = ['a2']
  expect(await resetDelay()).toBe(404)

  expect((await kill(running()[0]?.id ?? '')).status).toBe(200)
  await after(1)

  expect(places()).toEqual(['a1'])
  expect(await resetDelay()).toBe(204)
  await after(0)
  expect([places(), mostRunning]).toEqual([['a1', 'a2'], 2])
})

test('the id of a task that has ended kills its successor, and an unknown one nothing', async () => {
  await put({ backoffSeconds: 0 })
  await fail()

  expect((await marathon.call('DELETE', '/v2/apps/web/tasks/web.instance-0._app.1')).status).toBe(404)
  expect((await marathon.call('DELETE', `/v2/apps/web/tasks/${tasks[0]?.id}`)).status).toBe(200)
  await after(0)

  expect(tasks.map(({ state }) => state)).toEqual(['TASK_FAILED', 'TASK_KILLED', 'TASK_RUNNING'])
})

test("a pod's instance is killed only through the pod", async () => {
  const containers = [{ name: 'main', resources: { cpus: 1, mem: 32 }, exec: { command: { shell: './serve' } } }]
  await marathon.call('POST', '/v2/pods', { id: '/pod', containers })
  await after(0)
  active = ['a2']
  const instanceId = textAt(await first('/v2/pods/pod::status', 'instances'), 'id')

  expect((await marathon.call('POST', '/v2/tasks/delete', { ids: [tasks[0]?.id] })).answer).toEqual({ tasks: [] })
  await after(0)
  expect(places()).toEqual(['a1'])
  expect((await marathon.call('DELETE', `/v2/pods/pod::instances/${instanceId}`)).answer).toMatchObject({ instanceId })
  await after(0)
  expect(places()).toEqual(['a2'])
})
