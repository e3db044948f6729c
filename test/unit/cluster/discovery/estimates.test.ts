// "Does it fit tonight?", with the plan and the journals that a release left.
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { addTimeEstimates } from '../../../../src/cluster/discovery/estimates.ts'
import { createTimeLeftEstimator } from '../../../../src/engine/time-left.ts'
import { listPlanDifferences } from '../../../../src/plan/compare.ts'
import { parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { describePlanEstimate, estimateRollingSeconds, listRollingParts } from '../../../../src/plan/estimate.ts'
import { hostOf, json } from '../../../compat/releases.ts'

function stored() {
  const { home } = hostOf('1bc8f62')
  const plan = parsePlan(json(join(home, 'plans/upgrade.json')))
  const [masters, agents] = listRollingParts(plan)
  if (!masters || !agents) throw new Error('the plan has no masters and agents')
  return { plan, masters, agents, runs: join(home, '.local/state/dcosctl/lab/runs') }
}

test('masters take as long as in the last upgrade; agents, which it never reached, are a guess', async () => {
  const { plan, runs } = stored()

  const estimated = parsePlan(await addTimeEstimates(plan, new Set(['a1']), runs))

  expect(describePlanEstimate(estimated)?.detailLines).toEqual([
    expect.stringMatching(/^Masters: .* for 3, 1 at a time; each takes \d+ s, as in run 2026-12-23T072924Z-7b6f\.$/),
    expect.stringMatching(/^Agents: .* for 2, .* a guess from the time limits\.$/),
    expect.stringContaining('stop with Ctrl-C after any node, best when the masters are done'),
  ])
  expect(listPlanDifferences(plan, estimated)).toEqual([])
})

test('runs of another kind, or on another cluster of that name, say nothing', async () => {
  const { plan, runs } = stored()

  for (const other of [{ runbook: 'restart-nodes' as const }, { cluster: { name: 'lab', id: 'other' } }]) {
    const { estimates } = await addTimeEstimates({ ...plan, ...other }, new Set(), runs)
    expect(estimates?.map(({ run }) => run)).toEqual([undefined, undefined])
  }
})

test('40 agents, 4 at a time after a canary, take 11 turns and the soak', () => {
  const rolling = { ...stored().agents, atMost: 4, canaries: 1, soak: 300 }

  expect(estimateRollingSeconds(rolling, { of: rolling.id, nodes: 40, each: 360 })).toBe(11 * 360 + 300)
})

test("a run begins with the plan's estimate, and corrects it by the first node", () => {
  const { plan, masters, agents } = stored()
  const estimates = [masters, agents].map(({ id }) => ({ of: id, nodes: 3, each: 300 }))
  const at = (minute: number) => new Date(minute * 60_000).toISOString()
  const by = { user: 'ops', host: 'control', pid: 1, token: 1 }
  const times = createTimeLeftEstimator()
  times.handleEvent({ event: 'run-started', run: 'r', plan: { ...plan, estimates }, by, at: at(0) })
  times.handleEvent({ event: 'lane-started', rolling: masters.id, node: 'm1', reason: '', at: at(0) })
  expect(times.formatTimeLeft(masters, 0)).toBe('about 15 min left, 30 min in all')

  times.handleEvent({ event: 'lane-finished', rolling: masters.id, node: 'm1', at: at(10) })

  expect(times.formatTimeLeft(masters, 600_000)).toBe('about 20 min left, 35 min in all')
})
