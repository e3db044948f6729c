// A `within` that could mean minutes or months never costs a backup.
import { expect, test } from 'vitest'
import { getRetentionRulesIfConfigured } from '../../../../src/backup/copy/copy.ts'
import { planPrune } from '../../../../src/backup/prune/plan.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

const keeping = (within: string) =>
  fakeContext({ store: createDirectoryStore(scratch()), file: { retention: { keep: { within } } } }).ctx

test.each([
  ['1m', '`1 month` or `1 minute`'],
  ['6m', '`6 months` or `6 minutes`'],
  ['24m', '`24 months` or `24 minutes`'],
  ['36m', '`36 months` or `36 minutes`'],
  ['120m', '`120 months` or `120 minutes`'],
])('prune refuses %s, and names %s', async (within, spellings) => {
  await expect(planPrune(keeping(within), new Date())).rejects.toMatchObject({
    code: 'USAGE',
    next: [expect.stringContaining(spellings)],
  })
})

test.each(['6 months', '6 minutes', '25m'])('prune takes %s', async within => {
  expect((await planPrune(keeping(within), new Date())).decisions).toEqual([])
})

test('a copy leaves out no backup because of a time that prune refuses', () => {
  expect(getRetentionRulesIfConfigured(keeping('6m'))).toBeUndefined()
  expect(getRetentionRulesIfConfigured(keeping('6 minutes'))).toBeDefined()
})
