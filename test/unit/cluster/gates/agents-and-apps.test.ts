// What the checks of agents, apps and the comparison with before tell apart.
import { afterEach, describe, expect, test, vi } from 'vitest'
import { fetchAgents } from '../../../../src/cluster/discovery/mesos/mesos-leader.ts'
import { getAgentsSummary } from '../../../../src/health/status/parts.ts'
import { planNodeActivate } from '../../../../src/operations/nodes/plan-drain.ts'
import { planNodeRestart } from '../../../../src/operations/nodes/plan-restart.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { fakeRun } from '../../../utils/fake-run.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

afterEach(() => void vi.useRealTimers())

describe('agents-registered', () => {
  const ask = (fake: FakeContext, expected: readonly string[] | 'all-known' = 'all-known') =>
    verdictOf(fake, { type: 'agents-registered', expected })

  test('all that the cluster file names are active', async () => {
    expect(await ask(fakeContext())).toEqual({ passed: true, observed: '3 active', expected: '3 active' })
  })

  test('one that is registered and not active is named', async () => {
    const fake = fakeContext()
    fake.agent('a2').active = false

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: 'a2 not active',
      expected: '3 active',
      suggestion: expect.stringContaining('dcos-mesos-slave'),
    })
  })

  test('one that Mesos does not list is missed because the cluster file names it', async () => {
    const fake = fakeContext()
    fake.agents.pop()

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: 'a3 not active',
      expected: '3 active',
      suggestion: expect.stringContaining('if a3 is retired'),
    })
  })

  test('one that somebody marked gone, but that runs, is named with what lets it in again', async () => {
    const fake = fakeContext()
    fake.agents.splice(1, 1)
    fake.gone.push('S-gone')
    fake.node('a2').idOnDisk = 'S-gone'

    expect(await ask(fake)).toMatchObject({
      observed: expect.stringMatching(/^Mesos refuses a2: its id S-gone was marked gone at [-0-9]+T[0-9:]+Z$/),
      suggestion:
        'let it join with a new id:  dcosctl node exec a2 --sudo -- rm /var/lib/mesos/slave/meta/slaves/latest',
    })
  })

  const refusal = 'Configuration change not permitted under `additive` policy: Hostname changed from a to b'
  const start = (at: number, words: string) => [
    `[${at}.0] a2 systemd[1]: Started Mesos Agent.`,
    `[${at}.1] a2 mesos[7]: ${words}`,
    `[${at}.2] a2 systemd[1]: dcos-mesos-slave.service: Main process exited, code=exited, status=1/FAILURE`,
  ]

  test('one that ends at every start because its identity was changed is named, in the words of Mesos', async () => {
    const fake = fakeContext()
    fake.agent('a2').active = false
    fake.node('a2').journal = start(990, `EXIT with status 1: Failed to perform recovery: ${refusal}`)

    expect(await ask(fake)).toMatchObject({
      observed: `a2 does not start: "${refusal}"`,
      suggestion: 'on a2, undo that change:  sudo vi /var/lib/dcos/mesos-slave-common',
    })
  })

  test('the refusal of an earlier start is not the cause', async () => {
    const fake = fakeContext()
    fake.agent('a2').active = false
    fake.node('a2').journal = [...start(980, refusal), ...start(990, "Failed to load flag 'gc_delay'")]

    expect(await ask(fake)).toMatchObject({ observed: 'a2 not active' })
  })

  test('one whose machine is down for maintenance is not missed, and is told how that ends', async () => {
    const fake = fakeContext()
    fake.maintenance.push(...fake.agents.splice(1, 1).map(({ address }) => address))
    const refused = {
      message: expect.stringContaining('a2 is down for maintenance'),
      next: [expect.stringContaining('/machine/up')],
    }

    expect(await ask(fake)).toMatchObject({
      passed: true,
      observed: "2 active; a2 in maintenance, until Mesos' /machine/up",
    })
    expect(await getAgentsSummary(fake.ctx)).toMatchObject({ missing: [], inMaintenance: ['a2'] })
    await expect(planNodeActivate(fake.ctx, ['a2'])).rejects.toMatchObject(refused)
    await expect(planNodeRestart(fake.ctx, { names: ['a2'], reason: 'r' })).rejects.toMatchObject(refused)
  })

  test('one that Mesos waits for after a change of leader is missed, though the cluster file does not name it', async () => {
    const fake = fakeContext({ agents: 3, file: { nodes: {} } })
    fake.agent('a3').awaited = true

    expect(await ask(fake)).toMatchObject({ passed: false, observed: '127.0.0.23 not active', expected: '3 active' })
  })

  test('one that Mesos holds for unreachable is counted', async () => {
    const fake = fakeContext()
    fake.unreachableAgents = 1

    expect(await ask(fake)).toMatchObject({ passed: false, observed: '1 unreachable' })
  })

  test('one that is not wanted may be away', async () => {
    const fake = fakeContext()
    fake.agent('a3').active = false

    expect(await ask(fake, ['a1', 'a2'])).toMatchObject({ passed: true })
  })

  test('of many that are missing five are named and the rest counted', async () => {
    const fake = fakeContext({ agents: 9 })
    for (const agent of fake.agents) agent.active = false

    expect(await ask(fake)).toMatchObject({ observed: 'a1, a2, a3, a4, a5 and 4 more not active' })
  })

  test('an empty cluster of a leader that has not recovered is not taken for one without agents', async () => {
    const fake = fakeContext()
    fake.node('m1').mesos = 'elected-not-recovered'

    expect(await ask(fake, [])).toMatchObject({
      passed: false,
      observed: 'no Mesos master leads with a recovered registry',
    })
  })
})

describe('agent-registered', () => {
  const check: Check = { type: 'agent-registered', node: 'a2', id: '68f22737-S1' }
  const expected = 'active in Mesos with its old id'

  test('one that is active under its id is well', async () => {
    expect(await verdictOf(fakeContext(), check)).toEqual({ passed: true, observed: 'active, 68f22737-S1', expected })
  })

  test('one that is inactive, and one that is missing, are told apart', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const fake = fakeContext()
    fake.agent('a2').active = false
    expect(await verdictOf(fake, check)).toMatchObject({
      passed: false,
      observed: 'a2 is registered but not active (unavailable)',
    })

    fake.agents.splice(1, 1)
    vi.advanceTimersByTime(2_000)
    expect(await verdictOf(fake, check)).toMatchObject({
      passed: false,
      observed: 'a2 is not registered (unavailable)',
    })
  })

  test('one with another id has lost its tasks', async () => {
    const fake = fakeContext()
    fake.agent('a2').id = '68f22737-S9'

    expect(await verdictOf(fake, check)).toMatchObject({
      passed: false,
      observed: 'a2 is active, but with the new id 68f22737-S9: any tasks that it ran are lost',
      expected,
    })
  })

  test('how long it has been away is counted down to where Mesos gives it up, and forgotten when it is back', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const fake = fakeContext()
    fake.agent('a2').active = false
    const observed = async () => (await verdictOf(fake, check)).observed

    expect(await observed()).toMatch(/ \(unavailable\)$/)
    vi.advanceTimersByTime(130_000)
    expect(await observed()).toMatch(/ \(unavailable for 2 min; Mesos gives up on it after 5 min\)$/)
    vi.advanceTimersByTime(110_000)
    expect(await observed()).toMatch(/ \(unavailable for 4 min; Mesos gives up on it after 5 min\)$/)

    fake.agent('a2').active = true
    vi.advanceTimersByTime(2_000)
    expect(await observed()).toBe('active, 68f22737-S1')
    fake.agent('a2').active = false
    vi.advanceTimersByTime(2_000)
    expect(await observed()).toMatch(/ \(unavailable\)$/)
  })
})

describe('an agent that somebody drained', () => {
  test('is named, and no fault, also when it was switched off', async () => {
    const fake = fakeContext({ agents: 4 })
    const check: Check = { type: 'agents-registered', expected: 'all-known' }
    fake.agent('a2').drain = 'DRAINED'
    expect(await verdictOf(fake, check)).toEqual({
      passed: true,
      observed: '3 active; a2 drained',
      expected: '3 active',
    })

    const fresh = fakeContext({ agents: 4, file: { nodes: {} } })
    fresh.lost.push({ id: fresh.agent('a2').id, since: '2026-11-20T02:11:00.000Z', deactivated: true })
    fresh.agents.splice(1, 1)
    expect(await verdictOf(fresh, check)).toMatchObject({ passed: true, observed: '3 active; 68f22737-S1 deactivated' })
  })

  test('comes back from a restart as it was', async () => {
    const fake = fakeContext()
    fake.agent('a2').drain = 'DRAINED'

    const check: Check = { type: 'agent-registered', node: 'a2', id: '68f22737-S1' }
    expect(await verdictOf(fake, check)).toMatchObject({ passed: true, observed: 'drained, 68f22737-S1' })
  })
})

describe('no-deployments', () => {
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'no-deployments' })

  test('no configuration change is well', async () => {
    expect(await ask(fakeContext())).toEqual({ passed: true, observed: 'none', expected: 'no deployment' })
  })

  test('those under way are counted, their apps named once', async () => {
    const fake = fakeContext()
    fake.marathon.deployments.push({ id: 'd1', affectedApps: ['/web'] }, { id: 'd2', affectedApps: ['/web', '/db'] })

    expect(await ask(fake)).toMatchObject({ passed: false, observed: '2 running, for /web, /db' })
  })
})

describe('may-go-down, if no task ends', () => {
  const ask = (change: (fake: FakeContext) => void) => {
    const fake = fakeContext()
    change(fake)
    return verdictOf(fake, { type: 'may-go-down', node: 'a2', stop: { kind: 'keeps-tasks' } })
  }
  const web = (app: Partial<FakeContext['marathon']['apps'][number]>) => (fake: FakeContext) =>
    void Object.assign(fake.marathon, { apps: fake.marathon.apps.map(each => ({ ...each, ...app })) })

  test('an app that lacks a task, and one with an unhealthy task, hold the next agent back', async () => {
    expect(await ask(web({}))).toMatchObject({ passed: true })
    expect(await ask(web({ tasksRunning: 2 }))).toMatchObject({
      passed: false,
      observed: '/web lacks 1 of 3',
      expected: 'every service can spare what it loses',
    })
    expect(await ask(web({ tasksUnhealthy: 2 }))).toMatchObject({ passed: false })
  })

  test('what was missing before holds nothing back, more does', async () => {
    const fake = fakeContext()
    web({ tasksRunning: 1 })(fake)
    const run = fakeRun(fake, await planNodeRestart(fake.ctx, { names: ['a2'], reason: 'test' }))

    expect(await run.ask('agents/a2/tasks-survive')).toMatchObject({ passed: true })
    web({ tasksRunning: 0 })(fake)
    expect(await run.ask('agents/a2/tasks-survive')).toMatchObject({
      passed: false,
      observed: expect.stringMatching(/^\/web lacks 1 of 3 /),
    })
  })

  test('a deleted app is no reason to wait, and more tasks than wanted make up for nothing', async () => {
    expect(await ask(fake => void fake.marathon.apps.pop())).toMatchObject({ passed: true })
    const more = { id: '/more', instances: 1, tasksRunning: 3, tasksUnhealthy: 0 }
    const less = { id: '/less', instances: 3, tasksRunning: 1, tasksUnhealthy: 0 }
    expect(await ask(fake => Object.assign(fake.marathon, { apps: [more, less] }))).toMatchObject({ passed: false })
  })

  test('an agent that is down itself is not held back: its apps wait for it', async () => {
    const verdict = await ask(fake => {
      web({ tasksRunning: 2 })(fake)
      fake.agent('a2').active = false
    })

    expect(verdict).toMatchObject({ passed: true, observed: 'a2 is down already' })
  })
})

describe('as-before', () => {
  const baseline = {
    frameworkId: '68f22737-0001',
    agents: [
      { node: 'a1', address: '127.0.0.21', id: '68f22737-S0' },
      { node: 'a2', address: '127.0.0.22', id: '68f22737-S1' },
    ],
    apps: [{ id: '/web', instances: 3, running: 3, unhealthy: 0 }],
  }
  const observed = async (change: (fake: FakeContext) => void) => {
    const fake = fakeContext({ agents: 2 })
    change(fake)
    const { passed, observed } = await verdictOf(fake, { type: 'as-before', baseline })
    return passed ? `well: ${observed}` : observed
  }

  test('the same agents and apps are well', async () => {
    expect(await observed(() => {})).toBe('well: agents: 2, apps: 1')
  })

  test('a scheduler that has tasks and is not connected is a warning', async () => {
    const fake = fakeContext({ agents: 2 })
    const tasks = [{ id: 't', slave_id: fake.agent('a1').id, state: 'TASK_RUNNING' }]
    fake.frameworks.push({ id: 'F', name: 'k8s', roles: [], connected: false, tasks })

    expect(await verdictOf(fake, { type: 'as-before', baseline })).toMatchObject({
      passed: true,
      warning: expect.stringContaining('the scheduler of k8s is not connected'),
    })
  })

  test('an agent that is gone, and one with another id, are told apart', async () => {
    expect(await observed(fake => void fake.agents.pop())).toBe('agent a2 is gone')
    expect(await observed(fake => Object.assign(fake.agent('a1'), { active: false }))).toBe('agent a1 is gone')
    expect(await observed(fake => Object.assign(fake.agent('a1'), { id: 'S9' }))).toBe('agent a1 has a new id')
  })

  test('an app that runs less or is less healthy is worse, and a deleted one is not', async () => {
    const app = (change: Readonly<Record<string, number>>) =>
      observed(fake => Object.assign(fake.marathon, { apps: fake.marathon.apps.map(app => ({ ...app, ...change })) }))

    expect(await observed(fake => void fake.marathon.apps.pop())).toContain('well')
    expect(await app({ tasksRunning: 2 })).toBe('/web lacks 1 of 3')
    expect(await app({ tasksUnhealthy: 1 })).toBe('/web lacks 1 of 3')
    expect(await app({ tasksRunning: 4, instances: 4 })).toContain('well')
  })

  test('pods count like apps: an instance that is gone or unhealthy is worse', async () => {
    const before = { ...baseline, apps: [{ id: '/shop/pod', instances: 2, running: 2, unhealthy: 0 }] }
    const now = async (...instances: readonly string[]) => {
      const fake = fakeContext({ agents: 2 })
      const spec = { id: '/shop/pod', scaling: { kind: 'fixed', instances: 2 } }
      fake.marathon.pods = [
        { id: '/shop/pod', status: 'DEGRADED', spec, instances: instances.map(status => ({ status })) },
      ]
      return (await verdictOf(fake, { type: 'as-before', baseline: before })).observed
    }

    expect(await now('STABLE', 'STABLE')).toBe('agents: 2, apps: 1')
    expect(await now('STABLE', 'STAGING')).toBe('/shop/pod lacks 1 of 2')
    expect(await now('STABLE', 'DEGRADED')).toBe('/shop/pod lacks 1 of 2')
  })

  test('another framework id means that the old tasks are orphans', async () => {
    expect(await observed(fake => Object.assign(fake.marathon, { frameworkId: 'F-9' }))).toBe(
      "Marathon's framework id is F-9",
    )
    expect(await observed(fake => Object.assign(fake.marathon, { frameworkId: null }))).toBe(
      "Marathon's framework id is none",
    )
  })

  test('without a Marathon that leads there is nothing to compare with', async () => {
    expect(await observed(fake => Object.assign(fake.marathon, { leader: undefined }))).toMatch(
      /^no Marathon leads; .*502/,
    )
  })
})

describe('an agent that a run has lost', () => {
  const check = { type: 'agents-registered', expected: 'all-known' } as const
  const ask = (ctx: FakeContext['ctx'], excused: Record<'dropped' | 'held', readonly string[]>) =>
    gateChecks[check.type](
      check,
      ctx,
      gateContextOf({
        run: {
          dropped: new Set(excused.dropped),
          held: new Set(excused.held),
        },
      }),
    )

  test('is not waited for once it is gone, though Mesos still lists it as awaited', async () => {
    const fake = fakeContext()
    Object.assign(fake.agent('a2'), { awaited: true })
    fake.gone.push(fake.agent('a2').id)

    expect((await fetchAgents(fake.ctx)).agents).toHaveLength(2)
    expect(await ask(fake.ctx, { dropped: ['a2'], held: [] })).toMatchObject({ passed: true })
  })

  test('keeps the name that it has in the plan, if it is removed from the cluster file', async () => {
    const fake = fakeContext({ file: { nodes: {} } })
    fake.agent('a2').active = false
    const ctx = { ...fake.ctx, plannedNames: new Map([[fake.agent('a2').address, 'a2']]) }

    expect(await ask(ctx, { dropped: [], held: [] })).toMatchObject({ passed: false, observed: 'a2 not active' })
    expect(await ask(ctx, { dropped: [], held: ['a2'] })).toMatchObject({ passed: true })
  })
})
