// Rules of Marathon 1.11.23 that no recording hits. Each row names its validator, and has a neighbour that is accepted.
import { expect, test } from 'vitest'
import { findDefinitionConflicts } from '../../../../src/clients/marathon/rules/conflicts.ts'
import { isRejectedByMarathon } from '../../../../src/clients/marathon/rules/definition-issue.ts'
import { validateGroupDefinition } from '../../../../src/clients/marathon/rules/group.ts'
import { isValidJavaRegex, isValidJavaUri } from '../../../../src/clients/marathon/rules/java-syntax.ts'
import { defaultMarathonSettings } from '../../../../src/clients/marathon/rules/settings.ts'
import { validateAndNormalizeDefinition } from '../../../../src/clients/marathon/rules/validate-and-normalize.ts'

const settings = { ...defaultMarathonSettings, newGroupsEnforceRole: false }

function reasons(definition: object, running?: object): string {
  const kind = 'containers' in definition ? 'pod' : 'app'
  const before = running && validateAndNormalizeDefinition(kind, running, { settings }).definition
  const { objections } = validateAndNormalizeDefinition(kind, definition, { settings, before })
  return objections.flatMap(each => (isRejectedByMarathon(each) ? [each.reason] : [])).join('\n')
}

const app = (fields: object, ...volumes: readonly object[]) => ({
  id: '/shop/db',
  cmd: './db',
  container: { type: 'MESOS', volumes },
  ...fields,
})
const resident = (fields: object, persistent: object = {}) =>
  app(fields, { containerPath: 'data', mode: 'RW', persistent: { size: 10, ...persistent } })
const pod = (fields: object, persistent: object = {}, cpus = 0.2) => ({
  id: '/shop/db',
  containers: [{ name: 'db', resources: { cpus, mem: 32 }, volumeMounts: [{ name: 'data', mountPath: 'data' }] }],
  volumes: [{ name: 'data', persistent: { size: 10, ...persistent } }],
  ...fields,
})
const dvdi = (external: object) => ({
  containerPath: 'data',
  mode: 'RW',
  external: { name: 'data', provider: 'dvdi', options: { 'dvdi/driver': 'rexray' }, ...external },
})
const csi = (accessMode: string, mode: string, name = 'data') => ({
  containerPath: name,
  mode,
  external: { name, provider: 'csi', options: { pluginName: 'nfs', capability: { accessMode, accessType: 'block' } } },
})
const byPath = (operator: string) => ({ type: 'mount', constraints: [['path', operator, '.*ssd.*']] })
const ports = (...numbers: readonly number[]) => resident({ portDefinitions: numbers.map(port => ({ port })) })
const singleWriter = csi('MULTI_NODE_SINGLE_WRITER', 'RW')

test.each([
  ['dvdiValidExternalVolumeInfo', 'expected more than 0', app({}, dvdi({ size: 0 })), app({}, dvdi({ size: 1 }))],
  ['validPersistentVolumeInfo', 'must not be empty', resident({}, { profileName: '' }), pod({}, { profileName: '' })],
  ['volumeConstraintsReads', 'illegal volume constraint', resident({}, byPath('UNLIKE')), resident({}, byPath('LIKE'))],
  ['volumeConstraintsReads, pod', 'illegal volume constraint', pod({}, byPath('CLUSTER')), pod({}, byPath('LIKE'))],
  [
    'validAcceptedResourceRoles',
    'A resident app must have',
    app({ residency: {}, acceptedResourceRoles: ['slave_public'] }),
    app({ residency: {}, acceptedResourceRoles: ['*'] }),
  ],
  [
    'haveUnreachableDisabledForResidentPods',
    'must be disabled for pods',
    pod({ scheduling: { unreachableStrategy: 'DISABLED' } }),
    resident({ unreachableStrategy: 'DISABLED' }),
  ],
  [
    'CSIProviderValidations.app',
    'expected 1 or less',
    app({ instances: 2 }, singleWriter),
    app({ instances: 2 }, singleWriter, csi('MULTI_NODE_MULTI_WRITER', 'RW', 'logs')),
  ],
  ['uriIsValid', 'invalid syntax', app({ uris: ['git@example.com:a/b.git'] }), app({ uris: ['hdfs://a/b.zip'] })],
  [
    'complyWithConstraintRules',
    'not a valid regular expression',
    app({ constraints: [['rack', 'LIKE', 'r{a,b}']] }),
    app({ constraints: [['rack', 'LIKE', 'r{1,2}']] }),
  ],
])('%s: %s', (_, reason, refused, accepted) => {
  expect(reasons(refused)).toContain(reason)
  expect(reasons(accepted)).toBe('')
})

test.each([
  ['validWithRoleEnforcement', 'change the role', resident({ role: 'shop' }), resident({}), resident({ role: 'shop' })],
  ['validPodDefinitionWithRoleEnforcement', 'change the role', pod({}), pod({ role: 'shop' }), pod({})],
  ['residentUpdateIsValid, a fixed port', 'may not change host ports', ports(5432), ports(0), ports(5432)],
  ['residentUpdateIsValid, one port more', 'may not change host ports', ports(10_000), ports(0, 0), ports(0)],
  [
    'residentUpdateIsValid, the executor of a pod',
    'cpus cannot be updated if a pod has persistent volumes',
    pod({}),
    pod({ executorResources: { cpus: 0.2 } }),
    pod({ executorResources: { cpus: 0.15 } }, {}, 0.15),
  ],
])('%s: %s', (_, reason, running, refused, accepted) => {
  expect(reasons(refused, running)).toContain(reason)
  expect(reasons(accepted, running)).toBe('')
})

test.each([
  ['shared by only one', dvdi({ shared: true }), dvdi({}), true],
  ['shared by both', dvdi({ shared: true }), dvdi({ shared: true }), false],
  ['with two single writers', singleWriter, singleWriter, true],
  ['with a single writer and its reader', singleWriter, csi('MULTI_NODE_SINGLE_WRITER', 'RO'), false],
  ['claimed by one, and read by another', csi('SINGLE_NODE_WRITER', 'RW'), csi('MULTI_NODE_READER_ONLY', 'RO'), true],
])('validateUniqueVolumes: a volume %s', (_, one, other, isRefused) => {
  const members = [one, other].map((volume, at) => ({ id: `/${at}`, definition: app({}, volume), dependsOn: [] }))

  const conflicts = findDefinitionConflicts(members.map(member => ({ ...member, kind: 'app' })))

  expect(conflicts.map(({ id }) => id)).toEqual(isRefused ? ['/0', '/1'] : [])
})

test('noAppsAndGroupsWithSameName: also if the group is empty', () => {
  const group = (id: string) => ({ id: '/shop', apps: [{ id: 'web', cmd: './web' }], groups: [{ id }] })

  expect(validateGroupDefinition(group('web'), { settings })).toMatchObject([
    { kind: 'invalid', path: ['apps', 0, 'id'] },
  ])
  expect(validateGroupDefinition(group('jobs'), { settings })).toEqual([])
})

// OpenJDK 17 gave these answers.
test.each([
  [
    isValidJavaUri,
    ['http://[::1]:80/a?b[]=1', 'file:///a', '/a:b', 'a_b.zip', 'mailto:a[b]', 'http://a/ü'],
    ['http://', 'http:', 'http://[host]/a', '/a[1]', '10.0.0.1:80/a', 'http://a/\u00a0', 'a#b#c'],
  ],
  [
    isValidJavaRegex,
    ['[\\w-.]+', '^*a', '(?i)\\p{Alpha}++', '\\Q{\\E', '[]a]', '[{]', '\\{a}', '[Z-\\]]'],
    ['rack\\i', '{a}', 'a{,2}', '[]', '*.a', 'a\\'],
  ],
])('%o agrees with Java', (isValid, valid, invalid) => {
  expect([...valid, ...invalid].filter(isValid)).toEqual(valid)
})
