// Plans that an older release has saved.
import { describe, expect, test } from 'vitest'
import { gate, lane, rolling, step } from '../../../src/plan/builders.ts'
import { listPlanDifferences } from '../../../src/plan/compare.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { migrateSavedPlan } from '../../../src/plan/migrate/saved-plan.ts'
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
  type: 'take-backup',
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

test('the four lists of notes of an older plan become one', () => {
  const losses = [{ what: 'the deletion of apps', count: 1 }]
  const plan = parsePlan({
    ...old,
    runbook: 'upgrade',
    lock: 'changing',
    summary: { title: '1 task will end', lines: ['db on a1', 'An app is lost.'] },
    notes: ['An app is lost.', 'See more:  dcosctl status'],
    keyNotes: [{ topic: 'loss', text: 'An app is lost.', losses }],
    reportNotes: ['Look at a1.'],
  })

  expect(plan.notes).toEqual([
    { topic: 'loss', text: '1 task will end', items: ['db on a1'] },
    { topic: 'loss', text: 'An app is lost.', losses },
    { text: 'See more:', args: ['dcosctl', 'status'] },
    { text: 'Look at a1.', report: 'only' },
  ])
})

test.each([
  ['the jobs of Metronome', 'metronome'],
  ['all apps of Marathon', 'marathon'],
  ['/shop of Marathon', 'marathon:/shop'],
])('a restore of %s that 0.1.0 saved with nothing to do can be planned again', (what, only) => {
  const backup = '2026-11-20T020000Z-7f3a'
  const title = `Restore ${what} on orchard from ${backup} (mirror)`

  expect(migrateSavedPlan(parsePlan({ ...old, runbook: 'restore', kind: 'changing', title })).madeFrom).toMatchObject({
    backup,
    only,
    how: 'mirror',
  })
})

test('a plan without any lock is refused', () => {
  expect(() => parsePlan({ ...old, runbook: 'upgrade' })).toThrow('lock')
})

describe('a saved plan of another release', () => {
  const limit = { within: 1, every: 1, steady: 0 }
  const restart = step('restart', 'Restart', { type: 'restart-node', node: 'm1', role: 'master' })
  const backup = step('again', 'Back up', { type: 'take-second-backup', store: '/backups', encryption: 'none' })
  const protect = step('protect', 'Protect', { type: 'protect-served-files', genconf: '/genconf' })
  const check = gate('hosts', 'Hosts', { type: 'hosts-ready', masters: ['m1'] }, limit)
  const rules = { order: 'any', atMost: 1, canaries: 0, soak: 0, budget: { failures: 0 }, patience: limit } as const
  const onEachNode = (...parts: (typeof restart | typeof check)[]) =>
    rolling('each', 'Each', rules, [lane('m1', parts)])
  type Parts = DcosPlan['stages'][number]['parts']
  const planOf = (release: string, parts: Parts): DcosPlan => ({
    ...everyPart,
    release,
    stages: [{ id: 'stage', title: 'Stage', parts }],
  })
  const compare = (saved: Parts, now: Parts, release = '0.8.0') =>
    listPlanDifferences(planOf(release, saved), planOf('1.0.0', now))

  test.each<[string, Parts]>([
    ['a check', [check, restart]],
    ['a backup', [backup, restart]],
    ['a trial on each node', [onEachNode(check), restart]],
  ])('runs with %s more', (_, now) => {
    expect(compare([restart], now)).toEqual([])
  })

  test.each<[string, Parts, Parts]>([
    ['any other step more', [restart], [restart, protect]],
    ['a step on each node more', [restart], [onEachNode(check, protect), restart]],
    ['a backup less', [backup, restart], [restart]],
  ])('is refused with %s', (_, saved, now) => {
    expect(compare(saved, now)).not.toEqual([])
  })

  test('may lack a backup, but one of this release may not', () => {
    expect(compare([restart], [backup, restart], '1.0.0')).toEqual(['again is not in the plan'])
  })
})
