// Diff, lint and export judge definitions as a real Marathon did.
// @module-tag heavy
import { expect, test } from 'vitest'
import { isObject, type Json, sortJsonKeys } from '../../../../src/base/same-json.ts'
import { flattenGroupTree } from '../../../../src/clients/marathon/apps-in-groups.ts'
import { diffDefinitionFields } from '../../../../src/clients/marathon/definition.ts'
import { marathonGroupSchema } from '../../../../src/clients/marathon/groups.ts'
import { defaultMarathonSettings, type MarathonSettings } from '../../../../src/clients/marathon/rules/settings.ts'
import { validateAndNormalizeDefinition } from '../../../../src/clients/marathon/rules/validate-and-normalize.ts'
import { stripDefinitionDefaults } from '../../../../src/clients/marathon/without-defaults.ts'
import { parseJsonWithLocations } from '../../../../src/formats/located-json.ts'
import { parseAppsAndGroups } from '../../../../src/operations/apps/deploy/load-definition.ts'
import { diffApps, isAppsDiffEmpty } from '../../../../src/operations/apps/diff.ts'
import { lintFindingsError } from '../../../../src/operations/apps/lint/command.ts'
import { noLintExceptions } from '../../../../src/operations/apps/lint/exceptions.ts'
import { lintDefinitions } from '../../../../src/operations/apps/lint/lint.ts'
import fc from '../../../utils/fast-check.ts'
import { exceptionsOf } from '../../clients/marathon/exceptions.ts'
import {
  accepted,
  afterFailover,
  recordedSettings,
  refused,
  refusedWithoutSecrets,
} from '../../clients/marathon/recordings.ts'

const namesOf = (lines: readonly { name: string }[]) => lines.map(({ name }) => name).toSorted()

const sides = accepted.map(line => {
  const { kind, sent, shown } = line
  const root = marathonGroupSchema.parse({ id: '/', [`${kind}s`]: [kind === 'pod' ? { spec: shown } : shown] })
  return {
    ...line,
    file: parseAppsAndGroups(sent, 'file'),
    live: { ...flattenGroupTree(root), settings: recordedSettings },
  }
})

test('what was sent is the same as what Marathon shows, in both directions, with and without a cluster', () => {
  const differing = sides.filter(({ file, live, shown }) =>
    [live, parseAppsAndGroups(shown, 'file')].some(
      other => !isAppsDiffEmpty(diffApps(file, other)) || !isAppsDiffEmpty(diffApps(other, file)),
    ),
  )

  expect(namesOf(differing)).toEqual(exceptionsOf('diff'))
})

test.each(afterFailover)('$name is the same after a restart of Marathon', ({ before, after }) => {
  const app = { id: '/web', cmd: 'serve' }

  expect(diffDefinitionFields('app', { ...app, ...before }, { ...app, ...after })).toEqual([])
})

/** Without the rules: but for what a restart changes, the order of sets, and ports that Marathon could have chosen. */
const essence = (shown: Json): string =>
  JSON.stringify(sortJsonKeys(shown), (key, value) => {
    if ((key === 'tty' && value === false) || (key === 'portIndex' && value === 0)) return undefined
    if (/^(port|servicePort)$/.test(key) && value >= 10_000 && value < 20_000) return 'chosen'
    return /^(constraints|dependencies|acceptedResourceRoles)$/.test(key) ? value.toSorted() : value
  })

test('two definitions that Marathon shows differently are never the same', () => {
  const all = sides.map(side => ({ ...side, text: essence(side.live.apps.map(({ definition }) => definition)) }))
  const pairs = all.flatMap(one =>
    all.filter(other => other.shown.id === one.shown.id && other.text !== one.text).map(other => [one, other] as const),
  )
  const same = pairs.filter(([one, other]) =>
    isAppsDiffEmpty(diffApps(one.kind === 'group' ? one.live : one.file, other.live)),
  )

  expect(pairs.length).toBeGreaterThan(15_000)
  expect(same.map(namesOf)).toEqual([])
})

test('an exported definition is the same as the one that runs', () => {
  for (const { name, live } of sides)
    for (const { kind, definition } of live.apps)
      expect(
        diffDefinitionFields(kind, stripDefinitionDefaults(kind, definition, defaultMarathonSettings), definition),
        name,
      ).toEqual([])
})

function findingsOf(sent: unknown, settings?: MarathonSettings) {
  const located = parseJsonWithLocations(JSON.stringify(sent, null, 2))
  if ('problems' in located) throw new Error('no JSON')
  return lintDefinitions(
    { file: 'file', ...located },
    noLintExceptions,
    settings && { agents: [], apps: [], groups: [], settings },
  ).findings
}

const hasError = (sent: Json, settings?: MarathonSettings) =>
  findingsOf(sent, settings).some(({ severity }) => severity === 'error')

test('lint finds an error in everything that Marathon refused', () => {
  expect(namesOf(refused.filter(({ sent }) => !hasError(sent, recordedSettings)))).toEqual(exceptionsOf('lint'))
  expect(namesOf(refusedWithoutSecrets.filter(({ sent }) => !hasError(sent, defaultMarathonSettings)))).toEqual([])
})

test('lint finds no error in anything that Marathon accepted', () => {
  expect(namesOf(accepted.filter(({ sent }) => hasError(sent, recordedSettings) || hasError(sent)))).toEqual([])
})

test('lint has no objection to what Marathon itself shows', () => {
  const objected = sides.filter(
    ({ name, live }) =>
      !/health check|ports too high/.test(name) &&
      live.apps.some(({ definition }) =>
        findingsOf(definition).some(({ rule }) => /^(invalid|unknown|not-as)/.test(rule)),
      ),
  )

  expect(namesOf(objected)).toEqual([])
})

test('without a cluster, what depends on it is a warning that says on what, and fails no CI', () => {
  const open = [...refused, ...refusedWithoutSecrets].filter(
    ({ sent }) => hasError(sent, defaultMarathonSettings) && !hasError(sent),
  )

  expect(open.length).toBeGreaterThan(10)
  for (const { name, sent } of open) {
    const found = findingsOf(sent).filter(({ rule }) => rule === 'depends-on-cluster')
    expect(found[0], name).toMatchObject({
      severity: 'warning',
      message: expect.stringMatching(/depends on .*--(mesos_role|enable_features)/),
    })
    expect(lintFindingsError(found, 'warning')).toBeUndefined()
  }
})

test('with a cluster, its version and its groups decide', () => {
  const balancer = { id: '/edge/lb', cmd: 'serve', acceptedResourceRoles: ['slave_public'] }

  expect(hasError(balancer, defaultMarathonSettings)).toBe(true)
  expect(hasError(balancer, { ...defaultMarathonSettings, enforceRole: new Map([['/edge', false]]) })).toBe(false)
  expect(hasError({ id: '/tasks', cmd: 'serve' }, { ...defaultMarathonSettings, minor: 7 })).toBe(false)
})

test.each([
  'an unknown field within container',
  'mappings and no networks',
  'container network with requirePorts',
  'privileged mesos container',
  'linuxInfo in docker',
  'health check HTTP in full',
  'health check TCP',
  'networks as a text',
  'unreachable strategy none',
  'unreachable strategy as a number',
  'residency without volumes',
  'pod with a check',
  'pod with shell and argv',
  'pod with instances as an app has them',
  'group with pods',
  'group, two apps of one name',
  'group with a path of groups',
  'group, a group depends on another by name',
])('lint warns of what Marathon does in silence: %s', name => {
  const rules = findingsOf(accepted.find(line => line.name === name)?.sent).map(({ rule }) => rule)

  expect(rules).toContainEqual(expect.stringMatching(/^(not-as-written|unknown-field)$/))
})

test('any value in any place of a definition is judged, and left as it is', async () => {
  const line = fc.constantFrom(...accepted, ...refused)

  await fc.assert(
    fc.property(line, fc.nat(25), fc.jsonValue({ maxDepth: 2 }), ({ kind, sent }, place, odd) => {
      let at = 0
      const text = JSON.stringify(sent, (_, value) => (at++ === place ? odd : value))
      const value = JSON.parse(text)
      findingsOf(value, recordedSettings)
      expect(
        isObject(
          validateAndNormalizeDefinition(kind === 'pod' ? kind : 'app', value, {
            settings: defaultMarathonSettings,
            before: sent,
          }).definition,
        ),
      ).toBe(true)
      expect(JSON.stringify(value)).toBe(text)
    }),
    { numRuns: 1500 },
  )
})
