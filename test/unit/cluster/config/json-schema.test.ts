// What editors know about the cluster file: runbooks/cluster-file.schema.json, checked by a validator that is not ours.
import { Ajv2020 } from 'ajv/dist/2020.js'
import formats from 'ajv-formats'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { fenced, page } from '../../../repo/manual/pages.ts'
import { clusterFileJsonSchema } from './cluster-file-schema.ts'

const schema = clusterFileJsonSchema()
const ajv = new Ajv2020({ allErrors: true, strict: false })
formats.default(ajv)
const validate = ajv.compile(schema)
const [example = ''] = fenced(page('runbooks/manual/reference/cluster-file.md'), 'yaml')

/** Where the schema minds something. */
function findings(text: string): readonly string[] {
  validate(parse(text))
  return (validate.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message}`)
}

test('the file that editors read is current', async () => {
  await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot(
    '../../../../runbooks/cluster-file.schema.json',
  )
})

test('the example of the manual passes', () => {
  expect(findings(example)).toEqual([])
})

test.each([
  ['an unknown key', 'pathStyle:', 'pathStile:', 'must NOT have additional properties'],
  ['a number that is none', 'atMost: 1', 'atMost: one', '/upgrade/agents/atMost must be integer'],
  ['a cluster id that is none', /id: \S+/, 'id: lab', '/cluster/id must match format "uuid"'],
])('%s is found', (_, right, wrong, expected) => {
  expect(findings(example.replace(right, wrong)).join('\n')).toContain(expected)
})

test('keys of the same type have descriptions of their own', () => {
  const text = JSON.stringify(schema)
  for (const its of ['A short name for this master', 'A short name for this agent', 'The newest backup of each day'])
    expect(text).toContain(`"description":"${its}`)
})

test('every key has a description', () => {
  expect(keysWithout(schema)).toEqual([])
})

function keysWithout(node: unknown): readonly string[] {
  if (typeof node !== 'object' || node === null) return []
  const own =
    'properties' in node && typeof node.properties === 'object' && node.properties !== null
      ? Object.entries(node.properties).flatMap(([key, value]) => (value.description === undefined ? key : []))
      : []
  return [...own, ...Object.values(node).flatMap(keysWithout)]
}
