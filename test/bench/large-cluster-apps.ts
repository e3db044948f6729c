// Apps and pods of the `large-cluster` bench. They have the shape of Marathon's recorded answers, with all fields.
import { tasksOfApp } from './large-cluster.ts'

export const appStatus = (index: number) => ({
  id: `/team-${index % 50}/service-${index}`,
  cmd: 'exec ./server --port "$PORT0"',
  container: {
    type: 'DOCKER',
    docker: { image: `registry.example/team-${index % 50}/service:${index}.0.1`, privileged: false, parameters: [] },
    volumes: [{ containerPath: '/data', hostPath: `/srv/data/${index}`, mode: 'RO' }],
    portMappings: [
      { containerPort: 8080, hostPort: 0, protocol: 'tcp', name: 'http', labels: { VIP_0: `/s${index}:80` } },
    ],
  },
  networks: [{ mode: 'container/bridge' }],
  cpus: 0.5,
  mem: 512,
  disk: 0,
  gpus: 0,
  instances: tasksOfApp,
  executor: '',
  role: 'slave_public',
  env: Object.fromEntries(Array.from({ length: 12 }, (_, at) => [`SETTING_${at}`, `value ${at} of service ${index}`])),
  labels: { TEAM: `team-${index % 50}`, HAPROXY_GROUP: 'external' },
  healthChecks: [
    { protocol: 'MESOS_HTTP', path: '/health', portIndex: 0, gracePeriodSeconds: 300, intervalSeconds: 60 },
  ],
  constraints: [
    ['hostname', 'UNIQUE'],
    ['rack', 'GROUP_BY', '1'],
  ],
  upgradeStrategy: { minimumHealthCapacity: 0.8, maximumOverCapacity: 0.2 },
  unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 },
  backoffSeconds: 1,
  backoffFactor: 1.15,
  maxLaunchDelaySeconds: 300,
  killSelection: 'YOUNGEST_FIRST',
  version: '2026-11-20T02:00:00.000Z',
  versionInfo: { lastScalingAt: '2026-11-20T02:00:00.000Z', lastConfigChangeAt: '2026-11-20T02:00:00.000Z' },
  tasksStaged: 0,
  tasksRunning: tasksOfApp,
  tasksHealthy: tasksOfApp,
  tasksUnhealthy: 0,
  deployments: [],
})
const since = '2026-11-20T02:00:00.000Z'
const changes = { statusSince: since, lastUpdated: since, lastChanged: since }
const healthy = { name: 'healthy', value: 'true', reason: 'health-reported-by-mesos', ...changes }
export const podStatus = (index: number) => {
  const id = `/team-${index % 50}/pod-${index}`
  const { env: environment, labels, container } = appStatus(index)
  const resources = { cpus: 0.5, mem: 512, disk: 0, gpus: 0 }
  const containers = ['server', 'proxy'].map((name, at) => ({
    name,
    resources,
    environment,
    image: { kind: 'DOCKER', id: container.docker.image },
    endpoints: [{ name, containerPort: 8080 + at, hostPort: 0, protocol: ['tcp'], labels: {} }],
    healthCheck: { http: { endpoint: name, path: '/health' }, gracePeriodSeconds: 300, intervalSeconds: 60 },
  }))
  const instances = Array.from({ length: tasksOfApp }, (_, at) => ({
    id: `team-${index % 50}_pod-${index}.instance-6c1e5a0e-1f0f-4b7e-9f4e-2c8f0d1a7b5${at}`,
    status: 'STABLE',
    agentHostname: `127.0.${index % 256}.${at}`,
    agentId: '68f22737-S1',
    resources,
    ...changes,
    networks: [{ name: 'dcos', addresses: [`9.0.${index % 256}.${at}`] }],
    containers: containers.map(({ name }) => ({
      name,
      status: 'TASK_RUNNING',
      conditions: [healthy],
      resources,
      ...changes,
      containerId: `team-${index % 50}_pod-${index}.instance-6c1e5a0e-1f0f-4b7e-9f4e-2c8f0d1a7b5${at}.${name}`,
      endpoints: [{ name, allocatedHostPort: 31_000 + at, healthy: true }],
    })),
    specReference: `/v2/pods${id}::versions/${since}`,
  }))
  const spec = { id, labels, containers, scaling: { kind: 'fixed', instances: tasksOfApp }, version: since }
  return { id, spec, status: 'STABLE', instances, terminationHistory: [], ...changes }
}
