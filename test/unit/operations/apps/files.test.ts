// App definitions in files: exported without noise, compared, and deployed by a plan that holds none of them.
// @module-tag slow

import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { flattenGroupTree } from '../../../../src/clients/marathon/apps-in-groups.ts'
import { diffDefinitionFields } from '../../../../src/clients/marathon/definition.ts'
import { marathonGroupSchema } from '../../../../src/clients/marathon/groups.ts'
import { defaultMarathonSettings } from '../../../../src/clients/marathon/rules/settings.ts'
import { readAppFiles } from '../../../../src/operations/apps/app-sources.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { putAppHandler } from '../../../../src/operations/apps/deploy/put-app.ts'
import { diffApps } from '../../../../src/operations/apps/diff.ts'
import { buildAppExportFiles, exportApps } from '../../../../src/operations/apps/export.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { contextOf } from '../restore/restore-backup.ts'

/** As Marathon 1.8 tells an app: with its defaults, and with what runs. */
const told = {
  id: '/shop/web',
  cmd: './serve',
  instances: 2,
  cpus: 0.5,
  mem: 256,
  disk: 0,
  gpus: 0,
  executor: '',
  backoffFactor: 1.15,
  backoffSeconds: 1,
  maxLaunchDelaySeconds: 300,
  killSelection: 'YOUNGEST_FIRST',
  constraints: [],
  dependencies: [],
  labels: {},
  requirePorts: false,
  role: 'slave_public',
  env: { DISK: '', disk: '0' },
  upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 1 },
  fetch: [{ uri: 'https://x.example/f', extract: true, executable: false, cache: false }],
  healthChecks: [{ protocol: 'HTTP', path: '/', portIndex: 0, gracePeriodSeconds: 300, ignoreHttp1xx: false }],
  version: '2026-11-20T16:00:00.000Z',
  versionInfo: {},
  tasksRunning: 2,
  deployments: [],
}
const root = {
  ...flattenGroupTree(marathonGroupSchema.parse({ id: '/', groups: [{ id: '/shop', apps: [told] }] })),
  settings: defaultMarathonSettings,
}

test('an exported app has neither defaults nor what changes by itself, and is still the same app', () => {
  const [file] = buildAppExportFiles(root, '/')
  const written = JSON.parse(file?.text ?? '')

  expect(file?.path).toBe('shop/web.json')
  expect(Object.keys(written)).toEqual([
    'id',
    'cmd',
    'cpus',
    'env',
    'fetch',
    'healthChecks',
    'instances',
    'mem',
    'role',
  ])
  expect(written.env).toEqual({ DISK: '', disk: '0' })
  expect(diffDefinitionFields('app', written, told)).toEqual([])
  expect(buildAppExportFiles(root, '/other')).toEqual([])
})

test('an app whose id leads out of the folder is not exported', async () => {
  const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([{ id: '/../evil', cmd: 'x' }]) })

  await expect(exportApps(ctx, join(scratch(), 'apps'), '/')).rejects.toThrow('is not the id of an app')
})

test('links in a folder lead to no file elsewhere, neither to read it nor to write it', async () => {
  const [elsewhere, folder] = [scratch(), scratch()]
  await writeFile(join(elsewhere, 'web.json'), 'my-token')
  await symlink(join(elsewhere, 'web.json'), join(folder, 'a.json'))
  await symlink(elsewhere, join(folder, 'shop'))
  const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([{ id: '/shop/web', cmd: 'x' }]) })

  await expect(exportApps(ctx, folder, '/')).rejects.toThrow('leads out of')
  await expect(readAppFiles([folder])).rejects.toThrow("a.json can't be used, line 1: it is a link")
  await expect(readAppFiles([join(folder, 'a.json')])).rejects.toThrow('line 1: expected a value in column 1.')
  expect(await readFile(join(elsewhere, 'web.json'), 'utf8')).toBe('my-token')
})

async function folderWith(files: Readonly<Record<string, unknown>>): Promise<string> {
  const folder = scratch()
  await mkdir(join(folder, 'shop'))
  for (const [name, value] of Object.entries(files)) await writeFile(join(folder, name), JSON.stringify(value))
  return folder
}

test('files are compared with what runs by app and field', async () => {
  const folder = await folderWith({
    'shop/web.json': { ...told, mem: 512 },
    'shop/new.json': { id: '/shop/new', cmd: 'x' },
  })

  expect(diffApps(root, await readAppFiles([folder]))).toEqual({
    added: ['/shop/new'],
    removed: [],
    changed: [{ id: '/shop/web', fields: ['mem'] }],
  })
})

test('one id in two files is refused with both names', async () => {
  const folder = await folderWith({ 'shop/a.json': { id: '/a', cmd: 'x' }, 'shop/b.json': { id: '/a', cmd: 'y' } })

  await expect(readAppFiles([folder])).rejects.toThrow(/a\.json, .*b\.json/)
})

test('a plan deploys what differs, pins the files, and does not hold their secrets', async () => {
  const folder = await folderWith({ 'shop/web.json': { id: '/shop/web', cmd: 'x', env: { PASSWORD: 'hunter2' } } })
  const marathon = fakeMarathon([
    { id: '/shop/old', cmd: 'y' },
    { id: '/other', cmd: 'z' },
  ])
  const ctx = withServices(fakeContext().ctx, { 8080: marathon })

  const plan = await planAppsApply(ctx, [folder], { prune: '/shop' })
  const actions = plan.stages.flatMap(({ parts }) => parts.flatMap(part => (part.kind === 'step' ? [part.action] : [])))

  expect(actions).toMatchObject([
    { type: 'put-app', id: '/shop/web', rollBack: true, source: { file: join(folder, 'shop/web.json') } },
    { type: 'remove-app', id: '/shop/old' },
  ])
  expect(JSON.stringify(plan)).not.toContain('hunter2')

  const [put] = actions
  if (put?.type !== 'put-app') throw new Error('nothing is deployed')
  await putAppHandler.perform(put, ctx, contextOf())
  expect(marathon.apps.get('/shop/web')).toMatchObject({ env: { PASSWORD: 'hunter2' } })

  await writeFile(join(folder, 'shop/web.json'), JSON.stringify({ id: '/shop/web', cmd: 'rm -rf /' }))
  await expect(putAppHandler.probe(put, ctx, contextOf())).rejects.toThrow('was changed after the plan was made')
})

test('a deployment that stalls is rolled back', async () => {
  const folder = await folderWith({ 'shop/web.json': { id: '/shop/web', cmd: 'x' } })
  const marathon = fakeMarathon([])
  marathon.deploymentsLast = Number.POSITIVE_INFINITY
  const ctx = withServices(fakeContext().ctx, { 8080: marathon })
  const [held] = (await readAppFiles([folder])).apps
  if (!held) throw new Error('no definition was read')
  const { file, sha256 } = held

  const put = { type: 'put-app', kind: 'app', id: '/shop/web', source: { file, sha256 }, was: null, within: 0 } as const
  await expect(putAppHandler.perform({ ...put, rollBack: true }, ctx, contextOf())).rejects.toThrow('rolls it back')
  expect(marathon.changes.at(-1)).toBe('DELETE /v2/deployments/d1')
})
