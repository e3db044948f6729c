// Plans that an older release has saved.
import { describe, expect, test } from 'vitest'
import { gate, lane, rolling, step } from '../../../src/plan/builders.ts'
import { listPlanDifferences } from '../../../src/plan/compare.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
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

describe('a saved plan of another release', () => {
  const limit = { within: 1, every: 1, steady: 0 }
  const restart = step('restart', 'Restart', { do: 'restart-node', node: 'm1', role: 'master' })
  const backup = step('again', 'Back up', { do: 'take-second-backup', store: '/backups', encryption: 'none' })
  const protect = step('protect', 'Protect', { do: 'protect-served-files', genconf: '/genconf' })
  const check = gate('hosts', 'Hosts', { ask: 'hosts-ready', masters: ['m1'] }, limit)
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
