// `apps apply --prune` deletes no app whose file may only have been passed over.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { whoami } from '../../../../src/cluster/lock/whoami.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { applyConsent } from '../../../../src/plan/consent.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { listActions } from '../../../../src/plan/types.ts'
import { accepting } from '../../../utils/consent.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { reportTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'

const app = (id: string): string => JSON.stringify({ id, cmd: 'serve' })
const vault = '$ANSIBLE_VAULT;1.1;AES256\n62313365396662343061393464336163383764\n'
const web = { 'web.json': app('/shop/web') }
const billing = { 'api.json': app('/billing/api') }

/** Only /shop/queue runs. Files are named one by one, as a shell does for `apps/*`. */
function prune(files: Readonly<Record<string, string>>, accept: readonly string[] = [], group = '/shop') {
  const folder = scratch()
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([{ id: '/shop/queue', cmd: 'serve' }]) })
  const paths = Object.keys(files).map(name => join(folder, name))
  const flags = { prune: group, accept, reason: 'retired' }
  return planAppsApply(ctx, paths, flags).then(plan => applyConsent(plan, flags, whoami().user))
}
const deletedBy = (plan: DcosPlan): readonly string[] =>
  listActions(plan).flatMap(action => (action.type === 'remove-app' ? action.id : []))

test.each([
  vault,
  'error: no such template',
  '{"id": "/shop/queue"}',
  '[1]',
  '{"files": []}',
  'apps: [x]',
  'a\n---\n[]',
])('a file with %j is refused by name', async text => {
  await expect(prune({ ...web, 'queue.yaml': text })).rejects.toMatchObject({
    code: 'REFUSED',
    message: expect.stringMatching(/no app, pod or group in \S+queue\.yaml.*would delete \/shop\/queue/s),
    missingFlags: [{ name: 'accept', value: 'skipped-files' }],
  })
})

test.each(['[]', '[]\n---\n', '{"apps": []}', 'apps: []\npods:\n', '{"id": "/shop/old", "apps": []}'])(
  'a file with %j is meant',
  async text => {
    expect(deletedBy(await prune({ ...web, 'queue.yaml': text }))).toEqual(['/shop/queue'])
  },
)

test.each([`${app('/shop/web')}\n---\ndata: ENC[AES256]`, `[${app('/shop/web')}, {"Id": "/shop/queue"}]`])(
  'a part of a file is refused by its number: %j',
  async text => {
    await expect(prune({ 'both.yaml': text })).rejects.toThrow(/no app, pod or group in part 2 of \S+both\.yaml/)
  },
)

test("hidden files are other tools', also if the folder itself is hidden", async () => {
  const folder = join(scratch(), '.deploy')
  mkdirSync(join(folder, '.github'), { recursive: true })
  for (const name of ['.gitlab-ci.yml', '.github/test.yml']) writeFileSync(join(folder, name), 'stages: [deploy]')
  writeFileSync(join(folder, 'web.json'), app('/shop/web'))
  const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([{ id: '/shop/queue', cmd: 'serve' }]) })

  expect(deletedBy(await planAppsApply(ctx, [folder], { prune: '/shop' }))).toEqual(['/shop/queue'])
  writeFileSync(join(folder, 'queue.yaml'), vault)
  await expect(accepting(planAppsApply(ctx, [join(folder, '..')], { prune: '/shop' }))).rejects.toThrow(
    /in \S+queue\.yaml\. /,
  )
  await expect(accepting(planAppsApply(ctx, [folder], { prune: '/shop' }))).rejects.toThrow(/in \S+queue\.yaml\. /)
})

test('the exceptions of `apps lint` are no skipped file', async () => {
  expect(deletedBy(await prune({ ...web, 'apps-lint.yaml': 'exceptions: []' }))).toEqual(['/shop/queue'])
})

test('a group without a file is refused, also beside one whose name begins alike', async () => {
  await expect(prune({ ...billing, 'cart.json': app('/shopping/cart') })).rejects.toMatchObject({
    code: 'REFUSED',
    message: expect.stringContaining('No file defines anything in /shop'),
    missingFlags: [{ name: 'accept', value: 'empty-group' }],
  })
})

test('a file that says that the group is empty counts', async () => {
  expect(deletedBy(await prune({ ...billing, 'shop.json': '{"id": "/shop", "apps": []}' }))).toEqual(['/shop/queue'])
})

test('if nothing would be deleted, the plan and its result only name the skipped file and the unknown group', async () => {
  const plan = await prune({ ...billing, 'values.yaml': 'replicas: 2' }, [], '/new')

  expect(reportTexts(plan)).toEqual([
    expect.stringMatching(/no app, pod or group in \S+values\.yaml/),
    expect.stringContaining('neither Marathon nor a file has the group /new'),
  ])
  expect(plan.accepted).toEqual([])
})

test('each risk is accepted by its own name, and stands in the plan with its extent', async () => {
  const files = { ...billing, 'queue.yaml': vault }
  await expect(prune(files)).rejects.toMatchObject({ missingFlags: { length: 2 } })
  await expect(prune(files, ['skipped-files'])).rejects.toMatchObject({ missingFlags: [{ value: 'empty-group' }] })

  const plan = await prune(files, ['skipped-files', 'empty-group'])

  expect(deletedBy(plan)).toEqual(['/shop/queue'])
  expect(plan.accepted).toMatchObject([
    { what: 'skipped-files', reason: 'retired', losses: [{ items: [expect.stringContaining('queue.yaml')] }] },
    { what: 'empty-group', losses: [{ items: ['/shop'] }] },
  ])
})

test.each([
  ['skipped-files', { ...web, 'queue.yaml': '' }],
  ['empty-group', { 'shop.json': '{"id": "/shop", "apps": []}' }],
])('what is a mistake of usage keeps its exit code, until %s is accepted', async (risk, files) => {
  await expect(prune(files)).rejects.toMatchObject({ code: 'USAGE' })

  const plan = await prune(files, [risk])

  expect([deletedBy(plan), plan.accepted.map(({ what }) => what)]).toEqual([['/shop/queue'], [risk]])
})
