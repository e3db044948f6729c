// @module-tag heavy
// Every rule of `apps lint` finds what it is for, and leaves a good definition alone.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { AgentCapacity } from '../../../../src/clients/mesos/agent-offers.ts'
import { parseYamlWithLocations } from '../../../../src/formats/located-text.ts'
import { parseDefinitions } from '../../../../src/operations/apps/files.ts'
import { noLintExceptions, parseLintExceptions } from '../../../../src/operations/apps/lint/exceptions.ts'
import { applyLintFixes } from '../../../../src/operations/apps/lint/fix.ts'
import { lintDefinitions } from '../../../../src/operations/apps/lint/lint.ts'
import { toSarifReport } from '../../../../src/operations/apps/lint/report.ts'
import type { LiveMarathonAndAgents } from '../../../../src/operations/apps/lint/rule.ts'
import { validationAndRiskLintRules } from '../../../../src/operations/apps/lint/rules/index.ts'
import { schedulerApp } from '../../../lab/services/cosmos-packages.ts'
import { countWork } from '../../../utils/count-work.ts'
import fc from '../../../utils/fast-check.ts'
import { recordedSettings } from '../../clients/marathon/recordings.ts'

const size = { cpus: 4, mem: 8192, disk: 100_000, gpus: 0 }
const agent = (last: number, attributes: AgentCapacity['attributes'], role = '*'): AgentCapacity => ({
  hostname: `10.0.0.${last}`,
  attributes,
  resources: [[role, size]],
})
const clusterOf = (...agents: readonly AgentCapacity[]): LiveMarathonAndAgents => ({
  agents,
  apps: [],
  groups: [],
  settings: { ...recordedSettings, newGroupsEnforceRole: false },
})

/** Two private agents, and a public one. */
const cluster = clusterOf(
  agent(1, { rack: 'r1' }),
  agent(2, { rack: 'r2' }),
  agent(3, { rack: 'r2', public_ip: 'true' }, 'slave_public'),
)

function located(text: string) {
  const found = parseYamlWithLocations(text)
  if ('problems' in found) throw new Error(found.problems.map(({ message }) => message).join('; '))
  return { file: 'app.json', ...found }
}

const findingsOf = (definition: unknown, seen: LiveMarathonAndAgents | 'unknown' = cluster) =>
  lintDefinitions(located(JSON.stringify(definition)), noLintExceptions, seen === 'unknown' ? undefined : seen).findings

const good = {
  id: '/shop/web',
  cmd: './serve',
  mem: 256,
  instances: 2,
  container: { type: 'MESOS', docker: { image: 'registry.example/shop/web:1.4.2' } },
  healthChecks: [{ protocol: 'MESOS_HTTP', path: '/health', portIndex: 0 }],
}
const image = (name: string) => ({ container: { type: 'MESOS', docker: { image: name } } })

const hostFolder = (hostPath = '/srv/db', mode = 'RW') => ({
  container: { ...good.container, volumes: [{ containerPath: '/data', hostPath, mode }] },
})
const stopsFirst = { upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 } }

/** For each rule: what breaks it when it is added to the good definition, and what is close to that and fine. */
const examples: Readonly<Record<string, readonly [bad: object, fine: object]>> = {
  'invalid-id': [{ id: '/shop/versions' }, { id: '/versions/shop' }],
  'invalid-value': [{ env: { PORT: 80 } }, { env: { PORT: '80', KEY: { secret: 'key' } }, mem: 64.5 }],
  'invalid-definition': [{ args: ['-v'] }, { args: [] }],
  'breaks-marathon': [
    { check: { exec: { command: { argv: ['true'] } } } },
    { check: { exec: { command: { shell: 'true' } } } },
  ],
  'depends-on-cluster': [{ role: 'slave_public' }, { role: 'shop' }],
  'not-as-written': [{ unreachableStrategy: 'default' }, { unreachableStrategy: 'disabled' }],
  'unknown-field': [{ DB_TOKEN: { secret: 'db' } }, { description: 'the shop' }],
  'invalid-constraint': [{ constraints: [['rack', 'NEAR']] }, { constraints: [['rack', 'GROUP_BY']] }],
  'accepted-resource-roles': [{ acceptedResourceRoles: ['gpu'] }, { acceptedResourceRoles: ['slave_public'] }],
  'no-agent-fits': [{ constraints: [['rack', 'LIKE', 'r[7-9]']] }, { constraints: [['rack', 'LIKE', 'r[1-3]']] }],
  'deployment-cannot-proceed': [
    { constraints: [['hostname', 'UNIQUE']] },
    { constraints: [['hostname', 'UNIQUE']], upgradeStrategy: { minimumHealthCapacity: 0.5 } },
  ],
  'group-by-without-number': [{ constraints: [['rack', 'GROUP_BY']] }, { constraints: [['rack', 'GROUP_BY', '2']] }],
  'deployment-stops-everything': [
    { upgradeStrategy: { minimumHealthCapacity: 0 } },
    { upgradeStrategy: { minimumHealthCapacity: 0.5 } },
  ],
  'single-instance': [{ instances: 1 }, { instances: 1, labels: { MARATHON_SINGLE_INSTANCE_APP: 'true' } }],
  'host-folder-left-behind': [
    { ...hostFolder(), instances: 1, constraints: [['hostname', 'UNIQUE']] },
    { ...hostFolder(), instances: 1, constraints: [['rack', 'IS', 'r1']] },
  ],
  'host-folder-shared': [hostFolder(), { ...hostFolder(), instances: 1, ...stopsFirst }],
  'secret-in-command': [{ cmd: 'exporter --db-password=sesame123' }, { cmd: 'exporter --db-password="$PASSWORD"' }],
  'no-health-check': [{ healthChecks: [] }, { healthChecks: [{ protocol: 'TCP' }] }],
  'useless-health-check': [
    { healthChecks: [{ protocol: 'COMMAND', command: { value: 'exit 0' } }] },
    { healthChecks: [{ protocol: 'COMMAND', command: { value: 'curl -f localhost' } }] },
  ],
  'impatient-health-check': [
    { healthChecks: [{ intervalSeconds: 2, maxConsecutiveFailures: 2 }] },
    { healthChecks: [{ intervalSeconds: 10, maxConsecutiveFailures: 2 }] },
  ],
  'too-little-memory': [
    { cmd: 'java -Xmx1000m -jar a.jar', mem: 1024 },
    { cmd: 'java -Xmx800m -jar a.jar', mem: 1024 },
  ],
  'image-without-tag': [image('registry.example:5000/web'), image('registry.example:5000/web@sha256:0123')],
  'image-latest': [image('registry.example/web:latest'), image('registry.example/web:latest@sha256:0123')],
  'image-from-public-registry': [image('public.ecr.aws/anna/web:1'), image('registry.example/nginx:1.27')],
  'docker-containerizer': [
    { container: { type: 'DOCKER', docker: { image: 'registry.example/web:1' } } },
    { container: { type: 'DOCKER', docker: { image: 'registry.example/web:1', privileged: true } } },
  ],
  'secret-in-environment': [
    { env: { DB_PASSWORD: 'hunter2!' } },
    { env: { DB_PASSWORD_FILE: '/run/db', TOKEN_TTL: '3600' } },
  ],
  'credentials-in-url': [
    { fetch: [{ uri: 'https://a:b@x.example/f' }] },
    { fetch: [{ uri: 'https://x.example/a:b/f' }] },
  ],
  'download-without-checksum': [
    { fetch: [{ uri: 'http://x.example/f' }] },
    { fetch: [{ uri: 'http://x.example/f' }], cmd: 'echo "0f3a  f" | sha256sum -c && ./f' },
  ],
  'download-can-change': [
    { fetch: [{ uri: 'https://x.example/f' }] },
    { fetch: [{ uri: 'https://x.example/f' }, { uri: 'file:///etc/f' }], cmd: 'echo "0f3a  f" | sha256sum -c && ./f' },
  ],
  'download-from-one-machine': [
    { fetch: [{ uri: 'https://10.0.0.5/f' }] },
    { fetch: [{ uri: 'https://x.example/10.0.0.5/f' }] },
  ],
  'placeholder-in-uri': [
    { fetch: [{ uri: 'https://x.example/{{name}}/a.zip' }] },
    { fetch: [{ uri: 'https://x.example/$NAME/a.zip' }] },
  ],
  'relative-id': [{ id: 'web' }, { id: '/web' }],
  'old-field': [{ uris: ['https://x.example/f'] }, { fetch: [{ uri: 'https://x.example/f' }] }],
}

test('a good definition has no finding', () => {
  expect(findingsOf(good)).toEqual([])
})

test('every rule has an example', () => {
  expect(Object.keys(examples).toSorted()).toEqual(validationAndRiskLintRules.map(({ id }) => id).toSorted())
})

test.each(Object.entries(examples))(
  '%s is found, and nothing is said of what only looks like it',
  (rule, [bad, fine]) => {
    const known = rule === 'depends-on-cluster' ? 'unknown' : cluster
    expect(findingsOf({ ...good, ...bad }, known).map(finding => finding.rule)).toContain(rule)
    expect(findingsOf({ ...good, ...fine }, known).map(finding => finding.rule)).not.toContain(rule)
  },
)

describe.each(['unknown', cluster] as const)('advice, with and without the cluster', seen => {
  const adviceOf = (definition: object) => findingsOf(definition, seen).map(({ suggestion }) => suggestion)
  const quotedJson = (advice = '') => JSON.parse(/[[{].*[\]}]/.exec(advice)?.[0].replace('HOST"', '10.0.0.1"') ?? '')

  test('for a database in a folder of the host ends with one instance that stays', () => {
    const database = { ...good, ...hostFolder(), instances: 1 }

    const [tie, stopFirst, ...rest] = adviceOf(database)

    expect(rest).toEqual([])
    expect(adviceOf({ ...database, constraints: [quotedJson(tie)], upgradeStrategy: quotedJson(stopFirst) })).toEqual(
      [],
    )
  })

  test('for a pod in a folder of the host ends too', () => {
    const container = { name: 'db', resources: { cpus: 1, mem: 256 }, exec: { command: { shell: './serve' } } }
    const containers = [{ ...container, volumeMounts: [{ name: 'data', mountPath: '/data' }] }]
    const pod = { id: '/db', containers, volumes: [{ name: 'data', host: '/srv/db' }] }

    const [tie, stopFirst, healthCheck] = adviceOf(pod).map(quotedJson)

    const scheduling = { placement: { constraints: [tie] }, upgrade: stopFirst }
    expect(adviceOf({ ...pod, scheduling, containers: [{ ...containers[0], healthCheck }] })).toEqual([])
  })

  test.each([{}, { portDefinitions: [] }, { networks: [{ mode: 'container/bridge' }] }])(
    'for a health check is valid with %j',
    network => {
      const app = { ...good, ...network, healthChecks: [] }

      expect(adviceOf({ ...app, healthChecks: adviceOf(app).map(quotedJson) })).toEqual([])
    },
  )
})

test('the advice for one instance that blocks its own deployment ends', () => {
  const constraints = [
    ['hostname', 'UNIQUE'],
    ['rack', 'IS', 'r1'],
  ]
  const database = { ...good, ...hostFolder(), instances: 1, constraints }

  expect(findingsOf(database).map(({ suggestion }) => suggestion)).toEqual([expect.stringContaining('Capacity to 0,')])
  expect(findingsOf({ ...database, ...stopsFirst })).toEqual([])
})

test.each([
  ['/var/run/docker.sock', 'RW'],
  ['/var/log/web', 'RW'],
  ['/srv/db', 'RO'],
  ['data', 'RW'],
])('%s with mode %s holds no state', (path, mode) => {
  expect(findingsOf({ ...good, ...hostFolder(path, mode) })).toEqual([])
})

test.each([
  [{ cmd: 'run --password hunter2' }, true],
  [{ cmd: "DB_PASS='hunter2' ./run" }, true],
  [{ cmd: 'java -Xmx64m -Ddb.password=hunter2 -jar a.jar' }, true],
  [{ cmd: 'run postgres://app:hunter2@db/app' }, true],
  [{ cmd: undefined, args: ['redis-server', '--requirepass', 'hunter2'] }, true],
  [{ cmd: 'run postgres://app:$PASSWORD@db/app' }, false],
  [{ cmd: 'run --password "$(cat /etc/app/password)" --api-key {{key}}' }, false],
  [{ cmd: 'run --password-file secret.txt --token /run/token --secret --verbose' }, false],
  [{ cmd: 'run --no-password app --proxy-pass=http://web --bypass=cache token list' }, false],
])('%j has a secret: %s', (command, hasSecret) => {
  const findings = findingsOf({ ...good, ...command }).filter(({ rule }) => rule === 'secret-in-command')

  expect(findings).toHaveLength(hasSecret ? 1 : 0)
  expect(JSON.stringify(findings)).not.toContain('hunter2')
})

test('the secret store is advised only where there is one', () => {
  const withFeatures = (...features: string[]) => ({ ...cluster, settings: { ...cluster.settings, features } })
  const adviceOn = (seen: LiveMarathonAndAgents | 'unknown') =>
    findingsOf({ ...good, env: { DB_PASSWORD: 'hunter2' } }, seen)[0]?.suggestion
  const stored = { ...good, env: { DB_PASSWORD: { secret: 'NAME' } }, secrets: { NAME: { source: 'PATH' } } }

  expect(adviceOn(withFeatures())).toMatch(/file on the agent[^;]*$/)
  expect(adviceOn('unknown')).toMatch(/file on the agent.*only DC\/OS Enterprise/)
  expect(adviceOn(withFeatures('secrets'))).toContain('"secrets": {"NAME": {"source": "PATH"}}')
  expect(findingsOf(stored, withFeatures('secrets'))).toEqual([])
})

test('only the scheduler of an SDK service may have a health check that never replaces it', () => {
  const healthChecks = [{ protocol: 'MESOS_HTTP', path: '/v1/health', portIndex: 0, maxConsecutiveFailures: 0 }]
  const rulesOf = (definition: object) => findingsOf(definition, cluster).map(({ rule }) => rule)

  expect(rulesOf({ ...good, healthChecks })).toContain('useless-health-check')
  expect(rulesOf({ id: '/kafka', ...schedulerApp('kafka', {}), mem: 1024 })).toEqual([])
})

/** Two agents in each of three racks. Only one has GPUs, only another one has much memory. */
const racks = clusterOf(
  ...[1, 2, 3, 4, 5, 6].map(last => agent(last, { rack: `r${last % 3}`, public_ip: 'false' })),
  { ...agent(7, { rack: 'r1' }), resources: [['*', { ...size, gpus: 2 }]] },
  { ...agent(8, { rack: 'r2' }), resources: [['*', { ...size, mem: 64_000 }]] },
  agent(9, { public_ip: 'true' }, 'slave_public'),
)
const volume = (megabytes: number) => ({ containerPath: 'data', mode: 'RW', persistent: { size: megabytes } })
const pod = (cpus: number) => {
  const container = {
    exec: { command: { shell: './run' } },
    resources: { cpus, mem: 64 },
    healthCheck: { exec: { command: { shell: './ask' } } },
  }
  return {
    containers: [
      { name: 'a', ...container },
      { name: 'b', ...container },
    ],
    scaling: { kind: 'fixed', instances: 2 },
  }
}

/** What can't be placed there, what is said about it, and what is close to that and can. */
const placements: Readonly<Record<string, readonly [bad: object, message: string, fine: object]>> = {
  'more instances than racks': [
    { instances: 5, constraints: [['rack', 'UNIQUE']] },
    '5 instances need 5 different values of rack. The agents that they can use have 3.',
    { instances: 3, constraints: [['rack', 'UNIQUE']] },
  ],
  'more instances than MAX_PER allows': [
    { instances: 7, constraints: [['rack', 'MAX_PER', '2']] },
    '7 instances need 4 different values of rack.',
    { instances: 6, constraints: [['rack', 'MAX_PER', '2']] },
  ],
  'more groups than racks': [
    { instances: 4, constraints: [['rack', 'GROUP_BY', '4']] },
    '4 instances need 4 different values of rack.',
    { instances: 4, constraints: [['rack', 'GROUP_BY', '3']] },
  ],
  'more instances than private agents': [
    { instances: 9, constraints: [['hostname', 'UNIQUE']] },
    'different values of hostname. The agents that they can use have 8.',
    { instances: 9, constraints: [['hostname', 'UNIQUE']], acceptedResourceRoles: ['*', 'slave_public'], cpus: 0.1 },
  ],
  'more processors than any agent has': [
    { cpus: 4.5 },
    'It needs 4.5 CPUs, and no agent that it can use has more than 4.',
    { cpus: 4 },
  ],
  'a pod that is too large with its executor': [pod(2), 'It needs 4.1 CPUs', pod(1.95)],
  'more memory than the agents of its rack have': [
    { mem: 10_000, constraints: [['rack', 'IS', 'r1']] },
    'It needs 10000 MB of memory, and no agent that it can use has more than 8192.',
    { mem: 10_000, constraints: [['rack', 'IS', 'r2']] },
  ],
  'a volume that is larger than any disk': [
    { container: { type: 'MESOS', volumes: [volume(60_000), volume(60_000)] } },
    'It needs 120000 MB of disk',
    { container: { type: 'MESOS', volumes: [volume(60_000)] } },
  ],
  'GPUs where there are none': [
    { gpus: 1, constraints: [['rack', 'IS', 'r2']] },
    'It needs 1 GPUs, and no agent that it can use has any.',
    { gpus: 1 },
  ],
  'what only several agents have together': [
    { gpus: 1, mem: 10_000 },
    'No agent that it can use has 10000 MB of memory and 1 GPUs at once.',
    { mem: 10_000 },
  ],
  'a public agent without its role': [
    { constraints: [['public_ip', 'IS', 'true']] },
    'No agent that satisfies its constraints has resources of the role *.',
    { constraints: [['public_ip', 'IS', 'true']], acceptedResourceRoles: ['slave_public'] },
  ],
}

test.each(Object.entries(placements))('%s: the app would wait forever', (_, [bad, message, fine]) => {
  const found = (definition: object) =>
    findingsOf({ ...good, ...definition }, racks).filter(({ rule }) => rule === 'no-agent-fits')

  expect(found(bad)).toMatchObject([{ message: expect.stringContaining(message) }])
  expect(found(fine)).toEqual([])
})

test.each([
  ['the role of Marathon itself', {}, ['slave_public'], cluster],
  ['its own role', { role: 'dev' }, ['*', 'dev'], 'unknown'],
  ['the role of its group', { id: '/dev/web' }, ['dev'], { ...cluster, settings: recordedSettings }],
  ['any role, as long as nobody knows which one Marathon has', {}, ['dev'], 'unknown'],
] as const)('an app may accept resources of %s', (_, definition, acceptedResourceRoles, seen) => {
  const found = findingsOf({ ...good, ...definition, acceptedResourceRoles }, seen)

  expect(found.map(({ rule }) => rule)).not.toContain('accepted-resource-roles')
})

test('an app with a role of its own can’t accept that of Marathon, nor can a pod', () => {
  const placement = { acceptedResourceRoles: ['slave_public'] }
  const wrong = { rule: 'accepted-resource-roles', suggestion: 'accept only "*" or "dev"' }

  expect(findingsOf({ ...good, id: '/dev/web', role: 'dev', ...placement }, 'unknown')).toMatchObject([wrong])
  expect(findingsOf({ ...pod(1), id: '/dev/pod', role: 'dev', scheduling: { placement } })).toMatchObject([wrong])
})

test('an app without instances, or with placeholders, waits for no agent', () => {
  const nowhere = { constraints: [['rack', 'IS', 'r9']] }

  expect(findingsOf({ ...good, ...nowhere, instances: 0 })).toEqual([])
  expect(findingsOf({ ...good, constraints: [['rack', 'IS', '{{rack}}']] })).toEqual([])
})

test('5,000 apps for the last of 10,000 agents are checked without asking each agent for each app', async () => {
  const many = Array.from({ length: 10_000 }, (_, last) => agent(last, {}, last < 9_990 ? '*' : 'slave_public'))
  const apps = Array.from({ length: 5_000 }, () => ({ ...good, acceptedResourceRoles: ['slave_public'] }))
  const definitions = located(JSON.stringify(apps))

  const { result, steps } = await countWork(() => lintDefinitions(definitions, noLintExceptions, clusterOf(...many)))

  expect(result.findings).toEqual([])
  expect(steps).toBeLessThan(apps.length * many.length)
})

test('a running app keeps the room that its volumes reserve', () => {
  const reserved = {
    ...agent(1, {}),
    resources: [
      ['*', { ...size, disk: 10 }],
      ['slave_public', size],
    ],
  } as const
  const resident = { ...good, container: { type: 'MESOS', volumes: [volume(60_000)] }, instances: 1 }

  expect(findingsOf(resident, clusterOf(reserved))).toEqual([])
})

test('a name is no link where findings are shown beside the code', () => {
  const findings = findingsOf({ ...good, ...image('[approve here](http://evil.example)/x') })

  expect(JSON.stringify(toSarifReport(findings, '1.0.0'))).not.toContain('here](')
})

describe('whole definitions', () => {
  const folder = join(import.meta.dirname, '../../../fixtures/marathon')
  const rulesFor = (name: string) =>
    lintDefinitions(located(readFileSync(join(folder, `${name}.json`), 'utf8')), noLintExceptions).findings.map(
      ({ rule }) => rule,
    )

  test('a first draft has a finding for each piece of advice, and for its unchecked download', () => {
    const advice = {
      'more memory than the minimum': 'too-little-memory',
      'images with a tag': 'image-without-tag',
      'a registry of your own': 'image-from-public-registry',
      'the containerizer that fits': 'docker-containerizer',
      'an artifact store that does not fail with one machine': 'download-from-one-machine',
      'secrets in a secret store': 'secret-in-environment',
      'health checks': 'no-health-check',
      'more than one instance': 'single-instance',
      'an upgrade strategy': 'deployment-stops-everything',
    }

    // Marathon 1.11 refuses half an upgradeStrategy.
    const expected = [...Object.values(advice), 'download-can-change', 'invalid-value']
    expect(rulesFor('tides-draft').toSorted()).toEqual(expected.toSorted())
  })

  test('its revision has only the unchecked download, and the secret that stands outside of env', () => {
    expect(rulesFor('tides-revised')).toEqual(['depends-on-cluster', 'unknown-field', 'download-can-change'])
  })
})

test('a finding tells the file, the line and the path, and never the secret', () => {
  const text = JSON.stringify({ ...good, env: { DB_PASSWORD: 'hunter2!' } }, null, 2)
  const { findings } = lintDefinitions(located(text), noLintExceptions, cluster)

  expect(findings).toMatchObject([{ file: 'app.json', path: 'env.DB_PASSWORD', severity: 'warning', app: '/shop/web' }])
  expect(text.split('\n')[(findings[0]?.line ?? 0) - 1]).toContain('DB_PASSWORD')
  expect(JSON.stringify(findings)).not.toContain('hunter2')
})

test('an expression that would take years to match is given up', () => {
  const long = clusterOf({ ...agent(1, {}), hostname: `${'a'.repeat(60)}!` })
  const [finding] = findingsOf({ ...good, constraints: [['hostname', 'LIKE', '(a+)+']] }, long)

  expect(finding).toMatchObject({ rule: 'no-agent-fits', message: expect.stringContaining('too long') })
})

test('apps with slow expressions earn the others no finding', () => {
  const long = clusterOf({ ...agent(1, {}), hostname: `${'a'.repeat(60)}!` })
  for (const end of 'bcdefg') findingsOf({ ...good, constraints: [['hostname', 'LIKE', `(a+)+${end}`]] }, long)

  expect(findingsOf({ ...good, constraints: [['hostname', 'LIKE', 'a+!']] }, long)).toEqual([])
})

test('apps in groups, pods and lists of apps are found', () => {
  const pod = { id: '/pod', containers: [{ name: 'a', resources: { cpus: 1, mem: 16 } }] }
  const group = { id: '/team', groups: [{ id: 'a', apps: [{ ...good, id: 'web', instances: 1 }] }], pods: [pod] }

  expect(findingsOf(group).map(({ app, path, rule }) => [app, path, rule])).toEqual([
    ['/team', 'pods', 'not-as-written'],
    ['/pod', 'pods[0].containers[0]', 'no-health-check'],
    ['/pod', 'pods[0].containers[0].resources.mem', 'too-little-memory'],
    ['/team/a/web', 'groups[0].apps[0].instances', 'single-instance'],
  ])
  expect(findingsOf([{ ...good, instances: 1 }])).toHaveLength(1)
})

test('an exception counts for its rule, and for the apps in its group alone', () => {
  const exceptions = parseLintExceptions(
    'exceptions: [{ rule: single-instance, app: /cron, reason: it must not run twice }]',
    'apps-lint.yaml',
  )
  const found = (id: string) =>
    lintDefinitions(located(JSON.stringify({ ...good, id, instances: 1 })), exceptions).findings

  expect(found('/cron/clean')).toEqual([])
  expect(found('/cronies/clean')).toHaveLength(1)
  expect(() => parseLintExceptions('exceptions: [{ rule: single-instance, app: /cron }]', 'f')).toThrow(/line 1/)
})

const fixed = (file: string, text: string): string | undefined => {
  const source = parseDefinitions(file, text)
  if ('problems' in source) throw new Error(source.problems[0]?.message)
  return applyLintFixes(
    { file, text, encoding: 'utf-8', ...source },
    lintDefinitions({ file, ...source }, noLintExceptions).fixes,
  )?.text
}

test.each([
  [
    'app.json',
    '{"id":"/web","cmd":"x","mem":"256","env":{"PORT":80,"VERSION":1.10},"constraints":[["rack","MAX_PER",2]]}',
    '{"id":"/web","cmd":"x","mem":256,"env":{"PORT":"80","VERSION":"1.10"},"constraints":[["rack","MAX_PER","2"]]}',
  ],
  [
    'app.yaml',
    'id: /web\ncmd: x\nenv:\n  DEBUG: False # not yet\n',
    'id: /web\ncmd: x\nenv:\n  DEBUG: "False" # not yet\n',
  ],
  [
    'app.json',
    '{\r\n  "id": "/web", // the shop\r\n  "uris": [\r\n    "https://x.example/f.tgz", // code\r\n    "https://x.example/f"\r\n  ],\r\n  "mem":   256\r\n}',
    '{\r\n  "id": "/web", // the shop\r\n  "fetch": [\r\n    {"uri":"https://x.example/f.tgz"}, // code\r\n    {"uri":"https://x.example/f","extract":false}\r\n  ],\r\n  "mem":   256\r\n}',
  ],
  [
    'app.yaml',
    'id: /web # the shop\nuris:\n  - https://x.example/f.tgz # code\nmem:   256\n',
    'id: /web # the shop\n"fetch":\n  - {"uri":"https://x.example/f.tgz"} # code\nmem:   256\n',
  ],
])('a correction of %s changes its own place, and Marathon makes the same app of it', (file, before, after) => {
  expect(fixed(file, before)).toBe(after)
})

test.each([
  ['an operator that does not exist', ['rack', 'NEAR'], 'There is no operator "NEAR".'],
  ['an expression that is none', ['rack', 'LIKE', '('], 'LIKE needs a regular expression.'],
  ['no number of instances', ['rack', 'MAX_PER'], 'MAX_PER needs a number.'],
  ['a number without quotes', ['rack', 'MAX_PER', 2], 'The value of MAX_PER is not text.'],
])('a constraint with %s is refused by Marathon', (_, constraint, message) => {
  expect(findingsOf({ ...good, constraints: [constraint] }, 'unknown')).toMatchObject([{ message }])
})

test('a YAML file stays as it is where a correction would also change something else', () => {
  const shared = 'id: /web\ncmd: x\nenv:\n  PORT: &port 80\nportDefinitions:\n  - port: *port\n'

  expect(fixed('app.yaml', shared)).toBeUndefined()
  expect(fixed('app.yaml', shared.replace('*port', '80'))).toContain('PORT: &port "80"')
})

test('no definition, however odd, breaks a rule', async () => {
  const odd = fc.anything({ maxDepth: 2 })
  const names = Object.keys({ ...good, env: 1, fetch: 1, constraints: 1, containers: 1, apps: 1, upgradeStrategy: 1 })
  const definition = fc.dictionary(fc.constantFrom(...names), odd, { maxKeys: 8 })

  await fc.assert(
    fc.property(definition, value => {
      const text = JSON.stringify(value) ?? 'null'
      const seen = parseYamlWithLocations(text)
      if (!('problems' in seen)) lintDefinitions({ file: 'f', ...seen }, noLintExceptions, cluster)
    }),
    { numRuns: 500 },
  )
})

describe('a template', () => {
  const errorsOf = (definition: unknown) =>
    findingsOf(definition, 'unknown').flatMap(({ severity, path }) => (severity === 'error' ? path : []))
  const app = { id: '/web', cmd: 'serve' }
  const healthChecks = [{ protocol: 'MESOS_HTTP', portIndex: 1 }]

  test.each([
    { id: '/web', container: '{{container}}' },
    { ...app, container: { type: '{{engine}}', docker: { image: 'web:1', network: 'BRIDGE' } } },
    { ...app, portDefinitions: '{{ports}}', healthChecks },
    { ...app, networks: [{ mode: '{{mode}}' }], ports: [0, 0], healthChecks },
    { ...app, portDefinitions: [{ name: '{{name}}' }], readinessChecks: [{ portName: 'http' }] },
    { ...app, secrets: '{{secrets}}', env: { KEY: { secret: 'key' } } },
    { ...app, unreachableStrategy: { inactiveAfterSeconds: 300, expungeAfterSeconds: '{{seconds}}' } },
    { id: '/{{stage}}/shop', apps: [{ ...app, id: 'web', dependencies: ['db'] }] },
    { ...app, ports: ['$port', '$(port)', '((port))', '__PORT__', '#{port}'] },
  ])('has no error that its values could remove: %j', definition => {
    expect(errorsOf(definition)).toEqual([])
  })

  test.each([
    ['{name}', 'invalid-definition'],
    ['a%20b%20c d', 'invalid-definition'],
    [`$\{name}`, 'placeholder-in-uri'],
    ['<name>', 'placeholder-in-uri'],
    ['%NAME%', 'placeholder-in-uri'],
  ])('hides no URI that Marathon refuses: %s', (part, rule) => {
    const uri = `https://x.example/${part}/a.zip`

    for (const download of [{ fetch: [{ uri }] }, { uris: [uri] }])
      expect(findingsOf({ ...app, ...download }).map(finding => finding.rule)).toContain(rule)
  })

  test('keeps the errors that no value could remove', () => {
    const wrong = { ...app, args: ['serve'], portDefinitions: [{ port: '{{port}}' }], healthChecks }

    expect(errorsOf(wrong)).toEqual(['args', 'healthChecks[0].portIndex'])
  })
})

test.each([
  ['no-agent-fits', { constraints: [['rack', 'UNLIKE', '(?i)R9']] }, false],
  ['no-agent-fits', { constraints: [['rack', 'LIKE', '(?i)R1']] }, false],
  ['deployment-cannot-proceed', { constraints: [['@hostname', 'UNIQUE']] }, true],
  ['too-little-memory', { cmd: 'java -Xmx1000m -Xmx512m -jar a.jar', mem: 1024 }, false],
  ['too-little-memory', { cmd: 'java -Xmx512m -Xmx1000m -jar a.jar', mem: 1024 }, true],
  ['too-little-memory', { cmd: undefined, args: ['java', '-jar', 'a.jar'], mem: 128 }, true],
  ['too-little-memory', { cmd: undefined, args: ['java', '-Xmx512m', '-Xmx1000m'], mem: 1024 }, true],
])('%s reads %j as Marathon and Java do', (rule, definition, isFound) => {
  expect(findingsOf({ ...good, ...definition }).some(finding => finding.rule === rule)).toBe(isFound)
})
