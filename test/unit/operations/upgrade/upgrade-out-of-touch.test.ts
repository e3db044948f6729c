// An upgrade whose node falls silent, or still works for a run that was abandoned: no second script may begin beside the first.
import { describe, expect, test } from 'vitest'
import { findErrorSuggestion } from '../../../../src/base/errors.ts'
import { StepInDoubtError } from '../../../../src/engine/errors.ts'
import type { StepContext } from '../../../../src/engine/ports.ts'
import { upgradeNodeHandler } from '../../../../src/operations/upgrade/upgrade-node.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

const action = {
  type: 'upgrade-node',
  node: 'a1',
  role: 'agent',
  script: { url: 'http://127.0.0.1/script', sha256: '0'.repeat(64), from: '2.1.1', to: '2.2.1' },
} as const

const stepContext = (attempt: number): StepContext =>
  stepContextOf({ run: 'r1', part: 'agents/a1/upgrade', attempt, token: 7 })

describe('a node that falls silent', () => {
  test('whether its script was begun is in doubt, not a failed try', async () => {
    const { ctx, node } = fakeContext()
    ctx.addAgents([{ name: 'a1', address: '127.0.0.21' }])
    const { steps } = node('a1')
    steps.becomes = { exit: 0, output: '', ends: 'for-ever' }
    steps.lose.push('start')

    await expect(upgradeNodeHandler.perform(action, ctx, stepContext(1))).rejects.toThrow(StepInDoubtError)

    expect(await upgradeNodeHandler.probe(action, ctx, stepContext(1))).toBe('under-way')
  })

  test('while the script of an earlier try runs, another one is neither called for nor begun', async () => {
    const { ctx, node } = fakeContext()
    ctx.addAgents([{ name: 'a1', address: '127.0.0.21' }])
    const { steps } = node('a1')
    steps.becomes = { exit: 0, output: '', ends: 'for-ever' }
    steps.lose.push('start')
    await expect(upgradeNodeHandler.perform(action, ctx, stepContext(1))).rejects.toThrow(StepInDoubtError)

    expect(await upgradeNodeHandler.probe(action, ctx, stepContext(2))).toMatchObject({
      unclear: expect.stringContaining('agents/a1/upgrade of run r1 is still running on a1'),
    })
    const second = upgradeNodeHandler.perform(action, ctx, stepContext(2))
    await expect(second).rejects.toThrow(StepInDoubtError)
    await expect(second).rejects.toThrow(/No second script was started/)

    expect(steps.begun.size).toBe(1)
  })
})

test('a node whose disk is full has not started the script: the step has failed, and nobody is asked what became of it', async () => {
  const { ctx, node } = fakeContext()
  ctx.addAgents([{ name: 'a1', address: '127.0.0.21' }])
  node('a1').steps.isDiskFull = true

  const error = await upgradeNodeHandler.perform(action, ctx, stepContext(1)).catch(thrown => thrown)

  expect(error).not.toBeInstanceOf(StepInDoubtError)
  expect(error.message).toContain('I/O error')
  expect(findErrorSuggestion(error)).toMatch(/^free space.*node exec a1/)
})

describe('a node where the script of a run that was abandoned is still at work', () => {
  const next = { ...stepContext(1), run: 'r2', token: 8 }

  function abandoned() {
    const { ctx, node } = fakeContext()
    ctx.addAgents([{ name: 'a1', address: '127.0.0.21' }])
    const a1 = node('a1')
    a1.steps.becomes = { exit: 0, output: '', ends: 'for-ever' }
    a1.steps.lose.push('start')
    const begun = upgradeNodeHandler.perform(action, ctx, stepContext(1))
    const end = () => {
      for (const step of a1.steps.begun.values()) step.state = 'ended'
    }
    return { ctx, a1, begun, end }
  }

  test('the next run begins none beside it, and says what to wait for', async () => {
    const { ctx, a1, begun } = abandoned()
    await expect(begun).rejects.toThrow(StepInDoubtError)
    const said =
      'agents/a1/upgrade of run r1 is still running on a1 since 2027-01-15T08:00:00Z. No second script was started. ' +
      'Wait until dcosctl-r1-agents_2fa1_2fupgrade.service has finished on a1, then run `dcosctl run resume`'

    const stillRuns = [
      expect.stringContaining('tail /var/lib/dcosctl/r1/agents_2fa1_2fupgrade/output'),
      expect.stringContaining('systemctl stop dcosctl-r1-agents_2fa1_2fupgrade.service'),
    ]

    expect(await upgradeNodeHandler.probe(action, ctx, next)).toEqual({ state: 'unclear', unclear: said, stillRuns })
    const performed = upgradeNodeHandler.perform(action, ctx, next)
    await expect(performed).rejects.toThrow(StepInDoubtError)
    await expect(performed).rejects.toMatchObject({ message: said, stillRuns })
    expect(a1.steps.begun.size).toBe(1)
  })

  test('the next run does not take the new version for the end of it', async () => {
    const { ctx, a1, begun } = abandoned()
    await expect(begun).rejects.toThrow(StepInDoubtError)
    a1.version = '2.2.1'

    expect(await upgradeNodeHandler.probe(action, ctx, next)).toHaveProperty('unclear')
  })

  test('once it has ended, what the node runs decides', async () => {
    const { ctx, a1, begun, end } = abandoned()
    await expect(begun).rejects.toThrow(StepInDoubtError)
    end()

    expect(await upgradeNodeHandler.probe(action, ctx, next)).toBe('absent')
    a1.version = '2.2.1'
    expect(await upgradeNodeHandler.probe(action, ctx, next)).toBe('in-place')
  })
})
