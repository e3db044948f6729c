// @module-tag slow
// The largest plan that people make opens; what is far beyond it is refused before it is parsed.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { listRollingParts } from '../../../src/plan/estimate.ts'
import { readPlanFile } from '../../../src/runs/saved-plan.ts'
import { hostOf } from '../../compat/releases.ts'
import { savedAs } from '../../utils/encodings.ts'
import { scratch } from '../../utils/scratch.ts'

test('an upgrade of 10,000 agents opens', async () => {
  const path = join(hostOf('b3218cff').home, 'plans/upgrade.json')
  const { unrecorded: _unrecorded, ...plan } = await readPlanFile(path)
  const [, agents] = listRollingParts(plan)
  const lanes = Array.from({ length: 10_000 }, () => agents?.lanes[0])
  writeFileSync(
    path,
    JSON.stringify(plan, (_, value) => (value === agents ? { ...agents, lanes } : value), 2),
  )

  expect(listRollingParts(await readPlanFile(path))[1]?.lanes).toHaveLength(10_000)
})

test.each(Object.entries(savedAs))('a plan that was saved again as %s opens', async (_, save) => {
  const [original, path] = [join(hostOf('b3218cff').home, 'plans/upgrade.json'), join(scratch(), 'plan.json')]
  writeFileSync(path, save(readFileSync(original, 'utf8')))

  expect(await readPlanFile(path)).toEqual(await readPlanFile(original))
})

test('an empty plan file is called empty', async () => {
  const path = join(scratch(), 'plan.json')
  writeFileSync(path, '')

  await expect(readPlanFile(path)).rejects.toThrow("can't be read as a plan: it is empty.")
})

test('millions of small objects are refused with the limit', async () => {
  const path = join(scratch(), 'plan.json')
  writeFileSync(path, `{"stages":[${'{},'.repeat(2_000_000)}{}]}`)

  await expect(readPlanFile(path)).rejects.toThrow('more than 2.5 million values')
})
