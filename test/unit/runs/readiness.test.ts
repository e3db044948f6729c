// Whether a plan could start now, and above all whether its drains would end.

import { execFileSync } from 'node:child_process'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { getSuggestedArgs } from '../../../src/base/text/suggestion.ts'
import * as lock from '../../../src/cluster/lock/lock-holder.ts'
import { planNodeDrain } from '../../../src/operations/nodes/plan-drain.ts'
import { planNodeRestart } from '../../../src/operations/nodes/plan-restart.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { listChecks } from '../../../src/plan/types.ts'
import { gateChecks } from '../../../src/runs/gates.ts'
import { askFirstChecks, describePlanReadiness, refuseIfStepsCannotWork } from '../../../src/runs/readiness.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { withConsent } from '../../utils/consent.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'

beforeEach(() => void vi.spyOn(lock, 'findLockHolder').mockResolvedValue(undefined))
afterEach(() => void vi.restoreAllMocks())

const findBlockers = async (...args: Parameters<typeof askFirstChecks>) => (await askFirstChecks(...args)).blockers

const maintain = ({ ctx }: FakeContext, name = 'a1') =>
  getRolloutStrategy(ctx).planMaintenance(ctx, { names: [name], reboot: 'always', reason: 'r', accept: ['task-loss'] })
const drain = ({ ctx }: FakeContext, name = 'a1') => planNodeDrain(ctx, { names: [name] })

function withoutScheduler(fake: FakeContext): void {
  const tasks = [{ id: 'job', slave_id: fake.agent('a1').id, state: 'TASK_RUNNING' }]
  fake.frameworks.push({ id: 'F', name: 'old', roles: [], connected: false, tasks })
}
const inSchedule = (fake: FakeContext) => fake.scheduled.push(fake.agent('a1').address)

test.each([
  ['the scheduler of old is not connected, so a drain of a1 would never end', withoutScheduler],
  ['Mesos drains no agent that is in its maintenance schedule: a1', inSchedule],
])('the plan says so, and the run is refused, if %s', async (problem, cause) => {
  for (const plan of [maintain, drain]) {
    const fake = fakeContext()
    cause(fake)
    const planned = await withConsent(plan(fake), { accept: ['task-loss'], reason: 'r' })

    expect((await findBlockers(planned, fake.ctx)).map(({ message }) => message)).toEqual([
      `"Mesos can drain a1" fails: ${problem}`,
    ])
    await expect(refuseIfStepsCannotWork(planned, fake.ctx)).rejects.toMatchObject({ exitCode: 10 })
    expect(listChecks(planned).filter(({ type: ask }) => ask === 'can-drain')).toHaveLength(3)
    expect(await describePlanReadiness(await plan(fake, 'a2'), fake.ctx)).toBe(
      'Yes, this can start: its first checks pass now.',
    )
  }
})

test('the advice keeps the other machines in the schedule, and their names stay text', async () => {
  const fake = fakeContext()
  const other = '$(echo run) `echo run` "'
  inSchedule(fake)
  fake.scheduled.push(other)

  const [blocker] = await findBlockers(await drain(fake), fake.ctx)

  const onNode = getSuggestedArgs(blocker?.suggestion ?? '').at(-1)
  const body = execFileSync('sh', ['-c', `curl() { printf %s "$4"; }; eval ${onNode}`], { encoding: 'utf8' })
  expect(JSON.parse(body).windows).toMatchObject([{ machine_ids: [{ hostname: other }] }])
})

test('a paused run is in the way of a change, but not of the one that ends it', async () => {
  const fake = fakeContext()
  const who = { user: 'bob', host: 'desk', pid: 1 }
  const holder = { cluster: 'c', run: 'r1', runbook: 'upgrade', who, since: '2026-11-20T02:00:00Z' }
  vi.mocked(lock.findLockHolder).mockResolvedValue({
    ...holder,
    state: 'paused',
    driver: undefined,
    where: 'ZooKeeper',
  })
  const plan = await drain(fake)

  expect(await findBlockers(plan, fake.ctx)).toMatchObject([{ id: 'lock' }])
  expect(await findBlockers(plan, fake.ctx, 'r1')).toEqual([])
  expect(await findBlockers({ ...plan, lock: 'reading' }, fake.ctx)).toEqual([])
})

test.each<[string, (fake: FakeContext, flags: object) => Promise<DcosPlan>]>([
  ['restart', ({ ctx }, flags) => planNodeRestart(ctx, { names: ['a1'], reason: 'r', ...flags })],
  [
    'maintenance',
    ({ ctx }, flags) =>
      getRolloutStrategy(ctx).planMaintenance(ctx, { names: ['a1'], reboot: 'always', reason: 'r', ...flags }),
  ],
])('a %s that would be refused for a risk does not say that it can start', async (_, plan) => {
  const show = async (flags: object) => {
    const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
    const tasks = [{ id: 'job', slave_id: fake.agent('a1').id, state: 'TASK_RUNNING' }]
    fake.frameworks.push({ id: 'F', name: 'batch', roles: [], connected: true, checkpoint: false, tasks })
    return describePlanReadiness(await withConsent(plan(fake, flags), { reason: 'r', ...flags }), fake.ctx)
  }

  await expect(show({})).rejects.toMatchObject({ exitCode: 10 })
  expect(await show({ plan: true })).toMatch(/^No, .*The risk task-loss is not accepted.*--accept task-loss --reason/s)
  expect(await show({ plan: true, accept: ['task-loss'] })).toMatch(/^Yes, /)
})

test('the warning of a check that passes stands below the answer', async () => {
  const fake = fakeContext()
  const warning = `${'word '.repeat(15)}end`
  vi.spyOn(gateChecks, 'can-drain').mockResolvedValue({ passed: true, observed: '', expected: '', warning })

  expect((await describePlanReadiness(await drain(fake), fake.ctx)).split('\n')).toEqual([
    'Yes, this can start: its first checks pass now.',
    `Warning:${' word'.repeat(14)}`,
    'word end.',
  ])
})
