import { expect, test } from 'vitest'
import { type AgentIdentity, findRefusedIdentityChanges } from '../../../../src/formats/mesos/agent-identity.ts'
import { parseAttributesFlag, parseResourcesFlag, sumResources } from '../../../../src/formats/mesos/resources.ts'
import { InvalidMesosValueError } from '../../../../src/formats/mesos/values.ts'
import fc from '../../../utils/fast-check.ts'

const identity = ({ resources = '', attributes = '', ...rest }): AgentIdentity => ({
  ...{ hostname: 'a1', port: 5051, domain: undefined, ...rest },
  resources: sumResources(parseResourcesFlag(resources, '*')),
  attributes: parseAttributesFlag(attributes),
})
const compare = (old: object, next: object, policy: 'equal' | 'additive') =>
  findRefusedIdentityChanges(identity(old), identity(next), policy).map(({ message }) => message)

const disk = (root: string, value: number) =>
  JSON.stringify([
    { name: 'disk', type: 'SCALAR', scalar: { value }, disk: { source: { type: 'MOUNT', mount: { root } } } },
  ])

test.each([
  [{ attributes: 'rack:r1;zone:a' }, { attributes: 'zone:a;rack:r 1;' }],
  [{ attributes: 'level:1' }, { attributes: 'level:1.0' }],
  [{ resources: 'cpus:4;ports:[1-20]' }, { resources: 'ports:[11-20, 1-10];cpus:1;cpus(*):3;gpus:0' }],
  [{ resources: 'cpus(db):4' }, { resources: '[{"name":"cpus","type":"SCALAR","role":"db","scalar":{"value":"4"}}]' }],
  [{ resources: 'ids:{a,b}' }, { resources: 'ids:{b, a}' }],
])('%j and %j are the same', (old, next) => {
  expect([...compare(old, next, 'equal'), ...compare(old, next, 'additive')]).toEqual([])
})

test.each([
  [{ attributes: 'rack:r1' }, { attributes: 'rack:r1;zone:a' }, 'zone would be added'],
  [{ attributes: 'span:[1-2]' }, { attributes: 'span:[1-3]' }, 'span is [1-2] and would become [1-3]'],
  [{ resources: 'mem:1024' }, { resources: 'mem:2048' }, 'mem is 1024 and would become 2048'],
  [{}, { domain: 'r/z' }, 'its domain would become r/z'],
])('from %j to %j is allowed only by the policy additive', (old, next, message) => {
  expect([compare(old, next, 'additive'), compare(old, next, 'equal')]).toEqual([[], [message]])
})

test.each([
  [{ attributes: 'rack:r1' }, { attributes: 'rack:r2' }, 'rack is r1 and would become r2'],
  [{ attributes: 'rack:r1' }, {}, 'rack is r1 and would be gone'],
  [{ attributes: 'level:1' }, { attributes: 'level:2' }, 'level is 1 and would become 2'],
  [{ resources: 'mem:2048' }, { resources: 'mem:1024' }, 'mem is 2048 and would become 1024'],
  [{ resources: 'ports:[1-20]' }, { resources: 'ports:[1-9,11-30]' }, 'ports is [1-20] and would become [1-9, 11-30]'],
  [{ resources: disk('/v0', 9) }, { resources: disk('/v0', 8) }, 'disk /v0 is 9 and would become 8'],
  [{}, { hostname: 'a2' }, 'its hostname is a1 and would become a2'],
  [{}, { port: 5052 }, 'its port is 5051 and would become 5052'],
  [{ domain: 'r/a' }, { domain: 'r/b' }, 'its domain is r/a and would become r/b'],
])('from %j to %j is always refused', (old, next, message) => {
  expect([compare(old, next, 'additive'), compare(old, next, 'equal')]).toEqual([[message], [message]])
})

test('under the policy additive, an attribute that occurs twice is refused although nothing has changed', () => {
  const twice = { attributes: 'tag:a;tag:b' }

  expect([compare(twice, twice, 'equal'), compare(twice, twice, 'additive')]).toEqual([
    [],
    ['tag is b and would become a'],
  ])
})

test.each([
  ...[
    'cpus',
    'cpus:4:5',
    'cpus:many',
    'cpus:-1',
    'ports:[1-2',
    'ports:[1]',
    'cpus:1;cpus:[1-2]',
    '[{',
    '[{"name":"a"}]',
  ].map(resources => ({ resources })),
  ...['ssd', 'rack:', 'ids:{a}', 'a:b[1]'].map(attributes => ({ attributes })),
])('%j is invalid', flags => {
  expect(() => identity(flags)).toThrow(InvalidMesosValueError)
})

test('any text is either invalid, or equal to itself', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'ab12:;,.-[]{}() "\n') })
  const check = (flags: object) => {
    try {
      return compare(flags, flags, 'equal').length === 0
    } catch (error) {
      return error instanceof InvalidMesosValueError
    }
  }
  await fc.assert(
    fc.property(text, each => check({ resources: `a:${each}` }) && check({ attributes: `a:${each}` })),
    { numRuns: 2000 },
  )
})
