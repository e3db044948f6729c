// The plans that give back apps and jobs: a golden text for each way, and the order.

import { describe, expect, test } from 'vitest'
import { buildDeployAppsPlan, type ComparedApp } from '../../../runbooks/deploy-apps.ts'
import { buildRestoreJobsPlan, type ComparedJob } from '../../../runbooks/restore-jobs.ts'
import type { PinnedBackupObject } from '../../../src/plan/actions/backup.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { listActions } from '../../../src/plan/types.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { checkAndFormatPlan } from '../plan/plan-text.ts'

const cluster = { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' }
const source: PinnedBackupObject = {
  store: '/backups',
  backup: '2026-11-20T020000Z-7f3a',
  object: 'marathon/groups.json.zst',
  sha256: 'ab'.repeat(32),
  identity: null,
}
const patience = {
  cluster: { within: 120, every: 5, steady: 0 },
  agent: { within: 600, every: 5, steady: 0 },
}

const app = (id: string, status: ComparedApp['status'], more: Partial<ComparedApp> = {}): ComparedApp => ({
  kind: 'app',
  id,
  status,
  dependsOn: [],
  fields: [],
  needs: [],
  version: status === 'missing' ? null : 'v1',
  instancesNow: status === 'missing' ? 0 : 2,
  instancesThen: status === 'surplus' ? 0 : 2,
  ...more,
})

const apps: readonly ComparedApp[] = [
  app('/shop/cart', 'differs', { fields: ['instances'], instancesThen: 5 }),
  app('/shop/db', 'missing', { needs: ['the secret db/password in the secret store'] }),
  app('/shop/old', 'surplus', { dependsOn: ['/shop/older'] }),
  app('/shop/older', 'surplus'),
  app('/shop/pod', 'missing', { kind: 'pod' }),
  app('/shop/queue', 'same'),
  app('/shop/web', 'differs', { fields: ['cmd', 'env'], dependsOn: ['/shop/db', '/shop/cart'] }),
]
const planOf = (mode: 'merge' | 'overwrite' | 'mirror', all = apps): DcosPlan =>
  buildDeployAppsPlan(all, {
    cluster,
    runbook: 'restore-marathon',
    title: 'Restore /shop',
    sourceLabel: 'the backup',
    getSource: () => source,
    mode,
    risks: [],
    timeouts: patience,
    remarks: [],
  })

const stepsOf = ({ stages }: DcosPlan) =>
  stages.flatMap(({ parts }) => parts.filter(({ kind }) => kind === 'step').map(({ id }) => id))

describe.each(['merge', 'overwrite', 'mirror'] as const)('apps, %s', how => {
  test('reads as it did before', async () => {
    await expect(checkAndFormatPlan(planOf(how))).toMatchFileSnapshot(`../../fixtures/golden/restore apps, ${how}.txt`)
  })

  test('is the same after it was saved and read', () => {
    const plan = planOf(how)

    expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan)
  })
})

test('merge creates only; what depends on something comes after it; what goes, goes before what it depends on', () => {
  expect(stepsOf(planOf('merge'))).toEqual(['apps/shop/db', 'apps/shop/pod'])
  expect(stepsOf(planOf('mirror'))).toEqual([
    ...['apps/shop/cart', 'apps/shop/db', 'apps/shop/pod', 'apps/shop/web'],
    ...['surplus/shop/old', 'surplus/shop/older'],
  ])
})

test('where nothing differs there is nothing to do, and nothing is asked', () => {
  const plan = planOf('mirror', [app('/a', 'same')])

  expect(plan.stages).toEqual([])
  expect(noteTexts(plan)[0]).toBe('There is nothing to do.')
})

test('a canary reads as it did before: nothing of the old version is stopped before the operator has decided', async () => {
  const plan = buildDeployAppsPlan(
    [app('/shop/web', 'differs', { fields: ['cmd'], instancesNow: 10, instancesThen: 10 })],
    {
      cluster,
      runbook: 'apply-apps',
      title: 'Deploy /shop/web',
      sourceLabel: 'the files',
      getSource: () => source,
      mode: 'overwrite',
      risks: [],
      timeouts: patience,
      remarks: [],
      blueGreenById: new Map([['/shop/web', { canary: 2, lbAppIds: ['/marathon-lb'] }]]),
    },
  )

  await expect(checkAndFormatPlan(plan)).toMatchFileSnapshot('../../fixtures/golden/apply apps, canary.txt')
  expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan)
})

describe('jobs', () => {
  const job = (id: string, is: ComparedJob['is'], more: Partial<ComparedJob> = {}): ComparedJob => ({
    id,
    is,
    fields: [],
    was: is === 'missing' ? [] : ['d1'],
    enabledScheduleIds: [],
    dependsOn: [],
    ...more,
  })
  const jobs = [
    job('clean-up', 'same'),
    job('nightly.report', 'missing', { enabledScheduleIds: ['nightly'] }),
    job('old', 'surplus'),
    job('sync', 'differs', { fields: ['run.cmd', 'schedule hourly'] }),
  ]

  test.each(['merge', 'overwrite', 'mirror'] as const)('%s reads as it did before', async how => {
    const plan = buildRestoreJobsPlan(jobs, {
      cluster,
      source: { ...source, object: 'metronome/jobs.json.zst' },
      how,
      accepted: [],
    })

    await expect(checkAndFormatPlan(plan)).toMatchFileSnapshot(`../../fixtures/golden/restore jobs, ${how}.txt`)
    expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan)
  })
})

test.each([
  ['overwrite', ['/shop/pod', '/shop/web']],
  ['mirror', []],
] as const)('a restore by %s goes on past the stalled deployments of %j', (mode, ids) => {
  expect(listActions(planOf(mode)).flatMap(action => ('mayStall' in action ? action.id : []))).toEqual(ids)
})
