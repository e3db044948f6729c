// A restore of one master's replicated logs never costs the last copy of Mesos' registry.
import { describe, expect, test } from 'vitest'
import type { RunEvent } from '../../../../../src/engine/events.ts'
import { createOverrideGateEvent } from '../../../../../src/engine/operator-decisions.ts'
import { replayRunEvents } from '../../../../../src/engine/state.ts'
import { planReplicatedLogRebuild } from '../../../../../src/operations/restore/replicated-log/plan-replicated-log.ts'
import { getRunError } from '../../../../../src/runs/reports/explain-outcome.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'

const run = '2026-11-20T020000Z-7f3a'
const gate = 'preflight/registrar-recovered'

test('it is planned while the other masters have theirs', async () => {
  const { ctx } = fakeContext({ masters: 3 })

  await expect(planReplicatedLogRebuild(ctx, 'm2', [])).resolves.toMatchObject({ runbook: 'empty-replicated-log' })
})

test('it is refused before the start where another master has lost its log, too, and names the cure', async () => {
  const fake = fakeContext({ masters: 3 })
  fake.node('m1').recovered = false

  await expect(planReplicatedLogRebuild(fake.ctx, 'm2', [])).rejects.toMatchObject({
    code: 'REFUSED',
    message: 'm1 has no log to fill m2 from.',
    next: ['restore the logs of all masters:  dcosctl restore latest --only replicated-log'],
  })
})

test('one lost log of five does not matter: a majority can still fill it', async () => {
  const fake = fakeContext({ masters: 5 })
  fake.node('m1').recovered = false

  await expect(planReplicatedLogRebuild(fake.ctx, 'm2', [])).resolves.toMatchObject({ runbook: 'empty-replicated-log' })
})

describe('where the others lose theirs after the plan was made', () => {
  async function paused() {
    const plan = await planReplicatedLogRebuild(fakeContext({ masters: 3 }).ctx, 'm2', [])
    const by = { user: 'ann', host: 'control-1', pid: 7, token: 1 }
    const stop = { part: gate, why: 'gate', reason: 'm1 has not recovered' } as const
    const events: readonly RunEvent[] = [
      { event: 'run-started', run, plan, by },
      { event: 'run-paused', stop },
    ]
    const state = replayRunEvents(events)
    if (!state) throw new Error('a run that was started has a state')
    return { state, stop }
  }

  test('the pause offers no override', async () => {
    const { state, stop } = await paused()

    const error = getRunError({ run, outcome: { run: 'paused', stop }, state })

    expect(error?.next.join('\n')).toContain('dcosctl run resume')
    expect(error?.next.join('\n')).not.toContain('--override')
  })

  test('an override is refused, with the reason', async () => {
    const { state } = await paused()

    expect(() => createOverrideGateEvent(state, gate, 'ann', 'I know better')).toThrow(
      /can't be overridden: .* registry would start empty/,
    )
  })
})
