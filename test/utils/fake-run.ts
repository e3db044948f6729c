// Asks the gates of a plan one by one on a fake cluster, and journals what the engine would. No step is carried out.
import { invalidateRequestCache } from '../../src/cluster/discovery/request-cache.ts'
import type { RunEvent } from '../../src/engine/events.ts'
import { findGate } from '../../src/engine/plan-parts.ts'
import { createInitialRunState, createRunStateTracker } from '../../src/engine/state.ts'
import { checkSchema } from '../../src/plan/checks.ts'
import type { DcosPlan } from '../../src/plan/dcos-plan.ts'
import { listRollouts } from '../../src/plan/estimate.ts'
import type { MemoryChanges } from '../../src/plan/memory.ts'
import { listLaneSteps } from '../../src/plan/types.ts'
import { askCheck } from '../../src/runs/readiness.ts'
import type { FakeContext } from './fake-world.ts'

export function fakeRun(fake: FakeContext, plan: DcosPlan, events: readonly RunEvent[] = []) {
  const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
  const run = '2027-01-04T120000Z-0a0a'
  const { state, applyEvent } = createRunStateTracker(createInitialRunState({ event: 'run-started', run, plan, by }))
  for (const event of events) applyEvent(event)
  fake.ctx.addAgents(fake.agents)
  const findLane = (node: string) => {
    const [found] = listRollouts(plan).flatMap(({ id, lanes }) =>
      lanes.flatMap(lane => (lane.node === node ? { rolling: id, parts: lane.parts } : [])),
    )
    if (!found) throw new Error(`${node} has no lane`)
    return found
  }
  return {
    state,
    applyEvent,
    /** No earlier answer is shared, as after a resume. */
    async ask(part: string) {
      invalidateRequestCache(fake.ctx)
      const remember = async (changes: MemoryChanges) => applyEvent({ event: 'remembered', changes })
      const check = checkSchema.parse(findGate(plan, part)?.check)
      const verdict = await askCheck(check, { ...fake.ctx, cache: new Map() }, Object.assign({ remember }, state))
      applyEvent({ event: verdict.passed ? 'gate-passed' : 'gate-unwell', part, verdict })
      return verdict
    },
    override: (part: string) => applyEvent({ event: 'overridden', part, by: 'ann', reason: 'known' }),
    /** Its first step starts. */
    begin(node: string) {
      const { rolling, parts } = findLane(node)
      applyEvent({ event: 'lane-started', rolling, node, reason: '' })
      applyEvent({ event: 'step-started', part: listLaneSteps({ parts })[0]?.id ?? '' })
    },
    finish: (node: string) => applyEvent({ event: 'lane-finished', rolling: findLane(node).rolling, node }),
  }
}
