// Which apps a rollout waits for while people scale, deploy and delete them, and some crash.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { listUnapproved } from '../../../src/plan/expected-plan.ts'
import { buildRunReport } from '../../../src/runs/reports/format-run.ts'
import { formatRunDetails } from '../../../src/runs/reports/show-runs.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { withConsent } from '../../utils/consent.ts'
import { fakeRun } from '../../utils/fake-run.ts'
import { firstList, noteTexts } from '../../utils/plan-notes.ts'
import { appsGate, cluster, pass } from './busy-cluster.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2027-01-04T12:00:00Z') }))
afterEach(() => void vi.useRealTimers())

describe('a task that a restart would end, or that Mesos has lost', () => {
  test.each([
    ['of a steady app', '/web', false],
    ['of a young app that was healthy', '/young', false],
    ['of an app that keeps crashing', '/crashing', true],
    ['of an ignored group', '/preview/shop', true],
  ])('%s', async (_, app, passed) => {
    const { add, start, end, begin, getApp } = cluster({ ignoredGroups: ['/preview'] })
    add('/young', ['a1'], {}, 10)
    getApp('/young').instances = 5
    add('/preview/shop', ['a1'])
    add('/crashing', ['a1'], {}, 20)
    end('/crashing', 'a1')
    pass(5)
    start('/crashing', 'a1')
    const run = await begin()
    pass(15)
    end(app, 'a1', 'TASK_LOST')
    start(app, 'a2')

    expect(await run.ask('agents/a1/tasks-kept')).toMatchObject({ passed })
  })

  test('of a steady app is not missed if it never ran', async () => {
    const { start, plan, fake } = cluster()
    start('/web', 'a4', { state: 'TASK_STAGING', statuses: [] })
    const run = fakeRun(fake, await plan())
    Object.assign(fake.frameworks.at(-1)?.tasks.at(-1) ?? {}, { state: 'TASK_DROPPED' })

    expect(await run.ask('agents/a4/tasks-kept')).toMatchObject({ passed: true })
  })

  test('is only waited for while Marathon is still starting it', async () => {
    const { start, begin } = cluster()
    const run = await begin()
    start('/web', 'a1', { state: 'TASK_STAGING', statuses: [] })

    expect(await run.ask('agents/a1/tasks-survive')).toMatchObject({ passed: false, waiting: 'only-warns' })
  })

  test('needs no acceptance in an ignored group', async () => {
    const { add, plan } = cluster({ ignoredGroups: ['/preview'] })
    add('/preview/shop', ['a1'], { isDocker: true })
    expect(firstList(await plan())).toBeUndefined()

    add('/shop', ['a1'], { isDocker: true })
    await expect(withConsent(plan())).rejects.toThrow('1 task will end')
  })
})

describe('a missing instance', () => {
  test('holds up agents and the end if it lasts, and no master', async () => {
    const { begin, end } = cluster()
    const run = await begin()
    end('/web', 'a2')

    expect(await run.beforeMaster()).toMatchObject({ passed: true })
    for (const gate of [appsGate, 'after/as-before'])
      expect(await run.ask(gate)).toMatchObject({
        passed: false,
        observed: '/web lacks 1 of 3 (ended on a2)',
        waiting: 'may-flap',
      })
  })

  test('holds up every node if it has a volume, and only its own agent can replace it', async () => {
    const { begin, add, start, end, getApp } = cluster()
    add('/db', ['a1', 'a2'], { holds: 'volume' })
    const run = await begin()
    end('/db', 'a1', 'TASK_FINISHED')
    getApp('/db').instances++
    start('/db', 'a3', { holds: 'volume' })
    pass(30)

    expect(await run.beforeMaster()).toMatchObject({ passed: false, observed: '/db lacks 1 of 3 (ended on a1)' })
    start('/db', 'a1', { holds: 'volume' })
    pass(30)
    expect(await run.beforeMaster()).toMatchObject({ passed: true })
  })

  test('must return if its node has had its turn', async () => {
    const { begin, end } = cluster()
    const run = await begin()
    run.begin('a1')
    end('/web', 'a1')
    expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: false })
    run.finish('a1')

    const verdict = await run.ask('agents/a2/still-healthy')

    expect([verdict.observed, verdict.waiting]).toEqual(['/web lacks 1 of 3 (ended on a1)', undefined])
  })

  test('is not back before its health check has a result', async () => {
    const { begin, start, end, getApp } = cluster()
    Object.assign(getApp('/web'), { healthChecks: [{ protocol: 'MESOS_HTTP' }], tasksHealthy: 3 })
    const run = await begin()
    end('/web', 'a1')
    start('/web', 'a2')
    getApp('/web').tasksHealthy = 2
    expect(await run.beforeAgent()).toMatchObject({ passed: false })
    getApp('/web').tasksHealthy = 3
    expect(await run.beforeAgent()).toMatchObject({ passed: true })
  })

  test('may still run, and is then called unhealthy', async () => {
    const { begin, getApp } = cluster()
    const run = await begin()
    getApp('/web').tasksUnhealthy = 1
    expect(await run.beforeAgent()).toMatchObject({ passed: false, observed: '/web lacks 1 of 3 (1 not healthy)' })
  })

  test('is missed if it ends between the plan and the first node', async () => {
    const { fake, plan, add, end } = cluster()
    add('/db', ['a1', 'a2'], { holds: 'volume' })
    const run = fakeRun(fake, await plan())
    end('/db', 'a1')
    expect(await run.ask('masters/m2/still-healthy')).toMatchObject({
      passed: false,
      observed: '/db lacks 1 of 2 (ended on a1)',
    })
  })

  test('is excused if its agent was drained between the plan and the first node', async () => {
    const { fake, plan, add, end } = cluster()
    add('/db', ['a1', 'a2'], { holds: 'volume' })
    const run = fakeRun(fake, await plan())
    end('/db', 'a1', 'TASK_KILLED').knownTo = 'nobody'
    fake.agent('a1').deactivated = true
    expect(await run.ask('masters/m2/still-healthy')).toMatchObject({ passed: true })
  })

  test('keeps its own agent from being drained of a second replica', async () => {
    const { fake, add, end } = cluster()
    add('/db', ['a1', 'a1', 'a2', 'a3', 'a4'], { holds: 'volume' })
    const flags = { names: ['a1'], reboot: 'always', reason: 'test', accept: ['app-outage:/db'] } as const
    const run = fakeRun(fake, await getRolloutStrategy(fake.ctx).planMaintenance(fake.ctx, flags))
    expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
    end('/db', 'a1')
    expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({
      passed: false,
      observed: '/db lacks 1 of 5 (ended on a1)',
    })
  })

  test('is missed on an agent that has disconnected, although Marathon still counts it', async () => {
    const { fake, begin } = cluster()
    const run = await begin()
    fake.agent('a1').active = false
    expect(await run.beforeAgent()).toMatchObject({ passed: false, observed: '/web lacks 1 of 3 (cut off on a1)' })
  })
})

test('a replica whose health check has no result in Mesos gives no capacity, although Marathon counts it', async () => {
  const { fake, add, start, getApp } = cluster()
  add('/db', ['a2', 'a3'], { holds: 'volume' })
  start('/db', 'a1', { holds: 'volume', hasHealthCheck: true })
  const upgradeStrategy = { minimumHealthCapacity: 0.5 }
  Object.assign(getApp('/db'), { instances: 3, healthChecks: [{}], tasksHealthy: 3, upgradeStrategy })
  const flags = { names: ['a3'], reboot: 'always', reason: 'test' } as const

  const run = fakeRun(fake, await getRolloutStrategy(fake.ctx).planMaintenance(fake.ctx, flags))

  expect(await run.ask('agents/a3/can-lose-tasks')).toMatchObject({
    passed: false,
    observed: '/db loses 1 of 3 instances with a3, lacks 1 already, and can spare 1',
  })
})

test('the plan says which agent is the canary if the first one is drained', async () => {
  const { fake, plan } = cluster()
  expect(noteTexts(await plan()).join()).not.toContain('no canary')
  fake.agent('a1').deactivated = true
  expect(noteTexts(await plan())).toContain('A drained agent is no canary, so agents go one at a time up to a2.')
})

test('scaling down lowers what is wanted, and an instance that has never served is not missed', async () => {
  const { begin, end, getApp } = cluster()
  const run = await begin()
  getApp('/web').instances = 2
  end('/web', 'a1', 'TASK_KILLED')
  expect(await run.beforeAgent()).toMatchObject({ passed: true })
  getApp('/web').instances = 9
  expect(await run.beforeAgent()).toMatchObject({ passed: true })
  end('/web', 'a2')
  expect(await run.beforeAgent()).toMatchObject({
    passed: false,
    observed: '/web lacks 1 of 9 (ended on a2; only 1 serving)',
  })
})

test('the plan names what is down, and that is watched as soon as it has recovered', async () => {
  const { begin, start, end } = cluster()
  end('/web', 'a1')
  const run = await begin()
  expect(noteTexts(run.state.plan).join()).toContain('/web (1 of 3)')
  expect(await run.beforeAgent()).toMatchObject({ passed: true })
  start('/web', 'a1')
  await run.beforeAgent()
  end('/web', 'a1')
  expect(await run.beforeAgent()).toMatchObject({ passed: false })
})

describe.each([
  [299, true],
  [300, false],
])('after it has served for %s s, its end lets the run go on: %s', (seconds, passed) => {
  test('a new app', async () => {
    const { begin, add, end } = cluster()
    const run = await begin()
    add('/new', ['a1'], {}, 0)
    pass(seconds)
    await run.beforeAgent()
    end('/new', 'a1')
    expect(await run.beforeAgent()).toMatchObject({ passed })
  })

  test.each(['Mesos', 'Marathon', 'nobody any more'])('an instance whose crash is known to %s', async knownTo => {
    const { begin, add, start, end, getApp } = cluster()
    add('/flaky', ['a1'], {}, 15)
    const crashed = end('/flaky', 'a1')
    const forget = () => Object.assign(crashed, { knownTo: 'nobody' })
    if (knownTo === 'Marathon') {
      getApp('/flaky').lastTaskFailure = { taskId: crashed.id, timestamp: new Date().toISOString() }
      forget()
    }
    start('/flaky', 'a1')
    const run = await begin()
    if (knownTo !== 'Mesos') forget()
    expect(noteTexts(run.state.plan).join()).toContain('/flaky (1 of 1)')
    pass(seconds)
    await run.beforeAgent()
    end('/flaky', 'a1')
    expect(await run.beforeAgent()).toMatchObject({ passed })
  })
})

test.each([
  ['agent', 15, 0],
  ['agent', 86_400, 1],
  ['nobody', 15, 1],
])(
  'a replica with a volume, of whose last task the %s knows that it ran for %i s, counts as %i',
  async (knownTo, age, serving) => {
    const { plan, add, start, end, getApp } = cluster()
    add('/db', ['a1'], { holds: 'volume' }, age)
    const { id: taskId } = Object.assign(end('/db', 'a1'), { knownTo })
    getApp('/db').lastTaskFailure = { taskId, timestamp: new Date().toISOString() }
    pass(5)
    start('/db', 'a1', { holds: 'volume' })

    expect((await plan()).watched?.apps).toContainEqual(expect.objectContaining({ id: '/db', serving }))
  },
)

test('an instance that keeps crashing does not replace one whose agent restarts', async () => {
  const { fake, begin, add, start, end, getApp } = cluster()
  add('/flaky', ['a1'])
  getApp('/flaky').instances++
  start('/flaky', 'a2', {}, 15)
  end('/flaky', 'a2')
  const run = await begin()
  start('/flaky', 'a2')
  fake.agent('a1').active = false
  await run.beforeAgent()
  fake.agent('a1').active = true
  await run.beforeAgent()
  end('/flaky', 'a2')
  expect(await run.beforeAgent()).toMatchObject({ passed: true })
})

test('an instance that keeps crashing is not taken for the steady one of its app', async () => {
  const { begin, add, start, end, getApp } = cluster()
  add('/flaky', ['a1'])
  start('/flaky', 'a2', {}, 15)
  end('/flaky', 'a2')
  start('/flaky', 'a2')
  getApp('/flaky').instances = 2
  const run = await begin()
  end('/flaky', 'a2')
  expect(await run.beforeAgent()).toMatchObject({ passed: true })
})

describe('an override', () => {
  test('accepts a lack by its count, and what has recovered is watched again', async () => {
    const { begin, start, end } = cluster()
    const run = await begin()
    end('/web', 'a1')
    await run.beforeAgent()
    run.override(appsGate)
    start('/web', 'a1')
    end('/web', 'a2')
    pass(30)
    expect(await run.beforeAgent()).toMatchObject({ passed: true })

    start('/web', 'a2')
    pass(30)
    await run.beforeAgent()
    end('/web', 'a3')
    expect(await run.beforeAgent()).toMatchObject({ passed: false, observed: '/web lacks 1 of 3 (ended on a3)' })
  })

  test('does not hide how few instances are left', async () => {
    const { begin, end } = cluster()
    const run = await begin()
    for (const node of ['a1', 'a2']) end('/web', node)
    await run.beforeAgent()
    run.override(appsGate)
    end('/web', 'a3')
    expect(await run.beforeAgent()).toMatchObject({ observed: '/web lacks 1 of 3 (ended on a3; none serving)' })
  })

  test('does not cover a second loss of the same instance', async () => {
    const { begin, end, getApp } = cluster()
    const run = await begin()
    const task = end('/web', 'a1')
    await run.beforeAgent()
    run.override(appsGate)
    task.state = 'TASK_RUNNING'
    getApp('/web').tasksRunning++
    await run.beforeAgent()
    end('/web', 'a1')
    expect(await run.beforeAgent()).toMatchObject({ passed: false })
  })

  test('covers what `run show` lists, which is all of it', async () => {
    const { begin, add, end } = cluster()
    const ids = [...'abcdefg'].map(letter => `/${letter}`)
    for (const id of ids) add(id, ['a1'])
    const run = await begin()
    for (const id of ids) end(id, 'a1')
    expect((await run.beforeAgent()).observed).toContain('and 2 more')
    run.applyEvent({ event: 'run-paused', stop: { part: appsGate, why: 'gate', reason: '' } })

    const at = new Date().toISOString()
    const text = formatRunDetails({ run: 'r', folder: '', state: run.state, startedAt: at, lastAt: at })

    expect(text).toContain(`An override of ${appsGate} accepts:`)
    expect(ids.filter(id => !text.includes(`of app ${id}\n`))).toEqual([])
  })
})

describe('an app that is gone', () => {
  async function withApps(upgrade = {}) {
    const made = cluster(upgrade)
    for (const id of ['/db', '/preview/a', '/preview/b']) made.add(id, ['a1'])
    return { ...made, run: await made.begin() }
  }
  const report = ({ state }: ReturnType<typeof fakeRun>, more = {}) =>
    buildRunReport({ run: 'r', outcome: { run: 'finished' }, state, ...more })

  test('is one line of the result, also if half of all go at once', async () => {
    const { run, remove } = await withApps()
    remove('/preview/a', '/preview/b')
    for (const gate of ['masters/m3/still-healthy', 'agents/a1/still-healthy', appsGate, 'after/as-before'])
      expect(await run.ask(gate)).toMatchObject({ passed: true })

    const { text, json } = report(run)

    expect(text.split('\n').slice(1)).toEqual(['Deleted during the run: /preview/a, /preview/b.'])
    expect(json.deletedApps).toEqual(['/preview/a', '/preview/b'])
  })

  test('with the old version of Marathon lets the masters finish, and then pauses at once', async () => {
    const { fake, run, remove } = await withApps()
    remove('/db')
    fake.marathon.version = '1.12.0'
    expect(await run.beforeMaster()).toMatchObject({ passed: true })

    for (const gate of ['masters/still-healthy', 'agents/a1/still-healthy'])
      expect(await run.ask(gate)).toMatchObject({
        passed: false,
        waiting: 'final',
        observed: '/db has vanished while Marathon got its new version',
        suggestion: expect.stringContaining('upgrade.ignoredGroups'),
      })
    run.override('masters/still-healthy')
    expect(await run.ask('agents/a1/still-healthy')).toMatchObject({ passed: true })
  })

  test('with most others pauses before any node, and the advice restores exactly those apps', async () => {
    const { run, remove } = await withApps()
    remove('/preview/a')
    await run.beforeMaster()
    remove('/db', '/web')
    expect(await run.beforeMaster()).toMatchObject({ passed: false, waiting: 'final', deleted: ['/web', '/db'] })

    const { text } = report(run, { backupsOfApps: new Map([['/db', { backup: 'B', isRead: true }]]) })

    expect(text.split('\n').slice(1)).toEqual([
      'Deleted during the run: /preview/a.',
      '/db has vanished. Restore it:  dcosctl restore B --only marathon:/db',
      'Vanished, and not found in a backup: /web.',
    ])
  })

  test('never counts in an ignored group, also if that is set during the pause', async () => {
    const { fake, run, remove } = await withApps()
    remove('/preview/a')
    fake.marathon.version = '1.12.0'
    expect(await run.ask('masters/still-healthy')).toMatchObject({ passed: false })
    fake.ctx.file.upgrade.ignoredGroups = ['/preview']
    expect(await run.ask('masters/still-healthy')).toMatchObject({ passed: true })
    expect(report(run).json.deletedApps).toBeUndefined()
  })
})

test('an app of an ignored group needs no acceptance for its outage, and is not waited for', async () => {
  const { fake, add, end } = cluster({ ignoredGroups: ['/preview'] })
  add('/preview/a', ['a1'])
  const flags = { names: ['a1'], reboot: 'always', reason: 'test' } as const
  const run = fakeRun(fake, await getRolloutStrategy(fake.ctx).planMaintenance(fake.ctx, flags))
  expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
  run.begin('a1')
  end('/preview/a', 'a1')
  expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: true })
})

test.each([
  [{ frameworks: { store: 'must-return' } }, { frameworks: { store: 'may-end' } }, 1],
  [{ frameworks: { store: 'must-return' } }, {}, 1],
  [{}, { frameworks: { store: 'may-end' } }, 1],
  [{}, { ignoredGroups: ['/web'] }, 1],
  [{ frameworks: { store: 'may-end' }, ignoredGroups: ['/web'] }, {}, 0],
  [{}, { frameworks: { store: 'must-return' } }, 0],
])('a plan that was saved with %j differs from one with %j in %i excuses', async (before, now, count) => {
  expect(listUnapproved(await cluster(before).plan(), await cluster(now).plan())).toHaveLength(count)
})
