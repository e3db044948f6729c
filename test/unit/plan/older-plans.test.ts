// Plans that were saved before they named their lock.
import { describe, expect, test } from 'vitest'
import { gate, lane, rolling, step } from '../../../src/plan/builders.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { omitStepsNewerThanSavedPlan } from '../../../src/plan/older-plans.ts'
import { everyPart } from '../../security/every-part.ts'

const old = {
  format: 1,
  onFailure: 'pause',
  cluster: { name: 'orchard', id: 'c-1' },
  title: 'A plan',
  notes: [],
  accepted: [],
  stages: [],
}

const takeBackup = {
  do: 'take-backup',
  way: 'files',
  store: '/backups',
  encryption: 'none',
  absent: [],
  objects: [{ name: 'zookeeper/files.tar', what: 'zookeeper-files-at-rest', from: 'm1' }],
}
const take = { kind: 'step', id: 'take', title: 'Take it', action: takeBackup }

test.each([
  ['upgrade', { runbook: 'upgrade', kind: 'changing' }, 'changing'],
  ['restore of ZooKeeper', { runbook: 'restore-zookeeper', kind: 'changing' }, 'changing-without-zookeeper'],
  ['backup', { runbook: 'backup', kind: 'reading' }, 'reading'],
  [
    "backup from the masters' disks",
    { runbook: 'backup', kind: 'reading', stages: [{ id: 'backup', title: 'Back up', parts: [take] }] },
    'reading-without-zookeeper',
  ],
  ['prune', { runbook: 'prune', kind: 'reading' }, 'none'],
])('an older plan for a %s gets the lock that it had', (_, plan, lock) => {
  expect(parsePlan({ ...old, ...plan }).lock).toBe(lock)
})

test('a plan without any lock is refused', () => {
  expect(() => parsePlan({ ...old, runbook: 'upgrade' })).toThrow('lock')
})

describe('steps that were added after a plan was saved', () => {
  const limit = { within: 1, every: 1, steady: 0 }
  const old = step('old', 'Old', { do: 'restart-node', node: 'm1', role: 'master' })
  const added = step('added', 'Added', { do: 'protect-served-files', genconf: '/genconf' })
  const itsGate = gate('its', 'Its gate', { ask: 'agent-joined', node: 'a1' }, limit)
  const otherGate = gate('other', 'Another gate', { ask: 'hosts-ready', masters: ['m1'] }, limit)
  const rules = {
    order: 'as-listed',
    atMost: 1,
    canaries: 0,
    soak: 0,
    budget: { failures: 0 },
    patience: limit,
  } as const
  const inLane = (...parts: (typeof old | typeof itsGate)[]) => rolling('nodes', 'Nodes', rules, [lane('m1', parts)])
  const during = (open: typeof old, ...parts: (typeof old)[]) =>
    ({ kind: 'during', id: 'down', title: 'Down', open, parts, close: open }) as const
  type Stages = readonly DcosPlan['stages'][number]['parts'][]
  const planOf = (stages: Stages): DcosPlan => ({
    ...everyPart,
    stages: stages.map(parts => ({ id: 'stage', title: 'Stage', parts })),
  })
  const rows = [['protect-served-files', 'agent-joined']] as const

  test.each<[string, Stages, Stages]>([
    ['in a stage, with their own gates only', [[old, added, itsGate, otherGate]], [[old, otherGate]]],
    ['in a lane', [[inLane(added, itsGate, old)]], [[inLane(old)]]],
    ['while something is down', [[during(old, added)]], [[during(old)]]],
    ['around an older step', [[during(added, old)]], [[old]]],
    ['as a whole rolling', [[old, inLane(added, otherGate)]], [[old]]],
    ['as a whole stage', [[otherGate], [added, otherGate], [old]], [[otherGate], [old]]],
  ])('are left out %s', (_where, now, saved) => {
    expect(omitStepsNewerThanSavedPlan(planOf(saved), planOf(now), rows)).toEqual(planOf(saved))
    expect(omitStepsNewerThanSavedPlan(planOf(now), planOf(now), rows)).toEqual(planOf(now))
  })

  test('do not hide that a plan lacks any other step', () => {
    expect(omitStepsNewerThanSavedPlan(planOf([[otherGate]]), planOf([[old]]))).toEqual(planOf([[old]]))
  })
})
