import { expect, test } from 'vitest'
import { DefinitionValueWithPath } from '../../../../src/clients/marathon/definition-node.ts'
import { findDefinitions } from '../../../../src/operations/apps/definitions.ts'

const findKinds = (value: object) => findDefinitions(new DefinitionValueWithPath(value)).map(({ kind }) => kind)
const resources = { cpus: 0.5, mem: 256, uris: ['https://files.example.com/report.sh'] }

test.each([{ schedule: 'R/2027-01-01T02:00:00Z/P1D' }, { parents: ['import'] }])(
  'a job of Chronos with %j is no app',
  trigger => {
    expect(findKinds({ name: 'report', command: './report.sh', ...trigger, ...resources })).toEqual([])
  },
)

test('an app that has a name in place of its id is an app, so that lint reports it', () => {
  expect(findKinds({ name: 'web', cmd: './serve', ...resources })).toEqual(['app'])
})
