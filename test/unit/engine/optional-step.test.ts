// A step whose failure is only a warning: the run goes on, never comes back to it, and skips no gate because of it.
import { expect, test } from 'vitest'
import { OperationError } from '../../../src/base/errors.ts'
import { executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import { StepInDoubtError } from '../../../src/engine/errors.ts'
import type { EngineActionHandler, StepProbeResult } from '../../../src/engine/ports.ts'
import type { ActionData } from '../../../src/plan/types.ts'
import { FakeCluster } from './fake-cluster.ts'
import { gate, note, plan, stage, upgrade } from './plans.ts'
import { type Disk, Workstation } from './workstation.ts'

const toRun = plan(
  stage('masters', upgrade('m1'), gate('guard', { type: 'serves', node: 'm1' })),
  stage('backup', { ...note('extra'), optional: true }),
  stage('agents', upgrade('a1')),
)

function setUp(performer: Partial<EngineActionHandler<ActionData, unknown>>, disk: Disk = []) {
  const cluster = new FakeCluster(['m1', 'a1'], 2)
  const workstation = new Workstation(cluster, disk)
  const extra = { probe: async (): Promise<StepProbeResult> => 'absent', perform: async () => 'done', ...performer }
  const ports = { ...workstation.ports, performers: { ...workstation.ports.performers, note: extra } }
  return { cluster, workstation, disk, ports }
}

const fail = (error: Error) => () => Promise.reject(error)

test.each<[string, Partial<EngineActionHandler<ActionData, unknown>>]>([
  ['fails', { perform: fail(new OperationError('no room')) }],
  ['is in doubt', { perform: fail(new StepInDoubtError('no room')) }],
  ["can't look", { probe: fail(new OperationError('no room')) }],
  ['finds something unclear', { probe: async () => ({ unclear: 'no room' }) }],
])('the run finishes although it %s', async (_, performer) => {
  const { cluster, workstation, disk, ports } = setUp(performer)

  expect(await executePlan(toRun, 'run-1', ports)).toEqual({ run: 'finished' })

  expect(cluster.upgrades).toEqual(['m1', 'a1'])
  expect(workstation.state.steps.get('note/extra')).toMatchObject({ error: expect.stringContaining('no room') })
  expect(disk.filter(({ event }) => event === 'step-failed')).toHaveLength(1)
})

test.each([
  ['step-started', 1],
  ['step-finished', 0],
  ['step-failed', 0],
])('after a crash behind its %s, the gate before it is asked again, and it is tried %i times', async (last, tries) => {
  const first = setUp(last === 'step-failed' ? { perform: fail(new OperationError('no room')) } : {})
  await executePlan(toRun, 'run-1', first.ports)
  const end = first.disk.findIndex(event => event.event === last && 'part' in event && event.part === 'note/extra')
  const disk = first.disk.slice(0, end + 1)
  let tried = 0
  const { workstation, ports } = setUp({ probe: async () => 'under-way', perform: async () => `try ${++tried}` }, disk)

  expect(await executeResumedRun(workstation.state, ports)).toEqual({ run: 'finished' })

  expect(workstation.points).toContain('ask serves m1')
  expect(tried).toBe(tries)
})
