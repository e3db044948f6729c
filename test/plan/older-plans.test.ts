// Plans that were saved before they named their lock.
import { expect, test } from 'vitest'
import { parsePlan } from '../../src/plan/dcos-plan.ts'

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
const step = { kind: 'step', id: 'take', title: 'Take it', action: takeBackup }

test.each([
  ['upgrade', { runbook: 'upgrade', kind: 'changing' }, 'changing'],
  ['restore of ZooKeeper', { runbook: 'restore-zookeeper', kind: 'changing' }, 'changing-without-zookeeper'],
  ['backup', { runbook: 'backup', kind: 'reading' }, 'reading'],
  [
    "backup from the masters' disks",
    { runbook: 'backup', kind: 'reading', stages: [{ id: 'backup', title: 'Back up', parts: [step] }] },
    'reading-without-zookeeper',
  ],
  ['prune', { runbook: 'prune', kind: 'reading' }, 'none'],
])('an older plan for a %s gets the lock that it had', (_, plan, lock) => {
  expect(parsePlan({ ...old, ...plan }).lock).toBe(lock)
})

test('a plan without any lock is refused', () => {
  expect(() => parsePlan({ ...old, runbook: 'upgrade' })).toThrow('lock')
})
