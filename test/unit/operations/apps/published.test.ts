// `apps lint` over 200 definitions: 25 shapes that people publish, in the 8 forms in which they store them.

import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { parseDefinitions } from '../../../../src/operations/apps/files.ts'
import { noLintExceptions } from '../../../../src/operations/apps/lint/exceptions.ts'
import { lintDefinitions } from '../../../../src/operations/apps/lint/lint.ts'
import { validationAndRiskLintRules } from '../../../../src/operations/apps/lint/rules/index.ts'
import { recordedSettings } from '../../clients/marathon/recordings.ts'
import { shapes } from './published-shapes.ts'

const pretty = (value: unknown) => JSON.stringify(value, null, 2)
const told = { version: '2026-11-20T16:00:00.000Z', tasksRunning: 1, deployments: [] }

const forms: Readonly<Record<string, (definition: object) => string>> = {
  'app.json': pretty,
  'in one line.json': definition => JSON.stringify(definition),
  'with comments.json': definition => pretty(definition).replace('{', '{ // "the" app\n /* { */').replace(/}$/, ',}'),
  'from Windows.json': definition => `\uFEFF${pretty(definition).replaceAll('\n', '\r\n')}`,
  'as YAML.yaml': definition => stringify(definition),
  'a list.json': definition => pretty([definition]),
  'of GET app.json': definition => pretty({ app: { ...told, ...definition } }),
  'of GET groups.json': definition =>
    pretty({
      id: '/',
      version: told.version,
      pods: [],
      groups: [{ id: '/x', ['containers' in definition ? 'pods' : 'apps']: [definition] }],
    }),
}

const rulesIn = (file: string, text: string): readonly string[] => {
  const located = parseDefinitions(file, text)
  if ('problems' in located) throw new Error(`${file}: ${located.problems[0]?.message}`)
  return lintDefinitions({ file, ...located }, noLintExceptions).findings.map(({ rule }) => rule)
}

test.each(Object.entries(shapes))('%s has the findings that it deserves, in every form', (_, shape) => {
  for (const [file, write] of Object.entries(forms)) {
    const ofForm = file === 'with comments.json' ? ['not-strict-json'] : []
    const expected = [...shape.right, ...(shape.wrong ?? []), ...ofForm].toSorted()
    expect({ file, rules: rulesIn(file, write(shape.definition)).toSorted() }).toEqual({ file, rules: expected })
  }
})

test('on a cluster that can run them all, no agent is missed', () => {
  const size = { cpus: 8, mem: 32_000, disk: 500_000, gpus: 1 }
  const agents = Array.from({ length: 15 }, (_, last) => ({
    hostname: `10.0.0.${last}`,
    attributes: { rack: `r${last % 3}` },
    resources: [[last === 0 ? 'slave_public' : '*', size]] as const,
  }))
  const found = Object.values(shapes).flatMap(({ definition }) => {
    const source = { file: 'app.json', text: pretty(definition) }
    const located = parseDefinitions(source.file, source.text)
    if ('problems' in located) throw new Error(located.problems[0]?.message)
    return lintDefinitions({ ...source, ...located }, noLintExceptions, {
      agents,
      apps: [],
      groups: [],
      settings: { ...recordedSettings, newGroupsEnforceRole: false },
    }).findings
  })

  expect(found.filter(({ severity }) => severity === 'error').map(({ rule }) => rule)).toEqual(
    Object.values(shapes).flatMap(({ right }) => right.filter(rule => rule.startsWith('invalid-'))),
  )
})

test('hardly any finding is wrong, and none of severity error', () => {
  const all = Object.values(shapes)
  const count = (lists: readonly (readonly string[])[], rule: string) => lists.flat().filter(id => id === rule).length
  const figures = validationAndRiskLintRules.map(({ id, severity }) => {
    const wrong = all.map(shape => shape.wrong ?? [])
    const right = all.map(shape => shape.right)
    return { id, severity, right: count(right, id), wrong: count(wrong, id) }
  })

  expect(all.length * Object.keys(forms).length).toBe(200)
  expect(figures.filter(({ severity, wrong }) => severity === 'error' && wrong > 0)).toEqual([])
  expect(
    Object.fromEntries(figures.map(({ id, right, wrong }) => [id, `${right} right, ${wrong} wrong`])),
  ).toMatchInlineSnapshot(`
    {
      "accepted-resource-roles": "0 right, 0 wrong",
      "breaks-marathon": "0 right, 0 wrong",
      "credentials-in-url": "1 right, 0 wrong",
      "depends-on-cluster": "2 right, 0 wrong",
      "deployment-cannot-proceed": "0 right, 0 wrong",
      "deployment-stops-everything": "1 right, 0 wrong",
      "docker-containerizer": "8 right, 0 wrong",
      "download-can-change": "1 right, 0 wrong",
      "download-from-one-machine": "1 right, 0 wrong",
      "download-without-checksum": "1 right, 0 wrong",
      "group-by-without-number": "0 right, 0 wrong",
      "host-folder-left-behind": "0 right, 0 wrong",
      "host-folder-shared": "0 right, 0 wrong",
      "image-from-public-registry": "7 right, 0 wrong",
      "image-latest": "1 right, 0 wrong",
      "image-without-tag": "2 right, 0 wrong",
      "impatient-health-check": "1 right, 0 wrong",
      "invalid-constraint": "0 right, 0 wrong",
      "invalid-definition": "4 right, 0 wrong",
      "invalid-id": "1 right, 0 wrong",
      "invalid-value": "2 right, 0 wrong",
      "no-agent-fits": "0 right, 0 wrong",
      "no-health-check": "5 right, 1 wrong",
      "not-as-written": "0 right, 0 wrong",
      "old-field": "1 right, 0 wrong",
      "placeholder-in-uri": "0 right, 0 wrong",
      "relative-id": "0 right, 0 wrong",
      "secret-in-command": "0 right, 0 wrong",
      "secret-in-environment": "2 right, 0 wrong",
      "single-instance": "5 right, 0 wrong",
      "too-little-memory": "4 right, 0 wrong",
      "unknown-field": "2 right, 0 wrong",
      "useless-health-check": "2 right, 0 wrong",
    }
  `)
})
