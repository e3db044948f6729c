// A step never begins on the strength of gates that were left out.
import { expect, test, vi } from 'vitest'
import { FakeCluster } from './fake-cluster.ts'
import { carefulLane, plan, stage } from './plans.ts'
import { type Disk, Workstation } from './workstation.ts'

test('a step that a resume could not look at, and that never began, gets its gates after all', async () => {
  const cluster = new FakeCluster(['m1', 'm2', 'm3'])
  const disk: Disk = []
  const first = new Workstation(cluster, disk)
  first.at('assert-held', () => first.cutNow())
  await Promise.race([first.execute(plan(stage('m1', ...carefulLane('m1').parts))), first.died])
  cluster.node('m2').running = false
  const second = new Workstation(cluster, disk)
  vi.spyOn(second.ports.performers.upgrade, 'probe').mockRejectedValueOnce(new Error('the connection was lost'))

  expect(await second.resume()).toMatchObject({ run: 'paused', stop: { part: 'm1/others-serve' } })
  expect(second.points).not.toContain('before m1/upgrade')
})
