// A drain takes neither the room that an instance needs, nor what an earlier drain has left, nor an app from its data.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { hasLaneBegun, wasLaneTouched } from '../../../src/engine/lane-progress.ts'
import { planNodeDrain } from '../../../src/operations/nodes/plan-drain.ts'
import { listPlanDifferences } from '../../../src/plan/compare.ts'
import { listMissingAcceptances } from '../../../src/plan/consent.ts'
import { listRollouts } from '../../../src/plan/estimate.ts'
import { listSteps } from '../../../src/plan/types.ts'
import { actionHandlers } from '../../../src/runs/actions.ts'
import { buildRunReport } from '../../../src/runs/reports/format-run.ts'
import { moveInstancesHandler } from '../../../src/runs/rollout/move-instances.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { stepContextOf } from '../../utils/contexts.ts'
import { fakeRun } from '../../utils/fake-run.ts'
import type { FakeContext } from '../../utils/fake-world.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { cluster, pass } from './busy-cluster.ts'

const clock = vi.hoisted(() => ({ onPause: (): void => {} }))
vi.mock('node:timers/promises', async original => ({
  ...(await original<object>()),
  async setTimeout(ms: number) {
    vi.advanceTimersByTime(ms)
    clock.onPause()
  },
}))

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: Date.parse('2027-01-04T12:00:00Z') })
  clock.onPause = () => {}
})
afterEach(() => void vi.useRealTimers())

const fresh = ({ ctx }: FakeContext) => ({ ...ctx, cache: new Map() })
const drain = (fake: FakeContext, node: string, flags = {}) => planNodeDrain(fresh(fake), { names: [node], ...flags })
const maintain = (fake: FakeContext, node: string) =>
  getRolloutStrategy(fake.ctx).planMaintenance(fresh(fake), { names: [node], reboot: 'always', reason: 'r' })

type Run = ReturnType<typeof fakeRun>

function toStep(run: Run, lines: string[] = []) {
  const remember = async (changes: object) => run.applyEvent({ event: 'remembered', changes })
  const log = (text: string) => void lines.push(text)
  return stepContextOf({ log, getRunInfo: () => ({ ...run.state, remember }) })
}

async function move(fake: FakeContext, run: Run, lines?: string[]) {
  await run.ask('agents/a1/can-lose-tasks')
  run.begin('a1')
  const action = { type: 'move-instances', node: 'a1', id: fake.agent('a1').id, within: 60, every: 5 } as const
  return moveInstancesHandler.perform(action, fresh(fake), toStep(run, lines))
}

describe('after an earlier drain', () => {
  /** /consul wants one instance on each of three agents, and a1 is drained. */
  function drained(minimumHealthCapacity: number, instances = 3) {
    const made = cluster({}, 3)
    made.remove('/web')
    made.add('/consul', ['a2', 'a3'])
    const fields = { instances, constraints: [['hostname', 'UNIQUE']], upgradeStrategy: { minimumHealthCapacity } }
    Object.assign(made.getApp('/consul'), fields)
    made.fake.agent('a1').drain = 'DRAINED'
    return made
  }

  test('an instance without a place counts as taken', async () => {
    const { fake } = drained(0.6)

    for (const plan of [await drain(fake, 'a2'), await maintain(fake, 'a2')]) {
      expect(listMissingAcceptances(plan)).toEqual(['app-outage:/consul'])
      expect(noteTexts(plan).join()).toContain('loses 1 of 3 instances with a2, lacks 1 already for want of an active')
    }
  })

  test('the gate counts it too, if somebody has drained the agent since the plan', async () => {
    const { fake } = drained(0.6)
    delete fake.agent('a1').drain
    const run = fakeRun(fake, await maintain(fake, 'a2'))
    expect(await run.ask('agents/a2/can-lose-tasks')).toMatchObject({ passed: true })
    fake.agent('a1').drain = 'DRAINED'

    expect(await run.ask('agents/a2/can-lose-tasks')).toMatchObject({ passed: false })
  })

  test.each([
    ['that runs everywhere', 1, 3],
    ['that was always short, and can spare two of three', 0.3, 50],
  ])('an app %s blocks nothing', async (_, capacity, instances) => {
    expect(listMissingAcceptances(await drain(drained(capacity, instances).fake, 'a2'))).toEqual([])
  })

  test('an instance that has a place, and only waits, is not taken', async () => {
    const { fake, getApp } = drained(0.6)
    Object.assign(getApp('/consul'), { constraints: [] })

    expect(listMissingAcceptances(await drain(fake, 'a2'))).toEqual([])
  })

  test('a launch that Mesos has dropped is no crash, so young instances still count', async () => {
    const { fake, getApp, tasks } = drained(0.6)
    const timestamp = new Date(Date.now() - 20_000)
    for (const task of tasks) task.statuses = [{ state: 'TASK_RUNNING', timestamp: Date.now() / 1000 - 10 }]
    getApp('/consul').lastTaskFailure = {
      taskId: 'consul.1',
      state: 'TASK_DROPPED',
      timestamp: timestamp.toISOString(),
    }

    expect(listMissingAcceptances(await drain(fake, 'a2'))).toEqual(['app-outage:/consul'])
  })

  test('any app keeps its last instance', async () => {
    const { fake, end } = drained(1)
    end('/consul', 'a3', 'TASK_KILLED')
    fake.agent('a3').drain = 'DRAINED'
    pass(600)

    expect(listMissingAcceptances(await drain(fake, 'a2'))).toEqual(['app-outage:/consul'])
  })
})

describe('an app with data in a host folder', () => {
  const volumes = [{ containerPath: 'data', hostPath: '/var/lib/postgresql', mode: 'RW' }]
  const withFolder = { container: { type: 'MESOS', volumes } }

  test('is not moved without an acceptance, and then still in steps', async () => {
    const { fake, add, getApp } = cluster()
    add('/pg', ['a1', 'a1', 'a1'])
    Object.assign(getApp('/pg'), withFolder)

    for (const plan of [await drain(fake, 'a1'), await maintain(fake, 'a1')]) {
      expect(listMissingAcceptances(plan)).toEqual(['leave-data:/pg'])
      expect(noteTexts(plan).join()).toContain('/var/lib/postgresql on a1')
      const run = fakeRun(fake, plan)
      expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
      expect(await run.ask('agents/a1/drain-can-lose-tasks')).toMatchObject({ passed: false })
    }
  })

  test('holds its agent if it has come there since the plan', async () => {
    const { fake, getApp } = cluster()
    const run = fakeRun(fake, await maintain(fake, 'a1'))
    Object.assign(getApp('/web'), withFolder)

    expect((await run.ask('agents/a1/can-lose-tasks')).observed).toBe(
      '/web would leave its data in /var/lib/postgresql on a1',
    )
  })
})

describe('on a nearly full cluster', () => {
  /** a1 runs two instances of 600 MB and two of 300 MB. All of them fit elsewhere, but only just. */
  function nearlyFull(freeMegabytes = [650, 650, 350, 350]) {
    const made = cluster({}, 5)
    const { fake, add, remove, getApp, tasks } = made
    remove('/web')
    tasks.length = 0
    const sizes = new Map([
      ['/a-small', 300],
      ['/big', 600],
    ])
    for (const [id, mem] of sizes) {
      add(id, ['a1', 'a1'])
      Object.assign(getApp(id), { mem, cpus: 0.1 })
    }
    const free = new Map(freeMegabytes.map((megabytes, index) => [`a${index + 2}`, megabytes]))
    const setFree = (node: string, mem: number) => {
      free.set(node, mem)
      fake.agent(node).placement = { unreserved_resources: { cpus: 4, mem, disk: 0, gpus: 0 }, used_resources_full: [] }
    }
    for (const [node, mem] of free) setFree(node, mem)

    // Marathon takes the first offer that fits.
    const killedApps: string[] = []
    fake.marathon.onKill = ([taskId = '']) => {
      const id = `/${taskId.split('.')[0]}`
      Object.assign(tasks.find(task => task.id === taskId) ?? {}, { state: 'TASK_KILLED' })
      getApp(id).tasksRunning--
      killedApps.push(id)
    }
    clock.onPause = () => {
      for (const [id, mem] of sizes) {
        const [node, megabytes = 0] = free.entries().find(([, left]) => left >= mem) ?? []
        if (!node || getApp(id).tasksRunning === 2) continue
        made.start(id, node)
        setFree(node, megabytes - mem)
      }
    }
    return { ...made, setFree, killedApps }
  }

  test('the large instances move first, all of them, and the drain then finds room', async () => {
    const { fake, killedApps } = nearlyFull()
    const run = fakeRun(fake, await drain(fake, 'a1'))
    await move(fake, run)

    expect(killedApps).toEqual(['/big', '/big', '/a-small'])
    expect(await run.ask('agents/a1/drain-can-lose-tasks')).toMatchObject({ passed: true })
  })

  test('with room to spare, apps move side by side, and only what they must', async () => {
    const { fake, killedApps } = nearlyFull([2000, 2000, 2000, 2000])
    await move(fake, fakeRun(fake, await drain(fake, 'a1')))

    expect(killedApps).toEqual(['/big', '/a-small'])
  })

  test('the drain does not begin if the room has gone during the move, unless that is overridden', async () => {
    const { fake, setFree, end } = nearlyFull([2000, 2000, 2000, 2000])
    const run = fakeRun(fake, await drain(fake, 'a1'))
    await move(fake, run)
    for (const node of ['a2', 'a3', 'a4', 'a5']) setFree(node, 350)

    expect(await run.ask('agents/a1/drain-can-lose-tasks')).toMatchObject({
      passed: false,
      observed: "/big can't start elsewhere any more: no other agent has the memory free",
    })
    run.override('agents/a1/drain-can-lose-tasks')
    fake.agent('a1').drain = 'DRAINED'
    end('/big', 'a1', 'TASK_KILLED')
    expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: true })
  })

  test("a pause quotes Marathon's reasons, and an abandoned run names the drained agent", async () => {
    const { fake, end } = cluster()
    const run = fakeRun(fake, await drain(fake, 'a1'))
    await run.ask('agents/a1/can-lose-tasks')
    run.begin('a1')
    run.applyEvent({ event: 'step-started', part: 'agents/a1/drain' })
    fake.agent('a1').drain = 'DRAINED'
    end('/web', 'a1', 'TASK_KILLED')
    const rejectSummaryLastOffers = [
      { reason: 'UnfulfilledRole', declined: 0 },
      { reason: 'UnfulfilledConstraint', declined: 1 },
      { reason: 'InsufficientMemory', declined: 2 },
    ]
    const entry = { app: { id: '/web' }, delay: { overdue: true }, processedOffersSummary: { rejectSummaryLastOffers } }
    Object.assign(fake.marathon, { queue: [entry] })

    const { observed, suggestion } = await run.ask('agents/a1/tasks-return')
    expect(observed).toBe(
      '/web lacks 1 of 3 (ended on a1; Marathon finds no place: UnfulfilledConstraint, InsufficientMemory)',
    )
    expect(suggestion).toContain('abandon this run and activate a1')
    const { text } = buildRunReport({ run: 'r', outcome: { run: 'abandoned' }, state: run.state })
    expect(text).toMatch(/Drained: a1\..*dcosctl node activate a1/s)
  })
})

test('an app that is too new for the ledger also gets time for each replacement', async () => {
  const { fake, add, start, tasks, getApp } = cluster()
  const run = fakeRun(fake, await drain(fake, 'a1'))
  await run.ask('agents/a1/can-lose-tasks')
  add('/new', ['a1', 'a1', 'a1'], {}, 60)
  const killSeconds: number[] = []
  fake.marathon.onKill = ([id]) => {
    killSeconds.push(Date.now() / 1000)
    Object.assign(tasks.find(task => task.id === id) ?? {}, { state: 'TASK_KILLED' })
    getApp('/new').tasksRunning--
    start('/new', 'a2')
  }

  await move(fake, run)

  const [first = 0, second = 0] = killSeconds
  expect(killSeconds).toHaveLength(2)
  expect(second - first).toBeGreaterThanOrEqual(30)
})

describe('a task with a long grace period', () => {
  function slow(endSeconds: number) {
    const made = cluster()
    const { fake, tasks, getApp } = made
    made.add('/slow', ['a1', 'a1', 'a2'])
    Object.assign(getApp('/slow'), { taskKillGracePeriodSeconds: 200 })
    fake.marathon.onKill = ([id]) => {
      const task = Object.assign(tasks.find(each => each.id === id) ?? {}, { state: 'TASK_KILLING' })
      const endsAt = Date.now() + endSeconds * 1000
      getApp('/slow').tasksRunning--
      clock.onPause = () => {
        if (Date.now() < endsAt || task.state !== 'TASK_KILLING') return
        task.state = 'TASK_KILLED'
        made.start('/slow', 'a3')
      }
    }
    return fake
  }

  test('gets that time on top of the time limit, and the move says what it waits for', async () => {
    const fake = slow(200)
    const lines: string[] = []

    expect(await move(fake, fakeRun(fake, await drain(fake, 'a1')), lines)).toContain('moved 1 of /slow')
    expect(lines).toEqual([
      '/slow: replacing 1 instance; 2 of its 3 run here',
      '/slow: the old task is still ending, which may take 3 min 20 s',
    ])
  })

  test('that never ends is not blamed on its replacement', async () => {
    const fake = slow(Number.POSITIVE_INFINITY)

    await expect(move(fake, fakeRun(fake, await drain(fake, 'a1')))).rejects.toThrow(
      'old task of /slow is still ending',
    )
  })

  test('is named by a plan with a shorter --grace', async () => {
    expect(noteTexts(await drain(slow(1), 'a1', { grace: '30s' })).join()).toContain(
      'own grace period: /slow (3 min 20 s)',
    )
  })
})

test('the end names an app that has piled up on one agent, and advises no GROUP_BY', async () => {
  const { fake, add, start, end } = cluster()
  add('/blog', ['a1', 'a1', 'a2', 'a4', 'a4'])
  const run = fakeRun(fake, await maintain(fake, 'a1'))
  for (const node of ['a1', 'a1']) {
    end('/blog', node, 'TASK_KILLED')
    start('/blog', 'a4')
  }

  expect((await run.ask('after/as-before')).warning).toBe(
    '4 of the 5 instances of /blog run on a4. The constraint hostname:UNIQUE or hostname:MAX_PER:N keeps an app spread',
  )
})

test('an agent whose move was taken back does not count as untouched', async () => {
  const { fake } = cluster()
  const plan = await drain(fake, 'a1')
  const lane = listRollouts(plan)[0]?.lanes[0] ?? expect.unreachable()
  const run = fakeRun(fake, plan)
  expect(wasLaneTouched(run.state, lane)).toBe(false)

  run.begin('a1')
  run.applyEvent({ event: 'brought-back', part: 'agents/a1/empty', evidence: 'a1 is active' })

  expect([hasLaneBegun(run.state, lane), wasLaneTouched(run.state, lane)]).toEqual([false, true])
})

describe('the backup at the end', () => {
  function withStore() {
    const made = cluster()
    made.fake.ctx.store = async () => createDirectoryStore('/backups')
    return made
  }
  const findBackup = (plan: Awaited<ReturnType<typeof maintain>>) =>
    listSteps(plan).find(({ id }) => id === 'final-backup/take')

  test('ends a maintenance that has a store, may fail, and is no part of a drain', async () => {
    const { fake } = withStore()
    const plan = await maintain(fake, 'a1')

    expect(listSteps(plan).at(-1)).toMatchObject({
      optional: true,
      action: { type: 'take-second-backup', isFinal: true },
    })
    expect(plan.stages.map(({ id }) => id).slice(-3)).toEqual(['agents', 'final-backup', 'after'])
    expect(findBackup(await drain(fake, 'a1'))).toBeUndefined()
    expect(findBackup(await maintain(cluster().fake, 'a1'))).toBeUndefined()
  })

  test('ends a restart only if that ends tasks', async () => {
    const { add, plan } = withStore()
    expect(findBackup(await plan())).toBeUndefined()

    add('/docker', ['a1', 'a2', 'a3'], { isDocker: true })
    expect(findBackup(await plan())).toBeDefined()
  })

  test('does not outdate a saved plan that lacks it', async () => {
    expect(listPlanDifferences(await maintain(cluster().fake, 'a1'), await maintain(withStore().fake, 'a1'))).toEqual(
      [],
    )
  })

  test('is left out if no task has ended', async () => {
    const { fake } = withStore()
    const run = fakeRun(fake, await maintain(fake, 'a4'))
    const action = { type: 'take-second-backup', store: '/backups', encryption: 'none', isFinal: true } as const

    expect(await actionHandlers['take-second-backup'].perform(action, fake.ctx, toStep(run))).toMatch(
      /^no task has ended/,
    )
  })

  test('that fails is a warning, with the advice to take one', async () => {
    const { fake } = withStore()
    const run = fakeRun(fake, await maintain(fake, 'a1'))
    run.applyEvent({ event: 'step-failed', part: 'final-backup/take', error: 'the store is full' })

    const { text, error } = buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: run.state })
    expect(error).toBeUndefined()
    expect(text).toMatch(/Warning: the backup of the new tasks failed: the store is full\..*dcosctl backup/s)
  })
})
