// Two definitions of an app or a pod: when they say the same, how they differ, and what one of them needs.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import {
  diffDefinitionFields,
  getInstanceCount,
  listAppPrerequisites,
  toSubmittableDefinition,
} from '../../../../src/clients/marathon/definition.ts'
import { type AppDefinition, appDefinitionSchema } from '../../../../src/clients/marathon/groups.ts'
import { defaultMarathonSettings } from '../../../../src/clients/marathon/rules/settings.ts'

const fixture = (name: string): AppDefinition =>
  appDefinitionSchema.parse(
    JSON.parse(readFileSync(new URL(`../../../fixtures/marathon/${name}.json`, import.meta.url), 'utf8')),
  )

const ofRole = (role: string) => ({ ...defaultMarathonSettings, role })

describe('what differs', () => {
  const app: AppDefinition = { id: '/a', cmd: 'sleep 1' }

  test('is not what only the server has and nobody could have written', () => {
    expect(diffDefinitionFields('app', app, { ...app, someNewField: { of: 'Marathon 1.12' } })).toEqual([])
  })

  test('is a field that somebody added since', () => {
    expect(diffDefinitionFields('app', app, { ...app, labels: { owner: 'zeus' } })).toEqual(['labels'])
  })

  test('is not the order of what has none', () => {
    const one = {
      ...app,
      constraints: [
        ['hostname', 'UNIQUE'],
        ['rack', 'GROUP_BY', '3'],
      ],
      dependencies: ['/b', '/c'],
    }
    const other = {
      ...app,
      constraints: [
        ['rack', 'GROUP_BY', '3'],
        ['hostname', 'UNIQUE'],
      ],
      dependencies: ['/c', '/b'],
    }

    expect(diffDefinitionFields('app', one, other)).toEqual([])
    expect(diffDefinitionFields('app', { ...app, args: ['a', 'b'] }, { ...app, args: ['b', 'a'] })).toEqual(['args'])
  })

  test('is not a service port that Marathon chose, and is one that was asked for', () => {
    const chosen = [{ port: 10004, protocol: 'tcp', labels: {}, name: 'default' }]
    const mapped = (servicePort?: number): AppDefinition => ({
      id: '/a',
      networks: [{ mode: 'container/bridge' }],
      container: { portMappings: [{ containerPort: 80, ...(servicePort === undefined ? {} : { servicePort }) }] },
    })

    for (const written of [{}, { portDefinitions: [{ port: 0, name: 'default' }] }, { portDefinitions: chosen }]) {
      expect(diffDefinitionFields('app', { ...app, ...written }, { ...app, portDefinitions: chosen })).toEqual([])
      expect(diffDefinitionFields('app', { ...app, portDefinitions: chosen }, { ...app, ...written })).toEqual([])
    }
    expect(diffDefinitionFields('app', mapped(), mapped(10004))).toEqual([])
    expect(diffDefinitionFields('app', mapped(10005), mapped(10004))).toEqual(['container'])
    expect(diffDefinitionFields('app', { ...app, ports: [80] }, { ...app, portDefinitions: chosen })).toEqual([
      'portDefinitions',
    ])
    expect(diffDefinitionFields('app', { ...app, ports: [0, 0] }, { ...app, portDefinitions: chosen })).toEqual([
      'portDefinitions',
    ])
  })

  test('is a port outside of the range from which Marathon would choose', () => {
    expect(diffDefinitionFields('app', { ...app, ports: [0] }, { ...app, ports: [8080] })).toEqual(['portDefinitions'])
  })

  test('follows the defaults and fields of an older Marathon', () => {
    const [old, slow] = [
      { ...defaultMarathonSettings, minor: 7 },
      { ...app, maxLaunchDelaySeconds: 3600, resourceLimits: { cpus: 2 } },
    ]

    expect(diffDefinitionFields('app', app, slow, old)).toEqual([])
    expect(diffDefinitionFields('app', app, slow, defaultMarathonSettings)).toEqual([
      'maxLaunchDelaySeconds',
      'resourceLimits',
    ])
  })

  test('is told without a value', () => {
    const secret = { ...app, env: { PASSWORD: 'hunter2' } }

    expect(JSON.stringify(diffDefinitionFields('app', secret, app))).not.toContain('hunter2')
  })

  test('is not whether uris or fetch, ports or portDefinitions, docker’s network or networks are told', () => {
    const old: AppDefinition = {
      id: '/a',
      uris: ['http://x/y.tgz'],
      ports: [10000],
      fetch: [{ uri: 'http://x/y.tgz' }],
      portDefinitions: [{ port: 10000 }],
      container: { type: 'DOCKER', docker: { image: 'n', network: 'BRIDGE', portMappings: [{ containerPort: 80 }] } },
    }
    const now: AppDefinition = {
      id: '/a',
      fetch: [{ uri: 'http://x/y.tgz', extract: true, executable: false, cache: false }],
      portDefinitions: [{ port: 10000, protocol: 'tcp', labels: {}, name: 'default' }],
      networks: [{ mode: 'container/bridge' }],
      container: {
        type: 'DOCKER',
        volumes: [],
        docker: { image: 'n', privileged: false, parameters: [] },
        portMappings: [{ containerPort: 80, hostPort: 0, protocol: 'tcp', labels: {} }],
      },
    }

    expect(diffDefinitionFields('app', old, now)).toEqual([])
    expect(Object.keys(toSubmittableDefinition(old))).not.toEqual(expect.arrayContaining(['uris']))
  })
})

test('a pod has as many instances as its scaling says', () => {
  expect(getInstanceCount('pod', { id: '/p', scaling: { kind: 'fixed', instances: 4 } })).toBe(4)
  expect(getInstanceCount('pod', { id: '/p' })).toBe(1)
  expect(getInstanceCount('app', { id: '/a', instances: 0 })).toBe(0)
})

describe('what has to be seen to', () => {
  test('are secrets by their place, roles that Marathon has not, and volumes whose data is in no backup', () => {
    expect(listAppPrerequisites(fixture('tides-revised'), ofRole('*'), true)).toEqual([
      'the secret harbour/gauge in the secret store',
    ])
    expect(listAppPrerequisites(fixture('ferry-timetable'), ofRole('*'), true)).toEqual([
      'resources of the role slave_public',
    ])
    const resident: AppDefinition = {
      id: '/db',
      role: 'dev',
      residency: { taskLostBehavior: 'WAIT_FOREVER' },
      container: { type: 'MESOS', volumes: [{ containerPath: 'data', persistent: { size: 100 } }] },
    }
    expect(listAppPrerequisites(resident, ofRole('dev'), true)).toEqual([expect.stringContaining('persistent volumes')])
    expect(listAppPrerequisites(resident, ofRole('dev'), false)).toEqual([])
  })

  test('is nothing for most', () => {
    expect(listAppPrerequisites(fixture('ferry-timetable'), defaultMarathonSettings, true)).toEqual([])
    expect(listAppPrerequisites(fixture('berths'), ofRole('*'), true)).toEqual([])
  })
})
