// What one agent's turn takes from a framework is back before the framework loses more.

import { afterEach, describe, expect, test, vi } from 'vitest'
import type { RunEvent } from '../../../src/engine/events.ts'
import { decodeJournal, encodeJournalRecord } from '../../../src/engine/journal.ts'
import * as kafka from '../../../src/operations/maintain/kafka-gate.ts'
import { planNodeDrain } from '../../../src/operations/nodes/plan-drain.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { listChecks, listSteps } from '../../../src/plan/types.ts'
import { chooseNextNode } from '../../../src/runs/rollout/choose-node.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { laneOverviewOf } from '../../utils/contexts.ts'
import { fakeRun } from '../../utils/fake-run.ts'
import { type FakeTask, fakeContext } from '../../utils/fake-world.ts'
import { summaryNotes } from '../../utils/plan-notes.ts'

afterEach(() => void vi.restoreAllMocks())

/** The framework has a task on each of a1 to a3. */
function cluster(holds: FakeTask['holds'], { name = 'store', kind = '', checkpoint = true } = {}) {
  const fake = fakeContext({
    agents: 4,
    file: { upgrade: { agents: { atMost: 3 }, frameworks: kind ? { [name]: kind } : {} } },
  })
  const framework = { id: 'F', name, roles: [], connected: true, checkpoint, tasks: [] as FakeTask[] }
  const start = (node: string, more: Partial<FakeTask> = {}) =>
    framework.tasks.push({
      id: `${name}-${framework.tasks.length}`,
      slave_id: fake.agent(node).id,
      state: 'TASK_RUNNING',
      statuses: [{ state: 'TASK_RUNNING', timestamp: 1000 + framework.tasks.length }],
      ...(holds && { holds }),
      ...more,
    })
  for (const node of ['a1', 'a2', 'a3']) start(node)
  fake.frameworks.push(framework)
  fake.ctx.addAgents(fake.agents)
  const flags = { names: [], agents: true, reason: 'test', accept: ['task-loss'] }
  const strategy = getRolloutStrategy(fake.ctx)
  return {
    fake,
    tasks: framework.tasks,
    start,
    end(node: string, state = 'TASK_KILLED') {
      const task = framework.tasks.findLast(({ slave_id: agentId }) => agentId === fake.agent(node).id)
      return Object.assign(task ?? expect.unreachable(), { state, statuses: [{ state, timestamp: 2000 }] })
    },
    plan: (more = {}) => strategy.planMaintenance(fake.ctx, { ...flags, reboot: 'always', ...more }),
    planRestart: () => strategy.planRestart(fake.ctx, flags),
  }
}

async function maintenance(...args: Parameters<typeof cluster>) {
  const made = cluster(...args)
  const run = fakeRun(made.fake, await made.plan())
  return {
    ...made,
    run,
    async beforeTurn(node: string) {
      const verdict = await run.ask(`agents/${node}/can-lose-tasks`)
      if (verdict.passed) run.begin(node)
      return verdict
    },
    afterTurn: (node: string) => run.ask(`agents/${node}/tasks-return`),
  }
}

describe('after its turn', () => {
  test.each([
    ['volume', '', undefined],
    ['reservation', '', undefined],
    [undefined, 'must-return', undefined],
    [undefined, '', 'only-warns'],
    ['reservation', 'may-end', 'only-warns'],
  ] as const)(
    'a task with %s, of a framework named %j, is waited for; the kind of waiting: %s',
    async (holds, kind, waiting) => {
      const { beforeTurn, afterTurn, end, start } = await maintenance(holds, { kind })
      await beforeTurn('a1')
      end('a1')

      const verdict = await afterTurn('a1')

      expect(verdict).toMatchObject({ passed: false, observed: 'store lacks 1 task that ran on a1' })
      expect(verdict.waiting).toBe(waiting)
      start('a1')
      expect(await afterTurn('a1')).toMatchObject({ passed: true })
    },
  )

  test.each([
    [{}, false],
    [{ exit_code: 1 }, false],
    [{ exit_code: 0 }, true],
  ])('a successor whose readiness check says %j is back: %s', async (command, passed) => {
    const { beforeTurn, afterTurn, end, start } = await maintenance('volume')
    await beforeTurn('a1')
    end('a1')
    start('a1', { statuses: [{ state: 'TASK_RUNNING', timestamp: 3000, check_status: { type: 'COMMAND', command } }] })
    expect(await afterTurn('a1')).toMatchObject({ passed })
  })

  test.each([
    ['store-0-node', 10, undefined, false],
    ['store-0-node', 10, true, true],
    ['store-0-node', 400, undefined, true],
    ['store-0-repair', 10, undefined, true],
  ])(
    'where Mesos lists no health checks, %s is %i s old and healthy: %s; it is back: %s',
    async (name, ageSeconds, healthy, passed) => {
      const { tasks, beforeTurn, afterTurn, end, start } = await maintenance('volume')
      for (const [index, task] of tasks.entries())
        Object.assign(task, { name: `store-${index}-node`, statuses: [{ ...task.statuses?.[0], healthy: true }] })
      await beforeTurn('a1')
      end('a1')
      const timestamp = Date.now() / 1000 - ageSeconds
      start('a1', { name, statuses: [{ state: 'TASK_RUNNING', timestamp, ...(healthy && { healthy }) }] })

      expect(await afterTurn('a1')).toMatchObject({ passed })
    },
  )

  test('a replica that was down before does not stand in for the one of this agent', async () => {
    const { beforeTurn, afterTurn, end, start } = await maintenance('volume')
    end('a2')
    await beforeTurn('a1')
    end('a1')
    start('a2')
    expect(await afterTurn('a1')).toMatchObject({ passed: false, observed: 'store lacks 1 task that ran on a1' })
  })

  test('a volume on the executor binds its pod, and a task that joins another pod is no successor', async () => {
    const { tasks, beforeTurn, afterTurn, end, start } = await maintenance('volume')
    for (const [index, task] of tasks.entries()) Object.assign(task, { pod: `node-${index}` })
    await beforeTurn('a1')
    end('a1')
    start('a2', { pod: 'node-1' })
    expect(await afterTurn('a1')).toMatchObject({ passed: false, observed: 'store lacks 1 task that ran on a1' })
    end('a2', 'TASK_FINISHED')
    start('a1', { pod: 'node-0-again' })
    expect(await afterTurn('a1')).toMatchObject({ passed: true })
    expect(await beforeTurn('a3')).toMatchObject({ passed: true })
  })

  test('a replica counts on the new id of its agent', async () => {
    const { fake, beforeTurn, afterTurn, end, start } = await maintenance('volume')
    await beforeTurn('a1')
    end('a1')
    fake.agent('a1').id = 'new-S7'
    start('a1')
    expect(await afterTurn('a1')).toMatchObject({ passed: true })
  })

  test.each([
    ['TASK_KILLED', false],
    ['TASK_FINISHED', true],
  ])('a task on another agent that is %s lets a maintenance and a drain go on: %s', async (state, passed) => {
    const { fake, run, beforeTurn, end } = await maintenance('reservation')
    const drain = fakeRun(fake, await planNodeDrain(fake.ctx, { names: ['a4'] }))
    await beforeTurn('a4')
    await drain.ask('agents/a4/can-lose-tasks')
    end('a2', state)
    expect(await run.ask('agents/a1/still-healthy')).toMatchObject({ passed })
    expect(await drain.ask('agents/a4/tasks-return')).toMatchObject({ passed })
  })

  test('a job with a reservation is done if only its agent still knows that it has finished', async () => {
    const { run, beforeTurn, end } = await maintenance('reservation')
    await beforeTurn('a4')
    end('a2', 'TASK_FINISHED').knownTo = 'agent'
    expect(await run.ask('agents/a1/still-healthy')).toMatchObject({ passed: true })
    end('a3', 'TASK_FAILED').knownTo = 'agent'
    expect(await run.ask('agents/a1/still-healthy')).toMatchObject({ passed: false })
  })

  test.each([
    ['reservation', true],
    ['volume', false],
  ] as const)('a successor with a %s that has finished unseen ends the wait: %s', async (holds, passed) => {
    const { beforeTurn, afterTurn, end, start } = await maintenance(holds)
    await beforeTurn('a1')
    end('a1')
    start('a1', { state: 'TASK_FINISHED', statuses: [{ state: 'TASK_FINISHED', timestamp: 3000 }] })
    expect(await afterTurn('a1')).toMatchObject({ passed })
  })

  test("it does not wait for what another agent's turn has taken", async () => {
    const { beforeTurn, afterTurn, end } = await maintenance('volume')
    await beforeTurn('a4')
    await beforeTurn('a1')
    end('a1')
    expect(await afterTurn('a4')).toMatchObject({ passed: true })
  })

  test('nothing waits for a task that is tied to an agent which stays drained', async () => {
    const { fake, end } = cluster('volume')
    const run = fakeRun(fake, await planNodeDrain(fake.ctx, { names: ['a1', 'a2'] }))
    await run.ask('agents/a1/can-lose-tasks')
    run.begin('a1')
    fake.agent('a1').drain = 'DRAINED'
    end('a1')
    expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: true })
    expect(await run.ask('agents/a2/can-lose-tasks')).toMatchObject({ passed: true })
  })

  test('a gate that is asked again does not forget what has ended already', async () => {
    const { beforeTurn, afterTurn, end } = await maintenance('volume')
    await beforeTurn('a1')
    end('a1')
    await beforeTurn('a1')
    expect(await afterTurn('a1')).toMatchObject({ passed: false })
  })

  test('a replica that came back while the command ran is awaited after the reboot', async () => {
    const { run, beforeTurn, afterTurn, end, start } = await maintenance('volume')
    end('a1')
    await beforeTurn('a1')
    start('a1')
    await run.ask('agents/a1/reboot-still-healthy')
    end('a1')

    expect(await afterTurn('a1')).toMatchObject({ passed: false })
  })

  test('a restart waits for the tasks whose end was accepted, and a drain for those that can move', async () => {
    const [restarted, drained] = [cluster('volume', { checkpoint: false }), cluster(undefined)]
    const restart = fakeRun(restarted.fake, await restarted.planRestart())
    const drain = fakeRun(drained.fake, await planNodeDrain(drained.fake.ctx, { names: ['a1'] }))
    await restart.ask('agents/a1/tasks-survive')
    await drain.ask('agents/a1/can-lose-tasks')
    for (const { end } of [restarted, drained]) end('a1')
    for (const run of [restart, drain]) {
      run.begin('a1')
      expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: false })
    }
  })
})

describe('before its turn', () => {
  test('a job with a reservation that a restart has waited for is done', async () => {
    const { fake, end, planRestart } = cluster('reservation', { checkpoint: false })
    const run = fakeRun(fake, await planRestart())
    await run.ask('agents/a1/tasks-survive')
    end('a1', 'TASK_FINISHED')
    await run.ask('agents/a1/tasks-survive')
    run.begin('a1')
    expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: true })
  })

  test('an acceptance does not switch off the waiting for an earlier turn', async () => {
    const { beforeTurn, end } = await maintenance('volume')
    await beforeTurn('a1')
    end('a1')
    expect(await beforeTurn('a2')).toMatchObject({ passed: false, differences: ['task store-0 of store'] })
    expect(await beforeTurn('a4')).toMatchObject({ passed: true })
  })

  test('an agent that somebody else has drained holds up no restart, but its store loses no second replica', async () => {
    const { fake, run, beforeTurn, end } = await maintenance('volume')
    await run.ask('agents/a2/still-healthy')
    fake.agent('a1').drain = 'DRAINED'
    end('a1')
    expect(await run.ask('agents/a2/still-healthy')).toMatchObject({ passed: true })
    expect(await beforeTurn('a2')).toMatchObject({
      passed: false,
      observed: expect.stringMatching(
        /^store lacks 1 task that ran on a1; store loses 1 of 3 tasks with a2, lacks 1 already/,
      ),
    })
  })

  test.each([
    ['volume', 'a4'],
    [undefined, 'a2'],
  ] as const)('beside a1, whose task has %s, the next agent is %s', async (holds, start) => {
    const { fake, plan } = cluster(holds)
    const rolling = (await plan()).stages.flatMap(({ parts }) => parts).find(part => part.kind === 'rolling')
    const lanes = { candidates: ['a2', 'a4'], underWay: ['a1'] }
    expect(await chooseNextNode(rolling ?? expect.unreachable(), laneOverviewOf(lanes), fake.ctx)).toMatchObject({
      start,
    })
  })

  test('Kafka must be in sync, before and after an agent with a broker', async () => {
    const { beforeTurn, afterTurn } = await maintenance('volume', { name: 'prod/kafka' })
    const inSync = vi.spyOn(kafka, 'kafkaInSyncCheck').mockResolvedValue({ passed: true, observed: '', expected: '' })
    await beforeTurn('a1')
    inSync.mockResolvedValue({ passed: false, observed: '1 partition not in sync', expected: '' })

    expect(await afterTurn('a1')).toMatchObject({ passed: false, observed: 'prod/kafka has 1 partition not in sync' })
    expect(await beforeTurn('a2')).toMatchObject({ passed: false })
    expect(await beforeTurn('a4')).toMatchObject({ passed: true })
    expect(inSync.mock.lastCall?.[0].roots).toEqual(['/dcos-service-prod__kafka'])
  })
})

describe('a paused run of an older release', () => {
  const passed = { passed: true, observed: '', expected: '' }
  const frameworks = [{ name: 'store', mustReturn: true, total: 3, ending: 1, withVolume: 1 }]
  const tasks = [0, 1, 2].map(n => ({ framework: 'store', id: `store-${n}`, node: `a${n + 1}`, hasVolume: true }))

  test.each([
    ['0.7.0', { taskCounts: { node: 'a1', agentId: '68f22737-S0', at: 0, frameworks } }],
    ['0.8.0', { taskCounts: { node: 'a1', agentId: '68f22737-S0', at: 0, frameworks }, baseline: { tasks } }],
  ])('still waits for the replica that %s has taken', async (_, noted) => {
    const { fake, plan, end, start } = cluster('volume')
    const { watched: _watched, ...older } = await plan()
    const [firstStep] = listSteps(older).filter(({ id }) => id.startsWith('agents/a1/'))
    const stored = [
      {
        event: 'run-started',
        run: '2027-01-04T120000Z-0a0a',
        plan: older,
        by: { user: 'ann', host: 'desk', pid: 1, token: 1 },
      },
      { event: 'lane-started', rolling: 'agents', node: 'a1', reason: '' },
      { event: 'gate-passed', part: 'agents/a1/can-lose-tasks', verdict: { ...passed, ...noted } },
      { event: 'step-started', part: firstStep?.id },
    ] as readonly RunEvent[]
    const lines = stored.map((event, index) => encodeJournalRecord({ seq: index + 1, at: '', event }))
    const [started, ...events] = decodeJournal(Buffer.from(lines.join('')), 'journal').records.map(({ event }) => event)
    const run = fakeRun(fake, parsePlan(started?.event === 'run-started' && started.plan), events)
    end('a1')

    expect((await run.ask('agents/a1/tasks-return')).observed).toMatch(/^store lacks 1 task/)
    start('a1')
    expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: true })
  })
})

test('the plan tells the total', async () => {
  const planned = await cluster('volume').plan({ plan: true, accept: [] })
  expect(summaryNotes(planned)).toContainEqual(
    expect.objectContaining({
      topic: 'loss',
      text: 'store loses 1 of 3 tasks with a1; it runs on 2 more agents of the plan. They hold volumes, and stay DOWN until their agent is active again.',
    }),
  )
  expect(listChecks(planned).filter(({ type }) => type === 'tasks-return')).toHaveLength(4)
})
