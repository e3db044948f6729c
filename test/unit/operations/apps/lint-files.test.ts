// `apps lint` on files: which exceptions count for them.
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { lintAppFiles } from '../../../../src/operations/apps/lint/command.ts'
import { scratch } from '../../../utils/scratch.ts'

const app = (id: string) =>
  JSON.stringify({ id, cmd: './serve', mem: 256, instances: 1, healthChecks: [{ protocol: 'TCP', portIndex: 0 }] })
const allow = (id: string) => `exceptions: [{ rule: single-instance, app: ${id}, reason: it must not run twice }]`

async function folderWith(files: Readonly<Record<string, string>>): Promise<string> {
  const folder = scratch()
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true })
    await writeFile(join(folder, name), text)
  }
  return folder
}

const appsFound = async (path: string) => (await lintAppFiles([path])).findings.map(({ app: id }) => id)

test('an exception also counts in the folders below its file, as `apps export` writes them', async () => {
  const folder = await folderWith({
    'apps-lint.yaml': allow('/shop/jobs/cron'),
    'shop/apps-lint.yaml': allow('/shop/mail'),
    'shop/jobs/cron.json': app('/shop/jobs/cron'),
    'shop/mail.json': app('/shop/mail'),
    'shop/web.json': app('/shop/web'),
  })

  expect(await appsFound(folder)).toEqual(['/shop/web'])
  expect(await appsFound(`${folder}/`)).toEqual(['/shop/web'])
})

test('a file above the named folder hides no finding', async () => {
  const folder = await folderWith({
    'apps-lint.yaml': allow('/shop/jobs/cron'),
    'shop/jobs/cron.json': app('/shop/jobs/cron'),
  })

  expect(await appsFound(join(folder, 'shop'))).toEqual(['/shop/jobs/cron'])
  expect(await appsFound(join(folder, 'shop/jobs/cron.json'))).toEqual(['/shop/jobs/cron'])
})

test('an exception beside a named file counts', async () => {
  const folder = await folderWith({ 'apps-lint.yaml': allow('/cron'), 'cron.json': app('/cron') })

  expect(await appsFound(join(folder, 'cron.json'))).toEqual([])
})
