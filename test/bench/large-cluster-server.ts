// A simulated cluster of three masters and 10,000 agents behind one SSH server, for whole commands of dcosctl. Its nodes are those of the
// fake world; the long answers have the shape of recorded ones, every agent and app with all its fields. Usage: … FOLDER
import { writeFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import ssh2, { type Connection, type ServerChannel } from 'ssh2'
import { stringify } from 'yaml'
import type { ServiceResponse } from '../../src/clients/http/service.ts'
import { makeKey } from '../unit/clients/ssh/keys.ts'
import { fakeContext } from '../utils/fake-world.ts'
import { hasKeyAlready } from '../utils/signing.ts'

const [folder = '.'] = process.argv.slice(2)
const sizes = { agents: 10_000, apps: 4_000, pods: 1_000, tasksOfApp: 4 }

const fake = fakeContext({ agents: sizes.agents })
const nodes = new Map(
  [...fake.masters, ...fake.agents.map(({ name }) => name)].map(name => {
    const node = fake.node(name)
    return [node.address, node]
  }),
)

const definition = (index: number) => ({
  id: `/team-${index % 50}/service-${index}`,
  cmd: 'exec ./server --port "$PORT0"',
  container: {
    type: 'DOCKER',
    docker: { image: `registry.example/team-${index % 50}/service:${index}.0.1`, privileged: false, parameters: [] },
    volumes: [{ containerPath: '/data', hostPath: `/srv/data/${index}`, mode: 'RW' }],
    portMappings: [
      { containerPort: 8080, hostPort: 0, protocol: 'tcp', name: 'http', labels: { VIP_0: `/s${index}:80` } },
    ],
  },
  networks: [{ mode: 'container/bridge' }],
  cpus: 0.5,
  mem: 512,
  disk: 0,
  gpus: 0,
  instances: sizes.tasksOfApp,
  executor: '',
  role: 'slave_public',
  env: Object.fromEntries(Array.from({ length: 12 }, (_, at) => [`SETTING_${at}`, `value ${at} of service ${index}`])),
  labels: { TEAM: `team-${index % 50}`, HAPROXY_GROUP: 'external' },
  healthChecks: [
    { protocol: 'MESOS_HTTP', path: '/health', portIndex: 0, gracePeriodSeconds: 300, intervalSeconds: 60 },
  ],
  constraints: [
    ['hostname', 'UNIQUE'],
    ['rack', 'GROUP_BY'],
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
  tasksRunning: sizes.tasksOfApp,
  tasksHealthy: sizes.tasksOfApp,
  tasksUnhealthy: 0,
  deployments: [],
})
const apps = Array.from({ length: sizes.apps }, (_, index) => definition(index))
const since = '2026-11-20T02:00:00.000Z'
const changes = { statusSince: since, lastUpdated: since, lastChanged: since }
const healthy = { name: 'healthy', value: 'true', reason: 'health-reported-by-mesos', ...changes }
const podStatus = (index: number) => {
  const id = `/team-${index % 50}/pod-${index}`
  const { env: environment, labels, container } = definition(index)
  const resources = { cpus: 0.5, mem: 512, disk: 0, gpus: 0 }
  const containers = ['server', 'proxy'].map(name => ({
    name,
    resources,
    environment,
    image: { kind: 'DOCKER', id: container.docker.image },
    endpoints: [{ name: 'http', containerPort: 8080, hostPort: 0, protocol: ['tcp'], labels: {} }],
    healthCheck: { http: { endpoint: 'http', path: '/health' }, gracePeriodSeconds: 300, intervalSeconds: 60 },
  }))
  const instances = Array.from({ length: sizes.tasksOfApp }, (_, at) => ({
    id: `team-${index % 50}_pod-${index}.instance-6c1e5a0e-1f0f-4b7e-9f4e-2c8f0d1a7b5${at}`,
    status: 'STABLE',
    agentHostname: `10.0.${index % 256}.${at}`,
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
      endpoints: [{ name: 'http', allocatedHostPort: 31_000 + at, healthy: true }],
    })),
    specReference: `/v2/pods${id}::versions/${since}`,
  }))
  const spec = { id, labels, containers, scaling: { kind: 'fixed', instances: sizes.tasksOfApp }, version: since }
  return { id, spec, status: 'STABLE', instances, terminationHistory: [], ...changes }
}
const pods = Array.from({ length: sizes.pods }, (_, index) => podStatus(index))

const ofTeam = Map.groupBy(apps, ({ id }) => id.split('/')[1] ?? '')
const groups = [...ofTeam].map(([id, its]) => ({ id: `/${id}`, apps: its, pods: [], groups: [], dependencies: [] }))
const long: Readonly<Record<string, unknown>> = {
  '/v2/apps?embed=apps.counts': { apps },
  '/v2/pods/::status': pods,
  '/v2/groups?embed=group.groups&embed=group.apps&embed=group.pods': { id: '/', apps: [], pods: [], groups },
}

/** Made once: what the cluster does is not what is measured. */
const answers = new Map<string, Promise<ServiceResponse>>()
const first = fake.node(fake.masters[0] ?? '')

function answerOf(address: string, port: number, method: string, path: string, body: string): Promise<ServiceResponse> {
  const node = nodes.get(address) ?? first
  const key = `${address} ${port} ${method} ${path}`
  const known = answers.get(key)
  if (known) return known
  const made =
    port === 8080 && long[path]
      ? Promise.resolve({ status: 200, headers: {}, body: Buffer.from(JSON.stringify(long[path])) })
      : node.host.http({ port, path, timeoutMs: 1000, ...(method === 'POST' && { method, body }) })
  answers.set(key, made)
  return made
}

async function speakHttp(channel: Duplex, address: string, port: number): Promise<void> {
  const { promise: request, resolve } = Promise.withResolvers<string>()
  let said = ''
  channel.on('data', piece => {
    said += String(piece)
    if (said.includes('\r\n\r\n')) resolve(said)
  })
  const asked = await request
  const [method = '', path = ''] = asked.split(' ')
  const { status, headers, body } = await answerOf(address, port, method, path, asked.split('\r\n\r\n')[1] ?? '')
  const lines = Object.entries({ ...headers, 'content-length': body.length }).map(
    ([name, value]) => `${name}: ${value}\r\n`,
  )
  channel.write(`HTTP/1.1 ${status} said\r\n${lines.join('')}\r\n`)
  channel.end(body)
}

/** The protocol of src/clients/ssh/framing.ts, without a shell. */
function runScript(channel: ServerChannel, address: string, command: string): void {
  const token = command.trim().split(' ').at(-1) ?? ''
  for (const stream of [channel, channel.stderr]) stream.write(`\n${token} ready\n`)
  let said = Buffer.alloc(0)
  channel.on('data', (piece: Buffer) => {
    said = Buffer.concat([said, piece])
    const header = /^\S+ (\d+)\n/.exec(said.toString('latin1', 0, 200))
    const length = Number(header?.[1])
    if (!header || said.length < header[0].length + length) return
    channel.removeAllListeners('data')
    const [line = '', ...script] = said.toString('utf8', header[0].length, header[0].length + length - 1).split('\n')
    const args = [...line.matchAll(/'([^']*)'|(\S+)/g)].slice(2).map(([, quoted, bare]) => quoted ?? bare ?? '')
    const host = (nodes.get(address) ?? first).host
    host.run(script.join('\n'), { purpose: 'a test', as: 'root', timeoutMs: 1000, args }).then(
      ({ exit, stdout }) => end(exit, stdout),
      error => end(1, String(error)),
    )
  })
  const end = (exit: number, text: string) => {
    channel.write(`${text}\n${token} exit ${exit}\n`)
    channel.exit(0)
    channel.end()
  }
}

const [hostKey, own] = await Promise.all([makeKey(folder, 'host'), makeKey(folder, 'own')])
const server = new ssh2.Server({ hostKeys: [hostKey.private] })
/** Which node is meant says the address that the client dialled: all of 127.0.0.0/8 is this machine. */
const dialled = new Map<number, string>()
const serve = (connection: Connection, { port: from }: { readonly port: number }) => {
  const address = dialled.get(from) ?? ''
  connection.on('error', () => {})
  connection.on('authentication', context => context.accept())
  connection.on('session', accept => {
    accept().on('exec', (acceptExec, _reject, { command }) => runScript(acceptExec(), address, command))
  })
  connection.on('tcpip', (accept, reject, { destPort }) => {
    if (destPort === 2181) {
      nodes
        .get(address)
        ?.host.connect(destPort, { timeoutMs: 1000 })
        .then(
          line => {
            const channel = accept()
            channel.on('error', () => {})
            channel.pipe(line).pipe(channel)
          },
          () => reject(),
        )
    } else if ([5050, 8080, 8181].includes(destPort)) speakHttp(accept(), address, destPort).catch(() => {})
    else reject()
  })
}
server.on('connection', serve)
const front = createServer((socket: Socket) => {
  dialled.set(socket.remotePort ?? 0, socket.localAddress ?? '')
  server.injectSocket(socket)
})
await new Promise<void>(resolve => front.listen(0, '0.0.0.0', resolve))
const at = front.address()
const port = typeof at === 'object' && at !== null ? at.port : 0

const write = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}
hasKeyAlready(join(folder, 'state'))
const config = write('ssh_config', `Host *\n  Port ${port}\n`)
const knownHosts = write('known_hosts', `[127.*]:${port} ${hostKey.public}\n`)
const { cluster, masters } = fake.ctx.file
write(
  'dcosctl.yaml',
  stringify({
    cluster,
    masters: masters.map(({ name, address }) => ({ name, address })),
    ssh: { user: 'root', identities: [own.file], knownHosts: [knownHosts], config },
    store: { directory: folder },
    encryption: 'none',
    zookeeper: { sessionTimeout: '4s' },
  }),
)
process.stdout.write('ready\n')
