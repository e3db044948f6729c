// A program that follows the manual of a release keeps working.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { listDocumentedNames, readPromisedNames } from './documented-names.ts'

test('the commands, flags, exit codes, ids and JSON fields of the manual are still there', async () => {
  const today = await listDocumentedNames()

  const gone = Object.entries(readPromisedNames()).flatMap(([owner, names]) =>
    names.filter(name => !today[owner]?.includes(name)).map(name => `${owner} ${name}`),
  )

  expect(gone).toEqual([])
})

test.each(['node-is-well', 'registrar-recovered', 'upgrade'])('an upgrade still has masters/m1/%s', id => {
  const plan = readFileSync(
    new URL('../fixtures/golden/run upgrade after its start, jsonl.txt', import.meta.url),
    'utf8',
  )

  expect(plan).toContain(`masters/m1/${id}`)
})
