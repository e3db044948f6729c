// What a backup, a restore and the plan of a rollout need of the simulated hosts: tasks with volumes, Marathon's
// znodes, and files. ZooKeeper's are those of a real server, and are copied by the real script.
import { spawn } from 'node:child_process'
import { Readable } from 'node:stream'
import { pack } from 'tar-stream'
import { openBatchClient } from '../../src/clients/zookeeper/batch/client.ts'
import { parseSrvr } from '../../src/clients/zookeeper/session/four-letter.ts'
import { OPEN_ACL } from '../../src/formats/zookeeper/acl.ts'
import { zookeeperCopyScript } from '../../src/formats/zookeeper/hot-copy.ts'
import { listAncestors } from '../../src/formats/zookeeper/znode-path.ts'
import { DesiredSubtreeBuilder } from '../../src/operations/restore/subtree/desired-subtree.ts'
import { objectAt, parseJson } from '../lab/services/json.ts'
import { oldRelease, scenarioOf, scriptFor } from '../simulation/upgrades/scenario.ts'
import { fixture, recordedLog } from '../unit/formats/replicated-log/fixtures.ts'
import type { FakeNode } from '../utils/fake-node.ts'
import type { FakeTask } from '../utils/fake-world.ts'
import { restoreAll } from './bench-tree.ts'
import { dialPort } from './dial-port.ts'
import { tasksOfApp } from './large-cluster.ts'
import type { simulateCluster } from './large-cluster-answers.ts'
import { askSrvr } from './zookeeper-server.ts'

type Cluster = ReturnType<typeof simulateCluster>

/** A field of protobuf, of up to 127 bytes. */
function field(number: number, ...parts: readonly (string | Buffer)[]): Buffer {
  const bytes = Buffer.concat(parts.map(part => Buffer.from(part)))
  return Buffer.concat([Buffer.of(number * 8 + 2, bytes.length), bytes])
}

const toSafeId = (appId: string): string => appId.slice(1).replaceAll('/', '_')

/** Spreads the tasks over the agents, and returns Marathon's znodes. One app in twelve has volumes. */
function addTasks({ fake, apps, setDocument }: Cluster): Map<string, Buffer> {
  const frameworkId = fake.marathon.frameworkId ?? ''
  const definitions = apps.map(({ id, version }) => field(6, field(1, toSafeId(id)), field(2, version)))
  const znodes = new Map([
    ['/marathon/state/framework-id/b/id', field(1, frameworkId)],
    ['/marathon/state/group/2/root', Buffer.concat(definitions)],
  ])
  const tasks: FakeTask[] = []
  for (const [index, app] of apps.entries()) {
    for (let replica = 0; replica < tasksOfApp; replica++) {
      const agent = fake.agent(`a${(tasks.length % fake.agents.length) + 1}`)
      const uuid = `${String(tasks.length).padStart(8, '0')}-0000-1000-8000-000000000000`
      const instance = `${toSafeId(app.id)}.instance-${uuid}`
      const taskId = `${instance}._app.1`
      const persistenceId = index % 12 === 0 ? `${toSafeId(app.id)}#data#${uuid}` : undefined
      const statuses = [{ state: 'TASK_RUNNING', timestamp: Date.now() / 1000 - 86_400, healthy: true }]
      const holds = persistenceId && ({ holds: 'volume' } as const)
      tasks.push({ id: taskId, slave_id: agent.id, state: 'TASK_RUNNING', hasHealthCheck: true, statuses, ...holds })
      if (persistenceId) agent.reserved = [...(agent.reserved ?? []), buildVolume(persistenceId, frameworkId, instance)]
      znodes.set(
        `/marathon/state/instance/${(tasks.length % 16).toString(16)}/${instance}`,
        Buffer.from(JSON.stringify({ agentId: agent.id, taskId, persistenceId, goal: 'Running', app })),
      )
    }
    setDocument(`8080 /v2/apps${app.id}`, {
      app: { ...app, tasks: tasks.slice(-tasksOfApp).map(({ id }) => ({ id })) },
    })
  }
  fake.frameworks.push({ id: frameworkId, name: 'marathon', roles: ['slave_public'], connected: true, tasks })
  return znodes
}

function buildVolume(id: string, frameworkId: string, instance: string) {
  const labels = [
    { key: 'marathon_framework_id', value: frameworkId },
    { key: 'marathon_task_id', value: instance },
  ]
  const reservation = { labels: { labels } }
  return {
    name: 'disk',
    type: 'SCALAR',
    scalar: { value: 10 },
    role: 'data',
    reservation,
    reservations: [{ type: 'DYNAMIC', role: 'data', ...reservation }],
    disk: { persistence: { id }, volume: { container_path: 'data', mode: 'RW' } },
  }
}

async function createZnodes(port: number, dataByPath: ReadonlyMap<string, Buffer>): Promise<void> {
  const client = await openBatchClient({
    endpoints: [{ name: 'server', connect: () => dialPort(port) }],
    timeoutMs: 40_000,
  })
  const tree = new DesiredSubtreeBuilder('/', '/')
  for (const path of new Set([...dataByPath.keys()].flatMap(leaf => [...listAncestors(leaf), leaf])))
    tree.add({ path, data: dataByPath.get(path) ?? null, acl: OPEN_ACL, lifetime: 'persistent', createdCount: 0 })
  await restoreAll(client, tree.result())
  await client.close()
}

function packFiles(files: Iterable<readonly [string, string | Uint8Array]>): Readable {
  const archive = pack()
  for (const [name, content] of files) archive.entry({ name: `./${name}` }, Buffer.from(content))
  archive.finalize()
  return Readable.from(archive)
}

export async function addState(cluster: Cluster, zookeeperPort: number, root: string): Promise<void> {
  const { fake, setDocument } = cluster
  const znodes = addTasks(cluster).set('/cluster-id', Buffer.from(fake.id)).set('/mesos/log_replicas', Buffer.of())
  await createZnodes(zookeeperPort, znodes)
  const script = scriptFor({ target: { ...scenarioOf(3).target, version: '2.2.1' } })
  for (const { name, id } of fake.agents) Object.assign(fake.node(name), oldRelease, script, { idOnDisk: id })
  const masters = fake.listMasters()
  const members = masters.map(({ address }) => ({ name: `etcd-${address}` }))
  const etcd = { exit: 0, stdout: `${JSON.stringify({ members })}\n` }
  const log = [...(await recordedLog('replicated_log.tar.gz'))]
  const env = { PATH: process.env.PATH, root, anyEpoch: 'yes' }
  for (const master of masters) {
    Object.assign(master, oldRelease, script, { etcd, hostSays: ['iam=0'] })
    master.streams.push(
      {
        word: 'dcosctl-hot-copy: linked',
        next: () => spawn('sh', ['-c', zookeeperCopyScript], { env, stdio: ['ignore', 'pipe', 'inherit'] }).stdout,
      },
      {
        word: 'overlay_replicated_log',
        next: () => packFiles(log.map(([name, bytes]) => [`replicated_log/${name}`, bytes])),
      },
      {
        word: 'packFiles "$got"',
        next: () =>
          packFiles([
            ['var/lib/dcos/cluster-id', fake.id],
            ['opt/mesosphere/etc/dcos-version.json', JSON.stringify({ version: oldRelease.version })],
          ]),
      },
    )
  }
  fake.registries.push(objectAt({ at: parseJson(String(fixture('replicated_log.registry_at_that_time.json'))) }, 'at'))
  setDocument('5050 /overlay-master/state', null)
  setDocument('5050 /quota', { infos: [] })
  setDocument('5050 /weights', [])
}

/** Lets the node answer `srvr` with what the real server holds. */
export async function copyServerState(node: FakeNode, zookeeperPort: number): Promise<void> {
  const { zxid, znodes } = parseSrvr(await askSrvr(zookeeperPort))
  Object.assign(node, { zxid, znodes })
}
