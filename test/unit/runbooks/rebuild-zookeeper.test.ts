// The plan that rebuilds ZooKeeper on one master, and the rules it must never break.

import { expect, test } from 'vitest'
import { buildMasterZookeeperRebuildPlan } from '../../../runbooks/rebuild-zookeeper.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { checkAndFormatPlan } from '../plan/plan-text.ts'

const plan = buildMasterZookeeperRebuildPlan({
  cluster: { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
  node: 'm2',
  sourceNodes: ['m1', 'm3'],
  version: '2.1.1',
  minKib: 70_000,
  accepted: [],
  notes: ['What happens to the data.'],
  timeouts: {
    cluster: { within: 600, every: 5, steady: 0 },
    master: { within: 1800, every: 10, steady: 30 },
  },
})
const during = plan.stages.flatMap(({ parts }) => parts).find(part => part.kind === 'during')

test('it reads like the procedure', async () => {
  await expect(checkAndFormatPlan(plan)).toMatchFileSnapshot(
    '../../fixtures/golden/rebuild zookeeper, one master of 3.txt',
  )
})

test('it comes back from a file as it was', () => {
  expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan)
})

test('it stops one master alone, and always starts it again', () => {
  expect(during?.open.action).toMatchObject({ type: 'stop-for-swap', masters: ['m2'] })
  expect(during?.close.action).toMatchObject({ type: 'start-after-swap', masters: ['m2'] })
})

test('between the stop and the switch it asks whether the others have everything, and nobody can override that', () => {
  expect(during?.parts).toMatchObject([
    { kind: 'gate', check: { type: 'others-can-fill', node: 'm2', others: ['m1', 'm3'] }, noOverride: /would be lost/ },
    { kind: 'step', action: { type: 'swap-data' } },
  ])
})
