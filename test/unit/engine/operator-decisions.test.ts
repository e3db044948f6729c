// What a person says to a paused run goes into its journal with a name and a reason, or is refused.
import { describe, expect, test } from 'vitest'
import {
  createHoldNodeEvent,
  createOverrideGateEvent,
  createReleaseNodeHoldEvent,
  createResolveStepEvent,
} from '../../../src/engine/operator-decisions.ts'
import { FakeCluster } from './fake-cluster.ts'
import { plan, serves, stage, upgradeOf } from './plans.ts'
import { Workstation } from './workstation.ts'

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
