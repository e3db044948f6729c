// @module-tag heavy
// The cluster of the `rollout` bench keeps up with dcosctl, and notices a service that is hurt.
import { expect, test } from 'vitest'
import { playRollout } from './rollout/play.ts'

const patch = { agentCount: 20, work: 'patch' } as const

test('a patch with `atMost: auto` hurts no service, and fixed batches do', { timeout: 240_000 }, async () => {
  const { hurtCount, taskListCount } = await playRollout({ ...patch, atMost: 'auto' })
  expect(hurtCount).toBe(0)
  expect(taskListCount / patch.agentCount).toBeLessThan(12)
  expect((await playRollout({ ...patch, atMost: 10, isBatches: true })).hurtCount).toBeGreaterThan(0)
})
