// What a restore says at its end about the data: which one is in use, and what to do with the other.
import { expect, test } from 'vitest'
import { buildMasterZookeeperRebuildPlan } from '../../../../../runbooks/rebuild-zookeeper.ts'
import { buildRebuildReplicatedLogsPlan } from '../../../../../runbooks/restore-replicated-log.ts'
import { buildRestoreZookeeperPlan } from '../../../../../runbooks/restore-zookeeper.ts'
import type { RunEvent } from '../../../../../src/engine/events.ts'
import { replayRunEvents } from '../../../../../src/engine/state.ts'
import { describeSwapOutcome } from '../../../../../src/operations/restore/swap/outcome.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'

const masters = ['m1', 'm2', 'm3']
const patience = { within: 60, every: 1, steady: 0 }
const common = {
  cluster: { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
  masters,
  version: '2.1.1',
  minKib: 1,
  notes: [],
  accepted: [],
  timeouts: { cluster: patience, master: patience },
}
const source = { store: '/s', backup: 'b', object: 'zookeeper/files.tar.zst', sha256: 'ab'.repeat(32), identity: null }
const zookeeper = buildRestoreZookeeperPlan({
  ...common,
  sample: [],
  action: { type: 'stage-zookeeper-image', masters, source, at: '0x1', fuzzEnd: null, marks: 'none', room: 1 },
})
const oneLog = buildRebuildReplicatedLogsPlan({
  ...common,
  masters: ['m2'],
  sourceNodes: ['m1', 'm3'],
  stageAction: { type: 'stage-log-image', masters: ['m2'], source: null, room: 1 },
})
const oneServer = buildMasterZookeeperRebuildPlan({ ...common, node: 'm2', sourceNodes: ['m1', 'm3'] })

/** Stopped, perhaps swapped, and started with this data. */
function said(plan: DcosPlan, swap: 'cut off' | 'finished', data: 'new' | 'old'): string {
  const during = plan.stages.flatMap(({ parts }) => parts).find(part => part.kind === 'during')
  const inner = during?.parts.find(part => part.kind === 'step')
  if (!during || !inner) throw new Error('the plan swaps nothing')
  const done = (part: string, outcome?: string): readonly RunEvent[] => [
    { event: 'step-started', part },
    { event: 'step-finished', part, found: 'absent', evidence: 'done', ...(outcome && { outcome }) },
  ]
  const state = replayRunEvents([
    { event: 'run-started', run: 'r1', plan, by: { user: 'ann', host: 'control-1', pid: 7, token: 1 } },
    ...done(during.open.id),
    ...(swap === 'finished' ? done(inner.id) : [{ event: 'step-started', part: inner.id } as const]),
    ...done(during.close.id, data),
  ])
  if (!state) throw new Error('a run that was started has a state')
  return describeSwapOutcome(state).join('\n')
}

test('after a whole restore the restored data is in use, and the old is kept', () => {
  const text = said(zookeeper, 'finished', 'new')

  expect(text).toContain('The restored data is in use.')
  expect(text).toContain('.dcosctl-restore-r1')
  expect(text).toContain('dcosctl run rollback r1')
})

test('a run that was cut off behind its first mark, and abandoned, has the restored data in use', () => {
  expect(said(zookeeper, 'cut off', 'new')).toContain('The restored data is in use.')
})

test('a run that was cut off before has the old data in use', () => {
  expect(said(zookeeper, 'cut off', 'old')).toBe('The old data is in use, unchanged.')
})

test('the old logs of one master are never to be put back', () => {
  const text = said(oneLog, 'finished', 'new')

  expect(text).toContain('Never put them back')
  expect(text).not.toContain('go back')
})

test('the old data of one ZooKeeper server may be deleted, and is never to be put back', () => {
  const text = said(oneServer, 'finished', 'new')

  expect(text).toContain('.dcosctl-restore-r1/old on m2')
  expect(text).toContain('Delete that folder')
  expect(text).toContain('Never put the old data back')
  expect(text).not.toContain('go back')
})

test('where its rebuild was cut off before the switch, it has its old data', () => {
  expect(said(oneServer, 'cut off', 'old')).toBe('The old data is in use, unchanged.')
})
