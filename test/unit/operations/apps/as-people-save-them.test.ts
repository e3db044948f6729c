// Definition files in other encodings, empty ones, and those with too much in them.
// @module-tag slow
import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readAppFiles } from '../../../../src/operations/apps/app-sources.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { loadDesiredApp } from '../../../../src/operations/apps/deploy/load-definition.ts'
import { lintAppFiles } from '../../../../src/operations/apps/lint/command.ts'
import { savedAs } from '../../../utils/encodings.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = scratch()
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content)
  return folder
}

/** `--fix` puts the 4 in quotes. */
const web = '{"id": "/shop/web", "cmd": "./web",\r\n "env": {"WORKERS": 4, "CITY": "München"}}\r\n'
const cluster = () => withServices(fakeContext().ctx, { 8080: fakeMarathon([{ id: '/shop/queue', cmd: 'x' }]) })

test('a file in Latin-1 is refused with its line, and never rewritten', async () => {
  const bytes = Buffer.from(web, 'latin1')
  const file = join(folderWith({ 'web.json': bytes }), 'web.json')

  const { findings } = await lintAppFiles([file], { fix: true })

  expect(readFileSync(file)).toEqual(bytes)
  expect(findings).toMatchObject([{ rule: 'broken-file', line: 2, message: expect.stringContaining('not UTF-8') }])
  await expect(planAppsApply(cluster(), [file], {})).rejects.toThrow(`${file} can't be used, line 2: a character is`)
})

test.each(Object.entries(savedAs))('--fix keeps %s, and a plan pins the bytes', async (_, save) => {
  const file = join(folderWith({ 'web.json': save(web) }), 'web.json')

  await lintAppFiles([file], { fix: true })

  expect(readFileSync(file)).toEqual(save(web.replace('4', '"4"')))
  const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex')
  expect((await readAppFiles([file])).apps).toMatchObject([{ sha256 }])
  expect(await loadDesiredApp(cluster(), { file, sha256 }, 'app', '/shop/web')).toMatchObject({
    definition: { env: { CITY: 'München' } },
  })
})

test('the reason of an exception may be in Latin-1', async () => {
  const exceptions = 'exceptions: [{ rule: no-health-check, app: /shop, reason: später }]'
  const folder = folderWith({ 'web.json': web, 'apps-lint.yaml': Buffer.from(exceptions, 'latin1') })

  expect((await lintAppFiles([folder])).findings.map(({ rule }) => rule)).not.toContain('no-health-check')
})

test.each([
  '',
  ' \n',
  '\uFEFF',
  '# generated\n',
  '---\n',
  '---\n# Source: queue\n---\n',
  'null\n',
  '{}',
  '""',
  'apps:\n',
])('a file with only %j is a warning, and stops --prune', async content => {
  const folder = folderWith({ 'web.json': web, 'queue.yaml': content })
  const file = join(folder, 'queue.yaml')

  await expect(planAppsApply(cluster(), [folder], { prune: '/shop' })).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining(`${file} is empty.`),
  })
  expect(JSON.stringify(await planAppsApply(cluster(), [folder], {}))).toContain(`${file} is empty.`)
  expect((await lintAppFiles([folder])).findings[0]).toMatchObject({ rule: 'empty-file', severity: 'warning', file })
  await expect(lintAppFiles([file])).rejects.toMatchObject({ code: 'USAGE', message: expect.stringMatching(/empty/) })
})

test.each(['', '/shop/', 'shop'])('--prune %j is no group', async prune => {
  await expect(planAppsApply(cluster(), [folderWith({ 'web.yaml': web })], { prune })).rejects.toThrow('id of a group')
})

test('an empty list or an empty last document is on purpose, and --prune goes on', async () => {
  const folder = folderWith({ 'web.yaml': `${web}---\n`, 'queue.yaml': '[]' })

  expect(JSON.stringify(await planAppsApply(cluster(), [folder], { prune: '/shop' }))).toContain('remove-app')
})

test.each([
  ['empty.json', 'it is empty', () => ''],
  ['mac.yaml', 'its lines end in CR alone', () => '# web\rid: /web\rcmd: ./web\r'],
  ['documents.yaml', 'more than 100000 documents', () => '---\n'.repeat(500_000)],
  ['list.yaml', 'too many values for YAML', () => `[${'a,'.repeat(1_000_000)}]`],
  ['objects.json', 'more than 1 million objects and lists', () => `[${'{},'.repeat(1_000_000)}]`],
  ['numbers.json', 'more than 5 million values', () => `[${'1,'.repeat(5_000_000)}]`],
])('%s is refused: %s', async (name, message, content) => {
  const { findings } = await lintAppFiles([folderWith({ [name]: content() })])

  expect(findings).toMatchObject([{ rule: 'broken-file', message: expect.stringContaining(message) }])
})

test.each([
  ['web.yaml', '\n```yaml\nid: /web\n```\n', 2],
  ['web.yaml', 'id: /web\ncmd: ./web\n```\n', 3],
  ['web.json', `\`\`\`json\n${web}\`\`\`\n`, 1],
])('a Markdown fence that was pasted into %s is named', async (name, text, line) => {
  const { findings } = await lintAppFiles([folderWith({ [name]: text })])

  expect(findings).toMatchObject([{ rule: 'broken-file', line, message: expect.stringContaining('Markdown fence') }])
})

test.each([
  ['{"id": "/web",\n"cmd": "./web",\n}', [{ line: 2, message: expect.stringContaining('a comma before') }]],
  ['{"id": "/web",\n"args": ["a", // b\n]}', [{ line: 2, message: expect.stringContaining('a comma before') }]],
  ['// The shop\n{"id": "/web", "cmd": "./web"}', [{ line: 1, message: expect.stringContaining('a comment') }]],
  ['\uFEFF{"id": "/web", "cmd": "./web ,} // ```"}', []],
])('lint says what other tools would refuse in %j', async (text, expected) => {
  const { findings } = await lintAppFiles([folderWith({ 'web.json': text })])

  expect(findings.filter(({ rule }) => rule === 'not-strict-json')).toMatchObject(expected)
})
