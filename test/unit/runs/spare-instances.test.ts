// No drain, patch or rollout takes more instances from a service than it can spare, unless the operator names it.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { reopenAgentHandler } from '../../../src/operations/nodes/drain-agent.ts'
import { planNodeDrain } from '../../../src/operations/nodes/plan-drain.ts'
import { listMissingAcceptances } from '../../../src/plan/consent.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { listRollouts } from '../../../src/plan/estimate.ts'
import { countSpare } from '../../../src/plan/facts/services.ts'
import { formatListNote } from '../../../src/plan/notes.ts'
import { buildRunReport } from '../../../src/runs/reports/format-run.ts'
import { chooseNextNode } from '../../../src/runs/rollout/choose-node.ts'
import { moveInstancesHandler } from '../../../src/runs/rollout/move-instances.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { withConsent } from '../../utils/consent.ts'
import { laneOverviewOf, stepContextOf } from '../../utils/contexts.ts'
import { fakeRun } from '../../utils/fake-run.ts'
import type { FakeContext } from '../../utils/fake-world.ts'
import { cluster, now, pass } from './busy-cluster.ts'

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
const maintain = (fake: FakeContext, names: readonly string[], accept: readonly string[] = []) =>
  getRolloutStrategy(fake.ctx).planMaintenance(fresh(fake), { names, reboot: 'always', reason: 'r', accept })
const drain = (fake: FakeContext, names: readonly string[]) => planNodeDrain(fresh(fake), { names })
const needs = async (plan: Promise<DcosPlan>) => listMissingAcceptances(await plan)
const textOf = async (plan: Promise<DcosPlan>) => (await plan).notes.flatMap(formatListNote).join('\n')
const volume = { holds: 'volume' } as const

test.each([
  [1, 1, undefined, 0],
  [1, 0, undefined, 0],
  [2, 1, undefined, 1],
  [7, 1, undefined, 1],
  [8, 1, undefined, 2],
  [10, 0.5, undefined, 5],
  [10, 0.99, undefined, 1],
  [10, 0, undefined, 9],
  [10, 0, 'volume', 1],
  [10, 0, 'reservation', 1],
] as const)('of %i instances at a capacity of %d with %s, it can spare %i', (wantedCount, capacity, holds, spare) => {
  expect(countSpare({ wantedCount, minimumHealthCapacity: capacity, holds })).toBe(spare)
})

describe('the plan', () => {
  test('moves the instances that are packed on one agent, and needs no acceptance', async () => {
    const { fake, add } = cluster()
    add('/raft', ['a1', 'a1', 'a1'])

    for (const plan of [maintain, drain]) {
      expect(await needs(plan(fake, ['a1']))).toEqual([])
      expect(await textOf(plan(fake, ['a1']))).toContain(
        'move first, no more at once than their app can spare: /raft (3 of its 3)',
      )
    }
  })

  test.each([
    ['the memory free', { mem: 1e9 }],
    ['the CPUs free for the role slave_public', { cpus: 1, acceptedResourceRoles: ['slave_public'] }],
    ['the port 80 free', { requirePorts: true, portDefinitions: [{ port: 80 }] }],
    ['the port 80 free', { container: { portMappings: [{ hostPort: 80 }] } }],
    ['its constraint hostname:LIKE', { constraints: [['hostname', 'LIKE', '127.0.0.21']] }],
    ['its constraint hostname:CLUSTER', { constraints: [['hostname', 'CLUSTER']] }],
    ['its constraint rack:MAX_PER:3', { constraints: [['rack', 'MAX_PER', '3']] }],
  ])('needs the name of an app that no other agent has %s for', async (reason, definition) => {
    const { fake, add, getApp } = cluster()
    for (const agent of fake.agents) agent.placement = { attributes: {} }
    add('/raft', ['a1', 'a1', 'a1'])
    Object.assign(getApp('/raft'), definition)

    expect(await needs(maintain(fake, ['a1']))).toEqual(['app-outage:/raft'])
    expect(await textOf(maintain(fake, ['a1']))).toContain(reason)
  })

  test('counts the room that the first instances take', async () => {
    const { fake, add, getApp } = cluster()
    const size = { cpus: 4, mem: 1000, disk: 0, gpus: 0 }
    const used = [{ name: 'mem', scalar: { value: 400 }, role: '*' }]
    for (const agent of fake.agents) agent.placement = { unreserved_resources: size, used_resources_full: used }
    add('/raft', ['a1', 'a1', 'a1', 'a1'])
    Object.assign(getApp('/raft'), { mem: 600 })
    expect(await needs(maintain(fake, ['a1']))).toEqual([])

    fake.agent('a4').deactivated = true
    expect(await needs(maintain(fake, ['a1']))).toEqual(['app-outage:/raft'])
  })

  test('needs the name where no agent can be deactivated', async () => {
    const { fake, add } = cluster()
    add('/raft', ['a1', 'a1', 'a2'])
    fake.node('m1').mesosVersion = '1.8.2'

    expect(await needs(maintain(fake, ['a1', 'a2']))).toEqual(['app-outage:/raft'])
    expect(await needs(maintain(fake, ['a2']))).toEqual([])
  })

  test('adds up what a drain of several agents takes, which a maintenance does not', async () => {
    const { fake, add, getApp } = cluster()
    add('/db', ['a1', 'a2', 'a3'], volume)
    add('/proxy', ['a1', 'a2', 'a3', 'a4'])
    Object.assign(getApp('/proxy'), { constraints: [['hostname', 'UNIQUE']] })

    expect(await needs(drain(fake, ['a1']))).toEqual([])
    expect(await needs(drain(fake, ['a1', 'a2']))).toEqual(['app-outage:/db', 'app-outage:/proxy'])
    expect(await needs(maintain(fake, ['a1', 'a2']))).toEqual([])
    expect(await textOf(maintain(fake, ['a1', 'a2']))).toContain('/db loses 1 of 3 instances with a1')
  })

  test('a drain does not wait for an instance for which it has found no room', async () => {
    const { fake, add, getApp, end } = cluster()
    add('/proxy', ['a1', 'a2', 'a3', 'a4'])
    Object.assign(getApp('/proxy'), { constraints: [['hostname', 'UNIQUE']] })
    const run = fakeRun(fake, await drain(fake, ['a4']))
    await run.ask('agents/a4/can-lose-tasks')
    end('/proxy', 'a4', 'TASK_KILLED')
    fake.agent('a4').drain = 'DRAINED'

    expect(await run.ask('agents/a4/tasks-return')).toMatchObject({ passed: true })
  })

  test('counts a replica that is down already, and only waits for one that has just ended', async () => {
    const { fake, add, end } = cluster()
    add('/db', ['a1', 'a2', 'a3'], volume)
    end('/db', 'a3')
    const waiting = drain(fake, ['a1'])
    expect(await needs(waiting)).toEqual([])
    expect(await fakeRun(fake, await waiting).ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: false })

    pass(300)
    expect(await needs(drain(fake, ['a1']))).toEqual(['app-outage:/db'])
    expect(await needs(drain(fake, ['a3']))).toEqual([])
  })

  test('only a drain restarts an app with one instance unasked, and only without a volume', async () => {
    const { fake, add } = cluster()
    add('/wiki', ['a1'])
    add('/pg', ['a2'], volume)

    expect(await needs(drain(fake, ['a1']))).toEqual([])
    expect(await needs(maintain(fake, ['a1']))).toEqual(['app-outage'])
    expect(await needs(drain(fake, ['a2']))).toEqual(['app-outage'])
    expect(await needs(maintain(fake, ['a1'], ['app-outage:/wiki']))).toEqual(['app-outage:/wiki'])
  })

  test('a bare acceptance covers no app with several instances, and the refusal names all', async () => {
    const { fake, add } = cluster()
    add('/wiki', ['a1'])
    add('/db', ['a1', 'a1', 'a2'], volume)
    add('/ledger', ['a1', 'a1'], volume)

    await expect(withConsent(maintain(fake, ['a1']), { accept: ['app-outage'], reason: 'r' })).rejects.toMatchObject({
      missingFlags: [{ value: 'app-outage:/db' }, { value: 'app-outage:/ledger' }],
    })
  })

  test.each([
    [['a1', 'a2', 'a3'], 'volume', ['task-loss']],
    [['a1', 'a1', 'a3'], 'volume', ['app-outage:data/store']],
    [['a1', 'a1', 'a3'], 'reservation', ['task-loss']],
  ] as const)('a framework on %j with a %s needs %j', async (nodes, holds, names) => {
    const { fake } = cluster()
    const tasks = nodes.map((node, n) => ({
      id: `n${n}`,
      slave_id: fake.agent(node).id,
      state: 'TASK_RUNNING',
      holds,
      pod: `p${n}`,
    }))
    fake.frameworks.push({ id: 'F', name: 'data/store', roles: [], connected: true, tasks })

    expect(await needs(maintain(fake, ['a1']))).toEqual(names)
  })

  test('does not wait for a pod on a drained agent, although another one has just been replaced', async () => {
    const { fake } = cluster()
    const pod = (n: number, state = 'TASK_RUNNING') => ({
      ...{ id: `node-${n}__${state}`, name: `node-${n}-server`, pod: `p${n}-${state}`, holds: 'volume' as const },
      ...{ slave_id: fake.agent(`a${n}`).id, state, statuses: [{ state, timestamp: now() }] },
    })
    const tasks = [pod(1, 'TASK_KILLED'), pod(2), pod(3, 'TASK_KILLED'), pod(3)]
    fake.frameworks.push({ id: 'F', name: 'store', roles: [], connected: true, tasks })
    fake.agent('a1').drain = 'DRAINED'

    expect(await needs(drain(fake, ['a2']))).toEqual(['app-outage:store'])
  })

  test('a restart that ends more tasks than an app can spare needs its name too', async () => {
    const { add, plan } = cluster()
    add('/raft', ['a1', 'a1', 'a2'], { isDocker: true })
    add('/spread', ['a1', 'a2', 'a3'], { isDocker: true })

    expect(await needs(plan())).toEqual(['task-loss', 'app-outage:/raft'])
  })
})

describe('the run', () => {
  test('a bare acceptance does not follow an app that has got more instances', async () => {
    const { fake, add, start, getApp } = cluster()
    add('/pg', ['a1'], volume)
    const run = fakeRun(fake, await maintain(fake, ['a1'], ['app-outage']))
    expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
    getApp('/pg').instances++
    start('/pg', 'a1', volume)

    expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: false })
  })

  test.each([
    ['a1', 'a1', 'a1'],
    ['a1', 'a2'],
  ])(
    'waits until the tasks on %s, %s of an app that has crashed lately count, and then keeps them',
    async (...nodes) => {
      const { fake, add, start, end, getApp } = cluster()
      add('/young', ['a1'], {}, 15)
      end('/young', 'a1')
      for (const node of nodes) start('/young', node)
      getApp('/young').instances = 3
      const run = fakeRun(fake, await drain(fake, ['a1']))
      expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: false, waiting: 'only-warns' })

      pass(300)

      expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
      expect(await run.ask('agents/a1/drain-can-lose-tasks')).toMatchObject({ passed: nodes.length < 3 })
    },
  )

  test('waits the whole five minutes for them, although the time limit is shorter', async () => {
    const { fake, add, start, end, getApp } = cluster()
    fake.ctx.file.patience.agent.within = '30s'
    add('/young', ['a1'], {}, 15)
    end('/young', 'a1')
    for (const node of ['a1', 'a1', 'a1']) start('/young', node)
    getApp('/young').instances = 3
    const run = fakeRun(fake, await drain(fake, ['a1']))

    expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: false, extraSeconds: 275 })
  })

  test('an app with one instance that has crashed lately needs its acceptance, and is then not waited for', async () => {
    const { fake, add, start, end } = cluster()
    add('/young', ['a1'], {}, 15)
    end('/young', 'a1')
    start('/young', 'a1')
    const plan = maintain(fake, ['a1'])

    expect(await needs(plan)).toEqual(['app-outage'])
    expect(await fakeRun(fake, await plan).ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
  })

  test('drains only once the instances have moved', async () => {
    const { fake, add } = cluster()
    add('/raft', ['a1', 'a1', 'a2'])
    const run = fakeRun(fake, await maintain(fake, ['a1']))

    expect(await run.ask('agents/a1/can-lose-tasks')).toMatchObject({ passed: true })
    expect(await run.ask('agents/a1/drain-can-lose-tasks')).toMatchObject({
      passed: false,
      observed: '/raft loses 2 of 3 instances with a1, and can spare 1',
    })
  })

  test('does not begin to move if the room has gone since the plan', async () => {
    const { fake, add } = cluster()
    add('/raft', ['a1', 'a1', 'a2'])
    const run = fakeRun(fake, await maintain(fake, ['a1']))
    for (const name of ['a2', 'a3', 'a4']) fake.agent(name).deactivated = true

    expect((await run.ask('agents/a1/can-lose-tasks')).observed).toContain('(no other agent is active)')
    expect((await run.ask('agents/a1/drain-can-lose-tasks')).observed).toContain('(no other agent is active)')
  })

  test.each([
    ['restart', volume, 'a4'],
    ['restart', {}, 'a2'],
    ['maintenance', {}, 'a4'],
  ])('in a %s, beside a1 with a task like %j, the next agent is %s', async (kind, more, start) => {
    const { fake, add, remove, plan } = cluster({ agents: { atMost: 3 } })
    remove('/web')
    add('/db', ['a1', 'a2', 'a3'], more)
    const rolling = listRollouts(await (kind === 'restart' ? plan() : maintain(fake, ['a1', 'a2', 'a4']))).at(-1)

    expect(
      await chooseNextNode(rolling, laneOverviewOf({ candidates: ['a2', 'a4'], underWay: ['a1'] }), fresh(fake)),
    ).toMatchObject({
      start,
    })
  })

  test('leaves an agent active to which instances can move', async () => {
    const { fake, add, remove } = cluster({ agents: { atMost: 4 } })
    remove('/web')
    add('/raft', ['a1', 'a1', 'a1'])
    const [rolling] = listRollouts(await maintain(fake, ['a1', 'a2', 'a3', 'a4']))

    expect(
      await chooseNextNode(rolling, laneOverviewOf({ candidates: ['a4'], underWay: ['a1', 'a2', 'a3'] }), fresh(fake)),
    ).toEqual({
      wait: 'a4 waits, since /raft needs room to move',
    })
  })

  test.each([
    [{ mem: 64 }, { start: 'a2' }],
    [{ mem: 1e9 }, { wait: 'a2 waits, since /big needs room to move' }],
    [{ constraints: [['hostname', 'LIKE', 'nowhere']] }, { start: 'a2' }],
  ])('takes a second agent only if the others have the resources for its instances: %j', async (fields, choice) => {
    const { fake, add, remove, getApp } = cluster({ agents: { atMost: 4 } })
    remove('/web')
    add('/big', ['a2', 'a3'])
    Object.assign(getApp('/big'), fields)
    const [rolling] = listRollouts(await maintain(fake, ['a1', 'a2']))

    expect(
      await chooseNextNode(rolling, laneOverviewOf({ candidates: ['a2'], underWay: ['a1'] }), fresh(fake)),
    ).toMatchObject(choice)
  })
})

describe('a move', () => {
  /** Marathon starts a replacement only after its delay was reset, as if the app had failed earlier. */
  async function moving(count: number, { hasRoom = true, accept = [] as string[] } = {}) {
    const made = cluster()
    const { fake, tasks, getApp } = made
    made.add('/raft', Array(count).fill('a1'))
    const run = fakeRun(fake, await withConsent(maintain(fake, ['a1'], accept), { accept, reason: 'r' }))
    await run.ask('agents/a1/can-lose-tasks')
    run.begin('a1')
    const batches: number[] = []
    let [lowest, isDelayed] = [count, true]
    fake.marathon.onKill = ids => {
      expect(fake.agent('a1').deactivated).toBe(true)
      batches.push(ids.length)
      for (const task of tasks) if (ids.includes(task.id)) task.state = 'TASK_KILLED'
      getApp('/raft').tasksRunning -= ids.length
      lowest = Math.min(lowest, getApp('/raft').tasksRunning)
    }
    fake.marathon.resetDelay = () => {
      isDelayed = false
      return true
    }
    clock.onPause = () => hasRoom && !isDelayed && getApp('/raft').tasksRunning < count && made.start('/raft', 'a2')
    const remember = async (changes: object) => run.applyEvent({ event: 'remembered', changes })
    const step = stepContextOf({ getRunInfo: () => ({ ...run.state, remember }) })
    const agent = { node: 'a1', id: fake.agent('a1').id }
    return {
      ...made,
      run,
      batches,
      getLowest: () => lowest,
      move: () =>
        moveInstancesHandler.perform({ type: 'move-instances', ...agent, within: 60, every: 5 }, fresh(fake), step),
      reopen: () => reopenAgentHandler.perform({ type: 'reopen-agent', ...agent }, fresh(fake), step),
    }
  }

  test.each([
    [3, [1, 1], 2],
    [9, [2, 2, 2, 1], 7],
  ])('of %i instances kills %j, each time after the others are back', async (count, batches, lowest) => {
    const moved = await moving(count)

    expect(await moved.move()).toBe(`a1 is deactivated; moved ${batches.reduce((a, b) => a + b)} of /raft`)
    expect([moved.batches, moved.getLowest()]).toEqual([batches, lowest])
    expect(await moved.run.ask('agents/a1/drain-can-lose-tasks')).toMatchObject({ passed: true })
    const report = buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: moved.run.state })
    expect(report.text).toContain(`Lowest seen ${lowest} of ${count}: /raft.`)
  })

  test('counts again, and kills nothing while an instance is missing for another reason', async () => {
    const { move, batches, end, getLowest } = await moving(4, { hasRoom: false })
    end('/raft', 'a1')

    await expect(move()).rejects.toThrow('/raft')
    expect([batches, getLowest()]).toEqual([[], 4])
  })

  test('whose replacement finds no place says why, and the agent takes tasks again', async () => {
    const { fake, move, reopen, batches } = await moving(3, { hasRoom: false })
    const summary = { rejectSummaryLastOffers: [{ reason: 'InsufficientMemory', declined: 3 }] }
    Object.assign(fake.marathon, {
      queue: [{ app: { id: '/raft' }, delay: { overdue: true }, processedOffersSummary: summary }],
    })

    await expect(move()).rejects.toThrow(
      'the replacement in /raft finds no place (InsufficientMemory), after 1 min 30 s',
    )
    expect(batches).toEqual([1])
    expect((await reopen()).evidence).toBe('a1 is active')
  })

  test('goes on without a replacement if the outage was accepted, and a drain is not taken back', async () => {
    const { fake, move, reopen } = await moving(3, { hasRoom: false, accept: ['app-outage:/raft'] })

    await expect(move()).resolves.toContain('moved 1 of /raft')
    fake.agent('a1').drain = 'DRAINED'
    expect((await reopen()).evidence).toBe('a1 is drained')
  })
})

describe('an app that was stable', () => {
  async function patched(prepare: (made: ReturnType<typeof cluster>) => void = () => {}) {
    const made = cluster()
    made.add('/pay', ['a2', 'a3'])
    prepare(made)
    const run = fakeRun(made.fake, await maintain(made.fake, ['a1', 'a2', 'a3'], ['app-outage']))
    await run.ask('agents/a1/can-lose-tasks')
    run.begin('a1')
    run.applyEvent({ event: 'step-finished', part: 'agents/a1/activate', found: 'absent', evidence: '' })
    run.finish('a1')
    const ask = () => run.ask('agents/a2/still-healthy')
    async function crash(...nodes: readonly string[]) {
      for (const node of nodes) {
        pass(1)
        made.start('/pay', node)
        pass(30)
        Object.assign(made.tasks.at(-1) ?? {}, { state: 'TASK_FAILED' }).statuses.push({
          state: 'TASK_FAILED',
          timestamp: now(),
        })
        made.getApp('/pay').tasksRunning--
        await ask()
      }
      return ask()
    }
    return { ...made, run, crash }
  }

  test('pauses the run at its third crash on finished agents, until an override, and is named at the end', async () => {
    const { run, crash } = await patched()

    expect(await crash('a1', 'a1')).toMatchObject({ passed: true })
    expect(await crash('a1')).toMatchObject({
      passed: false,
      waiting: 'final',
      observed: '/pay was stable, and has crashed 3 times on finished agents',
    })
    run.override('agents/a2/still-healthy')
    expect(await crash('a1')).toMatchObject({ passed: true })
    expect(buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: run.state }).text).toContain(
      '4 crashes: /pay.',
    )
  })

  test('only gets a warning if it crashes on an untouched agent too', async () => {
    const { crash } = await patched()
    expect(await crash('a1', 'a4', 'a1', 'a1')).toMatchObject({
      passed: true,
      warning: expect.stringContaining('/pay'),
    })
  })

  const deploy = ({ getApp }: Pick<ReturnType<typeof cluster>, 'getApp'>) =>
    Object.assign(getApp('/pay'), { versionInfo: { lastConfigChangeAt: new Date().toISOString() } })

  test('gets a warning at once in a new version that has run nowhere else, and its crashes are counted', async () => {
    const made = await patched()
    deploy(made)

    expect(await made.crash('a1', 'a1', 'a1')).toMatchObject({
      passed: true,
      warning: expect.stringContaining('/pay began to crash after a deployment'),
    })
    const report = buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: made.run.state })
    expect(report.text).toContain('3 crashes: /pay.')
  })

  test.each([
    ['a new version', () => {}],
    ['a new app', ({ remove, tasks }: ReturnType<typeof cluster>) => [remove('/pay'), tasks.splice(3)]],
  ])('pauses the run in %s that runs well on an untouched agent', async (_, prepare) => {
    const made = await patched(prepare)
    if (!made.fake.marathon.apps.some(({ id }) => id === '/pay')) made.add('/pay', [])
    deploy(made)
    made.start('/pay', 'a4')

    expect(await made.crash('a1', 'a1')).toMatchObject({ passed: true })
    expect(await made.crash('a1')).toMatchObject({
      passed: false,
      observed: '/pay has run well on untouched agents, and has crashed 3 times on finished agents',
    })
  })

  test('pauses the run although each version crashes only twice', async () => {
    const made = await patched()
    deploy(made)
    made.start('/pay', 'a4')
    await made.crash('a1', 'a1')
    pass(10)
    await made.crash()
    deploy(made)
    made.start('/pay', 'a4')
    pass(40)

    expect(await made.crash('a1')).toMatchObject({ passed: false })
  })

  test.each([
    ['has not yet outlived the crashed tasks', () => {}],
    ['is of the version before', (made: Awaited<ReturnType<typeof patched>>) => [pass(300), deploy(made)]],
  ])('takes no task on an untouched agent for evidence that %s', async (_, afterwards) => {
    const made = await patched()
    deploy(made)
    await made.crash('a1', 'a1', 'a1')
    made.start('/pay', 'a4')
    pass(60)
    afterwards(made)

    expect(await made.crash()).toMatchObject({ passed: true })
  })

  test('only gets a warning in a new version that crashes on an untouched agent too', async () => {
    const made = await patched()
    deploy(made)
    made.start('/pay', 'a4')

    expect(await made.crash('a4', 'a1', 'a1', 'a1')).toMatchObject({ passed: true, warning: expect.any(String) })
  })

  test('has its crashes counted wherever they are, also if it lacked an instance at the plan', async () => {
    const { run, crash } = await patched(({ getApp }) => void getApp('/pay').instances++)
    run.begin('a2')
    await crash('a1', 'a2')

    expect(buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: run.state }).text).toContain(
      '2 crashes: /pay.',
    )
  })

  test('is not one that had crashed before the plan', async () => {
    const { crash } = await patched(({ start, end }) => {
      start('/pay', 'a4', {}, 15)
      end('/pay', 'a4')
    })
    expect(await crash('a1', 'a1', 'a1')).toMatchObject({ passed: true })
  })

  test('is one whose earlier crash another task has outlasted, and that crash excuses nothing', async () => {
    const { crash } = await patched(({ start, end }) => {
      start('/pay', 'a4', {}, 15)
      end('/pay', 'a4')
      pass(4000)
    })
    expect(await crash('a1', 'a1')).toMatchObject({ passed: true })
    expect(await crash('a1')).toMatchObject({ passed: false })
  })

  test('may crash while a service is down whose outage was accepted', async () => {
    const { run, crash, end, start } = await patched(({ add }) => add('/pg', ['a2'], volume))
    run.begin('a2')
    end('/pg', 'a2', 'TASK_KILLED')
    expect(await crash('a1', 'a1', 'a1')).toMatchObject({ passed: true })

    start('/pg', 'a2', volume)
    await crash('a1')
    expect(await crash('a1', 'a1', 'a1')).toMatchObject({ passed: false })
  })

  test('the soak says what has run on the canary', async () => {
    const { run, end, start } = await patched()
    end('/web', 'a1', 'TASK_KILLED')
    start('/web', 'a2')
    pass(30)
    expect((await run.ask('agents/still-healthy')).observed).toContain('a1 runs no service')
    start('/pay', 'a1')
    expect((await run.ask('agents/still-healthy')).observed).toContain('a1 runs /pay')

    const { text } = buildRunReport({ run: 'r', outcome: { run: 'finished' }, state: run.state })
    expect(text).toContain('The soak has tested /pay on a1.')
  })
})
