// A lane that was chosen long ago does not take its node down unless it is still its turn.
import { expect, test } from 'vitest'
import { executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import type { LaneOverview, NextLaneChoice } from '../../../src/engine/ports.ts'
import { FakeCluster } from './fake-cluster.ts'
import { carefulLane, note, plan, rolling, stage } from './plans.ts'
import { Workstation } from './workstation.ts'

test('a lane that loses its turn during its gates waits, also after a resume, and then goes on', async () => {
  const workstation = new Workstation(new FakeCluster(['a1', 'a2', 'a3']))
  let isFull = false
  const choose = async (_rolling: unknown, { candidates }: LaneOverview): Promise<NextLaneChoice> =>
    isFull ? { wait: 'too many are down' } : { start: candidates[0] ?? '', reason: 'next' }
  const ports = { ...workstation.ports, choose }
  workstation.at('ask others-serve a1', () => {
    isFull = true
  })
  const paused = { run: 'paused', stop: { part: 'agents', reason: expect.stringContaining('too many are down') } }

  expect(await executePlan(plan(stage('all', rolling('agents', [carefulLane('a1')]))), 'r1', ports)).toMatchObject(
    paused,
  )
  expect(await executeResumedRun(workstation.state, ports)).toMatchObject(paused)
  expect(workstation.points).not.toContain('before a1/upgrade')

  isFull = false
  expect(await executeResumedRun(workstation.state, ports)).toEqual({ run: 'finished' })
})

test('a later step of a lane, such as the reboot after a long command, needs its turn too', async () => {
  const workstation = new Workstation(new FakeCluster(['a1', 'a2', 'a3']))
  const choose = async (): Promise<NextLaneChoice> =>
    workstation.begunSteps > 0 ? { wait: 'too many are down' } : { start: 'a1', reason: 'next' }
  const lane = { node: 'a1', parts: [note('first'), ...carefulLane('a1').parts] }

  await executePlan(plan(stage('all', rolling('agents', [lane]))), 'r1', { ...workstation.ports, choose })

  expect(workstation.points).not.toContain('before a1/upgrade')
  expect(await workstation.resume()).toEqual({ run: 'finished' })
})
