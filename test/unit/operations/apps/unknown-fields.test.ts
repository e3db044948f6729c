// `apps apply` deploys no field that Marathon would ignore.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { listActions } from '../../../../src/plan/types.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

const site = { id: '/shop/site', cmd: 'serve' }

/** /shop/site runs with three instances. */
function plan(definition: object, exceptions?: string) {
  const folder = scratch()
  mkdirSync(join(folder, 'shop'))
  writeFileSync(join(folder, 'shop/site.json'), JSON.stringify(definition, null, 2))
  if (exceptions) writeFileSync(join(folder, 'apps-lint.yaml'), exceptions)
  const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([{ ...site, instances: 3 }]) })
  return planAppsApply(ctx, [folder], {})
}

/** Returns the apps that the plan deploys. */
const apply = async (definition: object, exceptions?: string) =>
  listActions(await plan(definition, exceptions)).flatMap(action => (action.type === 'put-app' ? action.id : []))

test.each([
  [{ ...site, instance: 3 }, /site\.json, line 4 \(\/shop\/site\): .* field instance; did you mean instances\?/],
  [{ ...site, id: '/new', healthChecks: [{ protocol: 'TCP', intervalSecond: 5 }] }, /did you mean intervalSeconds/],
  [{ id: '/shop', dependancies: ['/db'], apps: [site] }, /\(\/shop\): .* did you mean dependencies/],
])('%j is refused, with the likely spelling', async (definition, message) => {
  await expect(apply(definition)).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringMatching(message),
    next: expect.arrayContaining([expect.stringMatching(/apps-lint\.yaml.*rule: unknown-field/s)]),
  })
})

test('an app that stays as it is may have one, and any app a comment', async () => {
  expect(await apply({ ...site, instances: 3, owner: 'anna' })).toEqual([])
  expect(await apply({ ...site, instances: 4, description: 'the shop' })).toEqual([site.id])
})

test('a typo that is the only edit is named in the report', async () => {
  const { notes } = await plan({ ...site, instances: 3, memm: 512 })

  expect(notes).toContainEqual({ text: expect.stringMatching(/^Warning: .*did you mean mem\?/), report: 'also' })
})

test('the advised exception lets that field through, and no other', async () => {
  const newer = { ...site, newSetting: 1 }
  const { next } = await apply(newer).catch(error => error)
  const advised = String(next[1]).replace(/.*apps-lint\.yaml: +/, '')

  expect(await apply(newer, advised)).toEqual([site.id])
  await expect(apply({ ...newer, instance: 3 }, advised)).rejects.toThrow('1 field')
})
