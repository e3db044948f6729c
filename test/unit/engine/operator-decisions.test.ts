// What a person says to a paused run goes into its journal with a name and a reason, or is refused.
import { describe, expect, test } from 'vitest'
import { executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import {
  createHoldNodeEvent,
  createOverrideGateEvent,
  createReleaseNodeHoldEvent,
  createResolveStepEvent,
} from '../../../src/engine/operator-decisions.ts'
import type { CheckVerdict } from '../../../src/plan/types.ts'
import { FakeCluster } from './fake-cluster.ts'
import { plan, serves, stage, upgradeOf } from './plans.ts'
import { type Disk, Workstation } from './workstation.ts'

async function paused() {
  const cluster = new FakeCluster(['m1', 'm2', 'm3'])
  cluster.fault('m3', 'ends-in-doubt')
  const workstation = new Workstation(cluster)
  await workstation.execute(upgradeOf('m1', 'm2', 'm3'))
  return workstation.state
}

test('what fits is an event with a name and a reason', async () => {
  const state = await paused()

  expect(createOverrideGateEvent(state, 'm3/serves', 'ann', 'seen')).toEqual({
    event: 'overridden',
    part: 'm3/serves',
    by: 'ann',
    reason: 'seen',
  })
  expect(createResolveStepEvent(state, 'm3/upgrade', 'done', 'ann', 'seen')).toMatchObject({
    event: 'resolved',
    as: 'done',
  })
  expect(createHoldNodeEvent(state, 'm1', 'ann', 'its disk')).toMatchObject({ event: 'held', node: 'm1' })
})

test.for([
  [true, 'finished'],
  [false, 'paused'],
] as const)('a gate without an override has one for a suspicion; still unproven: %s', async ([isUnproven, run]) => {
  const disk: Disk = []
  const workstation = new Workstation(new FakeCluster(['m1']), disk)
  const failure = { passed: false, observed: 'a log may be missing', expected: '' } as const
  const portsFor = (verdict: CheckVerdict) => ({
    ...workstation.ports,
    checkers: { ...workstation.ports.checkers, serves: async () => verdict },
  })
  const suspicion = { ...failure, isUnproven: true } as const
  const guarded = plan(stage('only', { ...serves('m1'), noOverride: 'it has the last copy' }))
  await executePlan(guarded, 'run-1', portsFor(suspicion))

  disk.push(createOverrideGateEvent(workstation.state, 'm1/serves', 'ann', 'seen'))

  expect(await executeResumedRun(workstation.state, portsFor(isUnproven ? suspicion : failure))).toMatchObject({ run })
})

describe('refused is', () => {
  test('what the plan does not have', async () => {
    const state = await paused()

    expect(() => createOverrideGateEvent(state, 'm3/upgrade', 'ann', 'seen')).toThrow(/has no gate/)
    expect(() => createResolveStepEvent(state, 'm3/serves', 'done', 'ann', 'seen')).toThrow(/has no step/)
    expect(() => createHoldNodeEvent(state, 'm9', 'ann', 'seen')).toThrow(/is not a node of run/)
    expect(() => createReleaseNodeHoldEvent(state, 'm1', 'ann')).toThrow(/is not on hold/)
  })

  test('holding back a node that is done or was started', async () => {
    const state = await paused()
    expect(() => createHoldNodeEvent(state, 'm2', 'ann', 'its disk')).toThrow(/is already done/)
  })

  test('resolving what is finished or was never begun', async () => {
    const state = await paused()

    expect(() => createResolveStepEvent(state, 'm2/upgrade', 'done', 'ann', 'seen')).toThrow(/is finished/)
    expect(() => createResolveStepEvent(state, 'm1/upgrade', 'done', 'ann', 'seen')).toThrow(/has not started/)
  })

  test('overriding a gate that protects the last copy of something', async () => {
    const cluster = new FakeCluster(['m1'])
    cluster.node('m1').running = false
    const workstation = new Workstation(cluster)
    await workstation.execute(plan(stage('only', { ...serves('m1'), noOverride: 'it has the last copy' })))

    expect(() => createOverrideGateEvent(workstation.state, 'm1/serves', 'ann', 'seen')).toThrow(
      "m1/serves can't be overridden: it has the last copy",
    )
  })

  test('a word without a reason', async () => {
    const state = await paused()

    expect(() => createOverrideGateEvent(state, 'm3/serves', 'ann', '  ')).toThrow(/Give a reason/)
  })

  test('a word to a run that is over', async () => {
    const workstation = new Workstation(new FakeCluster(['m1']))
    await workstation.execute(upgradeOf('m1'))

    expect(() => createOverrideGateEvent(workstation.state, 'm1/serves', 'ann', 'seen')).toThrow(/is finished/)
  })
})
