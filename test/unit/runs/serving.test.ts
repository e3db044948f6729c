// An instance counts as back only once it was seen to serve.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { countPassedChecks } from '../../../src/clients/marathon/app-tasks.ts'
import { planNodeDrain } from '../../../src/operations/nodes/plan-drain.ts'
import { buildRunReport } from '../../../src/runs/reports/format-run.ts'
import { fakeRun } from '../../utils/fake-run.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { cluster, now, pass } from './busy-cluster.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date', 'performance'], now: Date.parse('2027-01-04T12:00:00Z') }))
afterEach(() => void vi.useRealTimers())

const toTime = (seconds: number) => new Date(seconds * 1000).toISOString()
const readiness = { readinessChecks: [{ path: '/ready', portName: 'http' }], portDefinitions: [{ name: 'http' }] }

/** /web runs on a1, a2 and a3. Each task has a port of its own, and a1 is drained. */
function withWeb(definition: object, upgrade = {}) {
  const made = cluster(upgrade)
  const { fake, tasks, getApp } = made
  const lastSuccessByInstance = new Map<string, number>()
  const toInstance = (id: string) => id.replace(/\._app\..*/, '')
  const describeTasks = () =>
    tasks.flatMap(({ id, state, slave_id: agentId, statuses }, port) => {
      const lastSuccess = lastSuccessByInstance.get(toInstance(id))
      if (state !== 'TASK_RUNNING') return []
      return {
        ...{ id, ports: [port + 1000], host: fake.agents.find(agent => agent.id === agentId)?.address },
        startedAt: toTime(statuses?.[0]?.timestamp ?? 0),
        // An instance with a volume also lists the result of an earlier version.
        healthCheckResults: [0, lastSuccess ?? 0].map(seconds => ({ alive: true, lastSuccess: toTime(seconds) })),
      }
    })
  Object.defineProperty(Object.assign(getApp('/web'), definition), 'tasks', { enumerable: true, get: describeTasks })

  const readyPorts = new Set(['1000', '1001', '1002'])
  const askedPorts: string[] = []
  fake.marathon.answerReadiness = url => {
    askedPorts.push(new URL(url).port)
    return readyPorts.has(new URL(url).port) ? 200 : 503
  }
  const passChecks = () => {
    for (const { id } of tasks) lastSuccessByInstance.set(toInstance(id), now())
  }
  passChecks()

  /** The replacement has the instance's id, as since Marathon 1.8. */
  function replace(node: string, state = 'TASK_KILLED') {
    const { id } = made.end('/web', node, state)
    pass(2)
    made.start('/web', 'a4', { id: id.replace(/1$/, '2') })
  }
  const plan = () => planNodeDrain({ ...fake.ctx, cache: new Map() }, { names: ['a1'] })
  async function drain(prepare = (): void => {}) {
    const run = fakeRun(fake, await plan())
    prepare()
    expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
    run.begin('a1')
    askedPorts.length = 0
    return { ...run, isBack: () => run.ask('agents/a1/tasks-return') }
  }
  return { ...made, readyPorts, askedPorts, passChecks, replace, plan, drain }
}

describe('with a health check that Marathon runs', () => {
  test.each(['HTTP', 'HTTPS', 'TCP'])('%s, the result of the task before does not count', async protocol => {
    const web = withWeb({ healthChecks: [{ protocol }], tasksHealthy: 3 })
    const run = await web.drain()
    web.replace('a1')
    pass(100)
    expect(await run.isBack()).toMatchObject({ passed: false, observed: '/web lacks 1 of 3 (1 not healthy)' })

    web.passChecks()
    expect(await run.isBack()).toMatchObject({ passed: true })
  })

  test('a task needs a result of each check', async () => {
    const web = withWeb({ healthChecks: [{ protocol: 'HTTP' }], tasksHealthy: 3 })
    const run = await web.drain()
    Object.assign(web.getApp('/web'), { healthChecks: [{ protocol: 'HTTP' }, { protocol: 'TCP' }] })

    expect(await run.isBack()).toMatchObject({ passed: false })
  })

  test('a task that is staging has passed none', () => {
    const healthCheckResults = [{ alive: true, lastSuccess: toTime(now()) }]
    const task = { id: 't', host: 'a1', ports: [], ipAddresses: [], startedAt: null, healthCheckResults }

    expect(countPassedChecks(task)).toBe(0)
  })
})

describe('with a readiness check', () => {
  test('only the replacement is asked, and counts once it is ready', async () => {
    const web = withWeb(readiness)
    const run = await web.drain()
    web.replace('a1')
    pass(100)
    expect(await run.isBack()).toMatchObject({ passed: false, observed: '/web lacks 1 of 3 (1 not ready)' })

    web.readyPorts.add('1003')
    expect(await run.isBack()).toMatchObject({ passed: true })
    await run.isBack()
    expect(web.askedPorts).toEqual(['1003', '1003'])
  })

  test('the replacement is also asked after a pause has taken the move back', async () => {
    const web = withWeb(readiness)
    const run = await web.drain()
    web.replace('a1')
    pass(100)
    const resumed = fakeRun(web.fake, run.state.plan, [])
    Object.assign(resumed.state, { memory: run.state.memory })

    expect((await resumed.ask('agents/a1/tasks-return')).observed).toContain('1 not ready')
  })

  test('an override does not make a replacement count, nor the result worse than it was', async () => {
    const web = withWeb(readiness)
    const run = await web.drain()
    web.replace('a1')
    await run.isBack()
    run.override('agents/a1/tasks-return')
    pass(100)

    for (const _ of [1, 2]) expect(await run.isBack()).toMatchObject({ passed: true })
    expect(run.state.memory.tasks.size).toBe(2)
    expect([...run.state.memory.services.values()]).toMatchObject([{ lowest: [2, 3] }])
  })

  test('a new task of a deployment does not stand in before it is ready', async () => {
    const web = withWeb(readiness)
    const run = await web.drain()
    web.start('/web', 'a4')
    await run.isBack()
    web.end('/web', 'a1', 'TASK_KILLED')
    pass(100)

    expect(await run.isBack()).toMatchObject({ passed: false })
  })

  test('the replacement of a task that has ended by itself is not asked', async () => {
    const web = withWeb(readiness)
    const run = await web.drain()
    web.replace('a2', 'TASK_FAILED')
    pass(30)

    expect(await run.isBack()).toMatchObject({ passed: true })
    expect(web.askedPorts).toEqual([])
  })

  test('after an agent has restarted, the replacement of a failed task is asked, and not that of a deployed one', async () => {
    const web = withWeb(readiness)
    const run = await web.begin()
    run.begin('a1')
    run.finish('a1')
    run.begin('a2')
    run.finish('a2')
    web.replace('a2', 'TASK_KILLED')
    pass(100)
    expect(await run.ask('agents/a3/still-healthy')).toMatchObject({ passed: true })

    web.replace('a1', 'TASK_FAILED')
    pass(100)
    expect((await run.ask('agents/a3/still-healthy')).observed).toBe('/web lacks 1 of 3 (1 not ready)')
  })

  test('an app whose running instance is not ready counts as having none, and the plan says so', async () => {
    const web = withWeb(readiness)
    web.readyPorts.clear()
    expect(noteTexts(await web.plan()).join('\n')).toMatch(/count as having no readiness check.*: \/web\./)

    const run = await web.drain()
    web.replace('a1')
    expect(await run.isBack()).toMatchObject({ passed: false })
    pass(30)
    expect(await run.isBack()).toMatchObject({ passed: true })
    expect(web.askedPorts).toEqual([])
  })

  test('a check that is newer than the plan is tried before the first task ends', async () => {
    const web = withWeb({})
    const run = await web.drain(() => Object.assign(web.getApp('/web'), readiness))
    web.replace('a1')
    pass(100)

    expect(await run.isBack()).toMatchObject({ passed: false, observed: '/web lacks 1 of 3 (1 not ready)' })
  })
})

describe('without any check', () => {
  test.each([
    [{}, 30, '30 s'],
    [{ readyAfter: { '/': '5s', '/web': '2m', '/we': '1s' } }, 120, '2 min'],
  ])('with the settings %j, a replacement counts after %i s', async (upgrade, seconds, text) => {
    const web = withWeb({}, upgrade)
    expect(noteTexts(await web.plan()).join('\n')).toContain(`has run for ${text} (upgrade.readyAfter): /web.`)
    const run = await web.drain()
    web.replace('a1')
    pass(seconds - 1)
    expect(await run.isBack()).toMatchObject({
      passed: false,
      observed: `/web lacks 1 of 3 (1 not yet running for ${text})`,
      extraSeconds: seconds,
    })

    pass(1)
    expect(await run.isBack()).toMatchObject({ passed: true })
  })

  test('young replacements on the next agent are not ended as if they served nothing', async () => {
    const web = withWeb({})
    const run = await web.drain()
    for (const node of ['a1', 'a2', 'a3']) web.end('/web', node, 'TASK_KILLED')
    await run.isBack()
    run.override('agents/a1/tasks-return')
    for (const node of ['a1', 'a1', 'a1']) web.start('/web', node)

    expect(await run.ask('agents/a1/drain-can-lose-tasks')).toMatchObject({
      passed: false,
      observed: expect.stringContaining('/web loses'),
    })
  })
})

test('a task that is still ending is named, and its grace period is added to the wait', async () => {
  const web = withWeb({ taskKillGracePeriodSeconds: 900 })
  const run = await web.drain()
  web.end('/web', 'a1', 'TASK_KILLING')
  web.fake.agent('a1').drain = 'DRAINING'

  expect(await run.isBack()).toMatchObject({ observed: '/web lacks 1 of 3 (still ending on a1)', extraSeconds: 930 })
  expect(await run.ask('agents/a1/drained')).toMatchObject({ passed: false, extraSeconds: 900 })
})

describe('the result', () => {
  const report = (run: ReturnType<typeof fakeRun>) =>
    buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: run.state }).text

  test('counts a replacement that is starting as down, beside a task that has crashed', async () => {
    const web = withWeb({})
    const run = await web.drain()
    web.replace('a1')
    await run.isBack()
    pass(10)
    web.replace('a2', 'TASK_FAILED')
    await run.isBack()

    expect(report(run)).toContain('Lowest seen 1 of 3: /web.')
  })

  test('counts a task that has failed and was replaced between two looks', async () => {
    const web = withWeb({})
    const run = await web.drain()
    web.replace('a2', 'TASK_FAILED')
    pass(30)
    await run.isBack()

    expect(report(run)).toContain('Lowest seen 2 of 3: /web.')
  })

  test('does not count the tasks of an agent that a new leader still waits for', async () => {
    const web = withWeb({})
    const run = await web.drain()
    web.tasks.splice(1, 1)
    web.fake.agent('a2').awaited = true
    await run.isBack()

    expect(report(run)).not.toContain('Lowest')
  })

  test('does not count what a deployment has replaced without a gap, and then advises no backup', async () => {
    const web = withWeb({})
    const run = await web.drain()
    web.start('/web', 'a4')
    web.end('/web', 'a2', 'TASK_KILLED')
    await run.isBack()

    expect(report(run)).not.toMatch(/Lowest|backup/)
  })
})
