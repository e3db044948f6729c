// Agents that are down hold up a run, whether its plan knows them or not.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { initialState } from '../../src/engine/state.ts'
import { planRestart } from '../../src/nodes/plan-restart.ts'
import { choose } from '../../src/runs/choose-node.ts'
import { membership } from '../../src/runs/membership.ts'
import { nextWhenPaused } from '../../src/runs/outcome.ts'
import { forgetSharedAnswers } from '../../src/survey/shared-answer.ts'
import { fakeWorld } from '../fake-world.ts'
import { scratch } from '../scratch.ts'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => void vi.unstubAllEnvs())

test('a pause offers to remove agents that are down and not in the plan, but not drained ones', async () => {
  const fake = fakeWorld()
  const plan = await planRestart(fake.world, { names: ['a1'], reason: 'test' }, 'ann')
  const since = '2026-11-20T02:11:00Z'
  fake.agent('a2').active = false
  fake.lost.push({ id: 'S8', since }, { id: 'S9', since, deactivated: true })
  forgetSharedAnswers(fake.world)

  const absent = await membership.findMissing(plan, fake.world)

  const by = { user: 'ann', host: 'control', pid: 1, token: 1 }
  const state = initialState({ event: 'run-started', run: 'r1', plan, by })
  const next = nextWhenPaused({ part: 'preflight/agents-registered', why: 'gate', reason: '', absent }, state)
  expect(next.filter(point => point.includes('agent forget'))).toEqual([
    "if a2 is gone for good, remove its id:  dcosctl agent forget 68f22737-S1 --accept agent-may-return --reason '…'",
    "if S8 is gone for good, remove its id:  dcosctl agent forget S8 --accept agent-may-return --reason '…'",
  ])
})

test('an unreachable agent that is not in the plan counts as down, unless the run was let pass with it', async () => {
  const fake = fakeWorld()
  const plan = await planRestart(fake.world, { names: ['a1'], reason: 'test' }, 'ann')
  fake.lost.push({ id: 'S8', since: '2026-11-20T02:11:00Z' })
  forgetSharedAnswers(fake.world)
  const agents = plan.stages.flatMap(({ parts }) => parts).filter(part => part.kind === 'rolling')
  const next = (isVerified: boolean) =>
    Promise.all(
      agents.map(part => choose(part, { waiting: ['a1'], underWay: [], hasVerified: () => isVerified }, fake.world)),
    )

  expect(await next(true)).toEqual([{ wait: 'at most 1 may be down, and S8 is' }])
  expect(await next(false)).toMatchObject([{ start: 'a1' }])
})

test('a restart of all agents, planned when Mesos listed none, names those that it has lost', async () => {
  const fake = fakeWorld({ agents: 0 })
  fake.lost.push({ id: 'S8', since: '2026-11-20T02:11:00Z' })
  const plan = await planRestart(fake.world, { names: [], agents: true, reason: 'test' }, 'ann')

  expect(await membership.findMissing(plan, fake.world)).toEqual([{ node: 'S8', id: 'S8', isGone: false }])
})
