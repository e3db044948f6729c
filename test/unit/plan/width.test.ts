// `atMost: auto`, and what a plan says about the width of its rollout.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createInitialRunState } from '../../../src/engine/state.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { describePlanEstimate, listRollouts } from '../../../src/plan/estimate.ts'
import { formatPlan } from '../../../src/plan/text.ts'
import { countTurns, getAutoWidthRule, getWidth } from '../../../src/plan/width.ts'
import { chooseNextNode } from '../../../src/runs/rollout/choose-node.ts'
import { describeSettingsDrift } from '../../../src/runs/settings-drift.ts'
import { laneOverviewOf } from '../../utils/contexts.ts'
import { cluster } from '../runs/busy-cluster.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2027-01-04T12:00:00Z') }))
afterEach(() => void vi.useRealTimers())

const agentsOf = plan => listRollouts(plan).at(-1)
const namesOf = (count: number) => Array.from({ length: count }, (_, index) => `a${index + 1}`)

test.each([
  [3, 100, 1],
  [29, 100, 2],
  [300, 3, 1],
  [300, 4, 2],
  [300, 299, 30],
  [5000, 4000, 50],
])('of %i agents, after %i have passed, %i go at once', (agentCount, passedCount, width) => {
  expect(getWidth(getAutoWidthRule(agentCount), passedCount)).toBe(width)
})

test('turns get wider as agents pass', () => {
  expect(countTurns(getAutoWidthRule(300), 0, 11)).toBe(4 + 2 + 1)
  expect(countTurns({ atMost: 4 }, 0, 10)).toBe(2.5)
})

test('auto widens the agents of a plan, and never its masters', async () => {
  const { fake, plan } = cluster({ agents: { atMost: 'auto' } }, 30)
  const saved = parsePlan(JSON.parse(JSON.stringify(await plan())))

  expect(listRollouts(saved).map(({ atMost, widensEvery }) => [atMost, widensEvery])).toEqual([
    [1, undefined],
    [3, 4],
  ])
  const by = { user: 'ana', host: 'desk', pid: 1, token: 1 }
  const state = createInitialRunState({ event: 'run-started', run: 'a-run', plan: saved, by })
  const { file } = fake.ctx
  const narrowed = { ...file, upgrade: { ...file.upgrade, agents: { ...file.upgrade.agents, atMost: 2 } } }
  expect(describeSettingsDrift(state, file)).toEqual([])
  expect(describeSettingsDrift(state, narrowed)).not.toEqual([])
})

test.each([
  ['auto', 19, 'then 1 at a time ("atMost: auto" widens only with 20 agents or more):'],
  ['auto', 20, 'then from 1 up to 2 at a time:'],
  [1, 19, 'then 1 at a time:'],
])('with %s and %i agents, the plan says: %s', async (atMost, agentCount, text) => {
  const { plan } = cluster({ agents: { atMost } }, agentCount)

  expect(formatPlan(await plan(), { isVerbose: false }).replaceAll(/\s+/g, ' ')).toContain(text)
})

test('an agent that is down counts against the width of the moment', async () => {
  const { fake, plan } = cluster({ agents: { atMost: 'auto' } }, 30)
  const agents = agentsOf(await plan())
  fake.agent('a30').active = false
  const choose = (changedNodes: readonly string[]) =>
    chooseNextNode(
      agents,
      laneOverviewOf({ candidates: ['a9'], run: { rollings: new Map([['agents', { changedNodes }]]) } as never }),
      { ...fake.ctx, cache: new Map() },
    )

  expect(await choose(namesOf(3))).toEqual({ wait: 'at most 1 may be down, and a30 is' })
  expect(await choose(namesOf(4))).toMatchObject({ start: 'a9' })
})

test('a plan of more than four hours says what auto would take, and what it risks', async () => {
  const plan = await cluster({}, 40).plan()
  const textFor = (each: number) =>
    describePlanEstimate({ ...plan, estimates: [{ of: 'agents', nodes: 40, each }] })?.totalText

  expect(textFor(300)).not.toContain('auto')
  expect(textFor(600)).toMatch(
    /^About 6 h 40 min .*atMost: auto` it takes about 2 h 30 min, but a fault that shows only/,
  )
})

test('a service with a volume on every agent is named, and no width shortens the estimate', async () => {
  const planWith = (atMost: number | 'auto') => {
    const { add, plan } = cluster({ agents: { atMost } }, 40)
    add('/db', namesOf(40), { holds: 'volume' })
    return plan()
  }
  const estimates = [{ of: 'agents', nodes: 40, each: 600 }]

  for (const atMost of [1, 'auto'] as const) {
    const plan = await planWith(atMost)
    expect(describePlanEstimate({ ...plan, estimates })?.totalText).toMatch(/^About 6 h 40 min[^`]*$/)
    expect(JSON.stringify(plan.notes).includes('/db sets the pace')).toBe(atMost === 'auto')
  }
})
