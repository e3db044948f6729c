// Definitions that went wrong for operators, without a cluster file.
// @module-tag slow

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withCluster } from '../../../../src/cli/open-cluster.ts'
import { readAppFiles } from '../../../../src/operations/apps/app-sources.ts'
import { diffAppSources } from '../../../../src/operations/apps/diff.ts'
import { lintAppFiles } from '../../../../src/operations/apps/lint/command.ts'
import { sortByDependencies } from '../../../../src/plan/facts/dependencies.ts'
import { scratch } from '../../../utils/scratch.ts'

const fixture = (name: string) => join(import.meta.dirname, '../../../fixtures/app-files', name)
const errorsIn = async (file: string) =>
  (await lintAppFiles([file])).findings.filter(({ severity }) => severity === 'error')

const diff = (before: string, after: string) =>
  diffAppSources(before, after, undefined, work => withCluster({ config: fixture('none.yaml') }, work))

test.each(['type-left-out', 'pod', 'overlay-old-words', 'lower-case', 'persistent', 'no-role'])(
  '%s is the same as what Marathon shows',
  async name => {
    const [file, live] = [fixture(`${name}.json`), fixture(`${name}.live.json`)]
    const same = { added: [], removed: [], changed: [] }

    expect([await diff(file, live), await diff(live, file)]).toEqual([same, same])
  },
)

test.each([
  ['health-port', 'invalid-definition', 'names port 1, and the app has only port 0'],
  ['uris-and-fetch', 'invalid-definition', 'in conjunction with fetch'],
  ['unique-with-value', 'invalid-constraint', 'UNIQUE does not accept a value'],
  ['two-network-words', 'invalid-definition', 'both container.docker.network and networks'],
  ['group-child', 'invalid-id', '/billing/api is no child of the group /shop'],
  ['percent', 'invalid-value', '0.5 for 50 %'],
  ['nothing-to-run', 'invalid-definition', 'no cmd, no args and no container'],
])('%s is an error of the rule %s', async (name, rule, text) => {
  const [first] = await errorsIn(fixture(`refused-${name}.json`))

  expect(first?.rule).toBe(rule)
  expect(`${first?.message} ${first?.suggestion}`).toContain(text)
})

test('the apps of a group wait for the group that it depends on', async () => {
  const { apps } = await readAppFiles([fixture('order-by-group.json')])

  expect(sortByDependencies(apps).map(({ id }) => id)).toEqual(['/shop/store/db', '/shop/front/api'])
})

async function yamlFile(text: string): Promise<string> {
  const file = join(scratch(), 'apps.yaml')
  await writeFile(file, text)
  return file
}

test('a merge key gives the values of its anchor, unless the app has its own', async () => {
  const { apps } = await readAppFiles([fixture('merge-key.yaml')])

  expect(apps.map(({ definition }) => definition)).toMatchObject([
    { mem: 256, instances: 2, healthChecks: [{ path: '/health' }] },
    { mem: 256, instances: 3 },
  ])
  expect((await lintAppFiles([fixture('merge-key.yaml')])).findings).toEqual([])
})

test('hundreds of apps can share an anchor', async () => {
  const apps = Array.from({ length: 300 }, (_, at) => `- { id: /a${at}, cmd: serve, env: *env }`)

  expect(
    (await readAppFiles([await yamlFile(['x-env: &env { A: b }', 'apps:', ...apps].join('\n'))])).apps,
  ).toHaveLength(300)
})

test('each document of a file is checked, with its own lines', async () => {
  const file = await yamlFile('---\nid: /a\ncmd: serve\n---\nid: /b\ncmd: serve\nmem: "64"\n---\n')

  expect(await errorsIn(file)).toMatchObject([{ app: '/b', line: 7 }])
  await lintAppFiles([file], { fix: true })
  expect((await readAppFiles([file])).apps).toMatchObject([{ id: '/a' }, { definition: { mem: 64 } }])
})

test.each([
  ['a no-break space', 'id:\u00a0/a\ncmd: serve\n', 'no-break space'],
  ['no-break spaces as indentation', 'id: /a\ncmd: serve\nenv:\n\u00a0\u00a0A: b\n', 'no-break space'],
  ['a merge key without an object', 'id: /a\ncmd: serve\n<<: 3\n', 'merge key'],
  [
    'merges of merges',
    Array.from({ length: 40 }, (_, at) => `a${at}: &a${at} ${at ? `{ <<: [*a${at - 1}, *a${at - 1}] }` : '{}'}`).join(
      '\n',
    ),
    'too many values',
  ],
  ['an alias without an anchor', 'id: /a\n<<: *usual\n', 'an alias (*) has no anchor above it'],
  ['300 levels', `id: /a\ncmd: ${'['.repeat(300)}${']'.repeat(300)}`, 'nested too deeply'],
  ['5,000 levels', `id: /a\ncmd: ${'['.repeat(5000)}${']'.repeat(5000)}`, 'nested too deeply'],
  ['a group in itself', '&g\nid: /a\ngroups: [*g]\n', 'nested too deeply'],
])('YAML with %s is refused in plain words', async (_, text, message) => {
  expect(await errorsIn(await yamlFile(text))).toMatchObject([
    { rule: 'broken-file', message: expect.stringContaining(message) },
  ])
})

test.each([
  [{ ports: [0] }, { ports: [10_005] }, ['portDefinitions']],
  [{ ports: [10_001, 0] }, { ports: [0, 10_002] }, ['portDefinitions']],
  [{ ports: [10_005] }, { ports: [0] }, []],
  [{}, { role: 'slave_public' }, ['role']],
  [{ role: 'slave_public' }, {}, ['role']],
  [{}, { role: 'shop' }, []],
])('a file that is edited from %j to %j changes %j', async (before, after, fields) => {
  const written = async (more: Record<string, unknown>) => {
    const file = join(scratch(), 'web.json')
    await writeFile(file, JSON.stringify({ id: '/shop/web', cmd: 'serve', ...more }))
    return file
  }

  const { changed } = await diff(await written(before), await written(after))

  expect(changed.flatMap(app => app.fields)).toEqual(fields)
})

test('a mistyped file is named, not the cluster file that nobody needs', async () => {
  await expect(diff(fixture('pod.json'), 'pdo.json')).rejects.toThrow('There is no file or folder pdo.json.')
})
