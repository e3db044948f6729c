// Journals, locks and saved plans of other releases can name runbooks that the table lacks.
import { expect, test } from 'vitest'
import { buildOnlineBackupPlan } from '../../../runbooks/backup.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { getFailureTexts, getRunbookTraits, isRestoreRunbook } from '../../../src/plan/runbooks.ts'
import { factsOf } from '../runbooks/facts.ts'

const backup = buildOnlineBackupPlan(
  factsOf({ masters: 1, agents: 0 }),
  { store: '/backups', encryption: 'none', method: 'files' },
  { within: 1, every: 1, steady: 0 },
)

test.each(['defragment', 'constructor'])('a plan of the unknown runbook %s is read, and has no traits', runbook => {
  const plan = parsePlan({ ...backup, runbook })

  expect(plan.runbook).toBe(runbook)
  expect(getRunbookTraits(plan)).toEqual({})
  expect(getFailureTexts(plan)).toEqual(getFailureTexts(backup))
})

test('a restore of a newer release counts as a restore', () => {
  expect(['restore', 'restore-vault', 'recover'].map(isRestoreRunbook)).toEqual([true, true, false])
})
