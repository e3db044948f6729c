// The repository of the simulated Cosmos. Its packages have real names, and made-up contents.
import type { JsonObject } from './json.ts'

export type Package = JsonObject & {
  readonly name: string
  readonly version: string
  readonly releaseVersion: number
  readonly upgradesFrom?: readonly string[]
  readonly downgradesTo?: readonly string[]
  readonly config: JsonObject
  readonly marathon: { readonly v2AppMustacheTemplate: string }
}

const section = (properties: JsonObject): JsonObject => ({ type: 'object', properties })

const release = (name: string, version: string, releaseVersion: number, app: JsonObject): Package => ({
  packagingVersion: '4.0',
  name,
  version,
  releaseVersion,
  maintainer: 'the dcosctl lab',
  description: `${name} (simulated)`,
  tags: [],
  config: section({
    service: section({
      name: { type: 'string', default: name },
      password: { type: 'string', default: '', media: { type: 'application/x-secret+string' } },
      count: { type: 'integer', default: 3 },
    }),
  }),
  marathon: {
    v2AppMustacheTemplate: btoa(
      JSON.stringify({ id: '{{service.name}}', cmd: 'sleep infinity', cpus: 0.1, mem: 32, ...app }),
    ),
  },
})

/** The app of a simulated SDK scheduler, after marathon.json.mustache in mesosphere/dcos-commons. */
export const schedulerApp = (name: string, env: JsonObject): JsonObject => ({
  cmd: 'exec /opt/lab/bin/node /opt/lab/repo/test/lab/services/sdk-scheduler.ts',
  cpus: 0.1,
  mem: 32,
  env: { FRAMEWORK_NAME: name, ...env },
  labels: {
    DCOS_COMMONS_API_VERSION: 'v1',
    DCOS_PACKAGE_FRAMEWORK_NAME: name,
    DCOS_SERVICE_NAME: name,
    DCOS_SERVICE_PORT_INDEX: '0',
    DCOS_SERVICE_SCHEME: 'http',
    MARATHON_SINGLE_INSTANCE_APP: 'true',
  },
  upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  healthChecks: [
    { protocol: 'MESOS_HTTP', path: '/v1/health', portIndex: 0, gracePeriodSeconds: 900, maxConsecutiveFailures: 0 },
  ],
  portDefinitions: [{ port: 0, protocol: 'tcp', name: 'api' }],
})

const kafka = (version: string, releaseVersion: number, upgradesFrom: readonly string[]): Package => ({
  ...release('kafka', version, releaseVersion, {
    ...schedulerApp('{{service.name}}', {
      ...{ PACKAGE_VERSION: version, POD_COUNT: '{{service.count}}', PASSWORD: '{{service.password}}' },
      ...{ POD_TYPE: 'kafka', TASK_TYPE: 'broker', VOLUME_ON: 'task', SHARE_AGENTS: 'true' },
    }),
    mem: 32 + 16 * releaseVersion,
  }),
  minDcosReleaseVersion: '1.10',
  upgradesFrom,
  downgradesTo: upgradesFrom,
})

const jenkins = (version: string, releaseVersion: number): Package => ({
  ...release('jenkins', version, releaseVersion, { env: { VERSION: version, PASSWORD: '{{service.password}}' } }),
  upgradesFrom: ['*'],
})

export const labPackages: readonly Package[] = [
  kafka('2.10.0-2.4.0', 2, ['2.4.0-1.1.1']),
  kafka('2.4.0-1.1.1', 1, ['2.3.0-1.1.0']),
  kafka('2.3.0-1.1.0', 0, []),
  jenkins('3.6.0', 1),
  jenkins('3.5.4', 0),
  // Its numbering changed after the first release.
  release('kibana', '3.2.0-7.9.3', 1, {}),
  release('kibana', '4.5.3', 0, {}),
]
