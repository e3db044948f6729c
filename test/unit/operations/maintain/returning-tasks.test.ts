// What one agent's turn takes from a framework is back before the framework loses more.

import { afterEach, describe, expect, test, vi } from 'vitest'
import { invalidateRequestCache } from '../../../../src/cluster/discovery/request-cache.ts'
import * as kafka from '../../../../src/operations/maintain/kafka.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import { listChecks, type TaskCounts } from '../../../../src/plan/types.ts'
import { gateChecks } from '../../../../src/runs/checks.ts'
import { chooseNextNode } from '../../../../src/runs/choose-node.ts'
import { getRolloutStrategy } from '../../../../src/runs/rollout-strategy.ts'
import { type FakeTask, fakeContext } from '../../../utils/fake-world.ts'

afterEach(() => void vi.restoreAllMocks())

const { signal } = new AbortController()

/** The framework has a task on each of a1 to a3. */
function rollout(holds: FakeTask['holds'], { name = 'store', kind = '', checkpoint = true } = {}) {
  const fake = fakeContext({
    agents: 4,
    file: { upgrade: { agents: { atMost: 3 }, frameworks: kind ? { [name]: kind } : {} } },
  })
  const framework = { id: 'F', name, roles: [], connected: true, checkpoint, tasks: [] as FakeTask[] }
  const start = (node: string) =>
    framework.tasks.push({
      id: `${name}-${node}`,
      slave_id: fake.agent(node).id,
      state: 'TASK_RUNNING',
      ...(holds && { holds }),
    })
  for (const node of ['a1', 'a2', 'a3']) start(node)
  fake.frameworks.push(framework)
  fake.ctx.addAgents(fake.agents)
  const taskCounts = new Map<string, TaskCounts>()

  async function ask<A extends Check['ask']>(check: Extract<Check, { ask: A }>, isRetry = false) {
    invalidateRequestCache(fake.ctx)
    const run = { dropped: new Set<string>(), held: new Set<string>(), taskCounts }
    const verdict = await gateChecks[check.ask](check, fake.ctx, signal, isRetry, run)
    if (verdict.well && verdict.taskCounts) taskCounts.set(verdict.taskCounts.node, verdict.taskCounts)
    return verdict
  }
  return {
    fake,
    tasks: framework.tasks,
    start,
    ask,
    end(node: string, state = 'TASK_KILLED') {
      const task = framework.tasks.find(({ slave_id: agentId }) => agentId === fake.agent(node).id)
      Object.assign(task ?? {}, { state, statuses: [{ state, timestamp: 2000 }] })
    },
    beforeTurn: (node: string, more = {}, isRetry = false) =>
      ask({ ask: 'can-lose-tasks', node, id: fake.agent(node).id, accepted: [name], baseline: [], ...more }, isRetry),
    afterTurn: (node: string) => ask({ ask: 'tasks-return', node }),
    plan: (plan = false) =>
      getRolloutStrategy(fake.ctx).planMaintenance(
        fake.ctx,
        { names: [], agents: true, reboot: 'always', reason: 'test', plan, accept: plan ? [] : ['task-loss'] },
        'ann',
      ),
  }
}

describe('after its turn', () => {
  test.each([
    ['volume', '', undefined],
    ['reservation', '', undefined],
    [undefined, 'must-return', undefined],
    [undefined, '', true],
    ['reservation', 'may-end', true],
  ] as const)(
    'a task with %s, of a framework named %j, is waited for; only with a warning: %s',
    async (holds, kind, onlyWarns) => {
      const { beforeTurn, afterTurn, end, start } = rollout(holds, { kind })
      await beforeTurn('a1')
      end('a1')

      const verdict = await afterTurn('a1')

      expect(verdict).toMatchObject({ well: false, saw: 'store runs 2 of the 3 tasks that it had before a1 went down' })
      expect(verdict.onlyWarns).toBe(onlyWarns)
      start('a1')
      expect(await afterTurn('a1')).toMatchObject({ well: true })
    },
  )

  test('a replica that was down before does not stand in for the one of this agent', async () => {
    const { beforeTurn, afterTurn, end, start } = rollout('volume')
    end('a2')
    await beforeTurn('a1')
    end('a1')
    start('a2')
    expect(await afterTurn('a1')).toMatchObject({ well: false, saw: 'store lacks 1 task with a volume on a1' })
  })

  test('a replica counts on the new id of its agent', async () => {
    const { fake, beforeTurn, afterTurn, end, start } = rollout('volume')
    await beforeTurn('a1')
    end('a1')
    fake.agent('a1').id = 'new-S7'
    start('a1')
    expect(await afterTurn('a1')).toMatchObject({ well: true })
  })

  test.each([
    ['TASK_KILLED', false],
    ['TASK_FINISHED', true],
  ])('a task on another agent that is %s lets it pass: %s', async (state, well) => {
    const { beforeTurn, afterTurn, end } = rollout('reservation')
    await beforeTurn('a4')
    end('a2', state)
    expect(await afterTurn('a4')).toMatchObject({ well })
  })

  test("it does not wait for what another agent's turn has taken", async () => {
    const { beforeTurn, afterTurn, end } = rollout('volume')
    await beforeTurn('a4')
    await beforeTurn('a1')
    end('a1')
    expect(await afterTurn('a4')).toMatchObject({ well: true })
  })

  test('it does not wait for a task that is tied to an agent which stays drained', async () => {
    const { beforeTurn, afterTurn, end } = rollout('volume')
    await beforeTurn('a1', { staysDrained: true })
    end('a1')
    expect(await afterTurn('a1')).toMatchObject({ well: true })
  })

  test.each([
    ['a second attempt', {}, true],
    ['the gate after the command', { isAfterCommand: true }, false],
  ])('%s does not forget what has ended already', async (_, more, isRetry) => {
    const { beforeTurn, afterTurn, end } = rollout('volume')
    await beforeTurn('a1')
    end('a1')
    await beforeTurn('a1', more, isRetry)
    expect(await afterTurn('a1')).toMatchObject({ well: false })
  })

  test('a replica that came back while the command ran is awaited after the reboot', async () => {
    const { beforeTurn, afterTurn, end, start, tasks } = rollout('volume')
    tasks.shift()
    await beforeTurn('a1')
    start('a1')
    await beforeTurn('a1', { isAfterCommand: true })
    end('a1')

    expect(await afterTurn('a1')).toMatchObject({ well: false })
  })

  test('an upgrade waits for the tasks whose end was accepted, and a drain for those that can move', async () => {
    const upgrade = rollout('volume', { checkpoint: false })
    await upgrade.ask({ ask: 'tasks-survive', node: 'a1', accepted: [], acceptedFrameworks: ['F'] })
    const drain = rollout(undefined)
    await drain.ask({ ask: 'can-drain', agents: [{ node: 'a1', id: drain.fake.agent('a1').id }], countsTasks: true })
    for (const { end, afterTurn } of [upgrade, drain]) {
      end('a1')
      expect(await afterTurn('a1')).toMatchObject({ well: false })
    }
  })
})

describe('before its turn', () => {
  test('an acceptance does not switch off the waiting for an earlier turn', async () => {
    const { beforeTurn, end } = rollout('volume')
    await beforeTurn('a1')
    end('a1')
    expect(await beforeTurn('a2')).toMatchObject({ well: false, affected: ['return of store'] })
    expect(await beforeTurn('a4')).toMatchObject({ well: true })
  })

  test.each([
    ['volume', 'a4'],
    [undefined, 'a2'],
  ] as const)('beside a1, whose task has %s, the next agent is %s', async (holds, start) => {
    const { fake, plan } = rollout(holds)
    const rolling = (await plan()).stages.flatMap(({ parts }) => parts).find(part => part.kind === 'rolling')
    const lanes = { candidates: ['a2', 'a4'], underWay: ['a1'] }
    expect(await chooseNextNode(rolling ?? expect.unreachable(), lanes, fake.ctx)).toMatchObject({ start })
  })

  test('Kafka must be in sync, before and after an agent with a broker', async () => {
    const { beforeTurn, afterTurn } = rollout('volume', { name: 'prod/kafka' })
    const inSync = vi.spyOn(kafka, 'kafkaInSyncCheck').mockResolvedValue({ well: true, saw: '', wanted: '' })
    await beforeTurn('a1')
    inSync.mockResolvedValue({ well: false, saw: '1 partition not in sync', wanted: '' })

    expect(await afterTurn('a1')).toMatchObject({ well: false, saw: 'prod_kafka has 1 partition not in sync' })
    expect(await beforeTurn('a2')).toMatchObject({ well: false })
    expect(await beforeTurn('a4')).toMatchObject({ well: true })
    expect(inSync.mock.lastCall?.[0].roots).toEqual(['/dcos-service-prod__kafka'])
  })
})

test('the plan tells the total', async () => {
  const planned = await rollout('volume').plan(true)
  expect(planned.keyNotes).toContainEqual({
    topic: 'loss',
    text: 'store loses 3 of 3 tasks, on a1 to a3. They hold volumes.',
    losses: [],
  })
  expect(listChecks(planned).filter(({ ask }) => ask === 'tasks-return')).toHaveLength(4)
})
