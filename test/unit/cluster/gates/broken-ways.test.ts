// No failure of the way to a node reads as a fact about a service on it, or lets a gate pass.
// The cluster is fake and healthy; the ways to it are real SSH connections.
// @module-tag heavy
import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { errorMessage } from '../../../../src/base/errors.ts'
import { NodeError, NodeTimeoutError, NodeUnreachableError } from '../../../../src/clients/ssh/errors.ts'
import type { Host, HostPool } from '../../../../src/clients/ssh/host.ts'
import { readAdminRouterCertExpiry } from '../../../../src/cluster/discovery/nodes/master-ports.ts'
import { provesServiceDown } from '../../../../src/cluster/discovery/outage.ts'
import { fetchZookeeperState } from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { readZookeeperLock } from '../../../../src/cluster/lock/session.ts'
import { getClusterStatus } from '../../../../src/health/status/dcos-status.ts'
import { listMasters } from '../../../../src/operations/nodes/list-masters.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import { everyPart } from '../../../security/every-part.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { unless } from '../../../utils/needs.ts'
import { type FakeServer, type FakeServerOptions, fakeServer } from '../../clients/ssh/fake-server.ts'
import { type KeyPair, makeKey, temporaryFolder } from '../../clients/ssh/keys.ts'
import { type Reach, reach } from '../../clients/ssh/reach.ts'
import { type RealSshd, realSshd, whyNoSshd } from '../../clients/ssh/real-sshd.ts'
import { verdictOf } from './verdict.ts'

const gates: readonly Check[] = [
  ...everyPart.stages.flatMap(({ parts }) => parts).flatMap(part => (part.kind === 'gate' ? [part.check] : [])),
  // These pass where a service is down.
  { type: 'service-answers', node: 'm1', service: 'zookeeper', answers: false },
  { type: 'service-answers', node: 'm1', service: 'marathon', answers: false },
]

/** They ask no port, so they may pass while scripts still run. */
const askedByScripts: readonly Check['type'][] = [
  'masters-can-start',
  'services-can-start',
  'one-version',
  'node-is-well',
  'node-checks',
  'healthy-before-turn',
  'etcd-runs',
  'script-reachable',
  'ready-for-swap',
  'no-running-step',
  'survives-reboot',
  'docker-supported',
  'host-changes',
  'same-machine',
  'masters-reach-agent',
]

const aFact = /not running|nothing listens|no quorum|not in the quorum|is down|does not answer|in use/i
const closedPort = 1

describe('while the way to the nodes fails', unless(whyNoSshd), () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  let key: KeyPair
  let open: RealSshd
  let strict: RealSshd

  beforeAll(async () => {
    folder = await temporaryFolder()
    key = await makeKey(folder.path, 'key')
    await makeKey(folder.path, 'other')
    open = await realSshd(folder.path, 'open', { hostKey: key, accepts: key })
    const settings = ['AllowTcpForwarding no', 'MaxStartups 100']
    strict = await realSshd(folder.path, 'strict', { hostKey: key, accepts: key, settings })
    await symlink('/bin/false', join(strict.bin, 'bash'))
  })

  afterAll(async () => {
    await Promise.all([open.stop(), strict.stop()])
    await folder.remove()
  })

  let count = 0
  async function hostsAt(port: number, jumpPort?: number, more: Partial<Reach> = {}): Promise<HostPool> {
    const own = join(folder.path, String(count++))
    await mkdir(own)
    const jump = jumpPort === undefined ? {} : { jumpHosts: `127.0.0.1:${jumpPort}` }
    const nodes = ['m1', 'm2', 'm3', 'a1', 'a2', 'a3'].map(name => ({ name, port, key, ...jump }))
    const known = { name: 'jump', port: jumpPort ?? port, key }
    const hosts = await reach({
      folder: own,
      nodes: [...nodes, known],
      user: open.user,
      identities: [key.file],
      ...more,
    })
    onTestFinished(() => hosts.close())
    return hosts
  }

  async function portOfServer(forward: (server: FakeServer) => NonNullable<FakeServerOptions['forward']>) {
    const server: FakeServer = await fakeServer({
      hostKey: key,
      accepts: key,
      forward: (accept, reject) => forward(server)(accept, reject),
    })
    onTestFinished(() => server.close())
    return server.port
  }
  const atRequest = (fault: 'drop' | 'freeze') => portOfServer(server => accept => accept().on('data', server[fault]))
  const quick = { pulse: { connectTimeoutMs: 2000, keepaliveIntervalMs: 300 } }

  const late = (host: Host) => Promise.reject(new NodeTimeoutError(host.name, { what: 'a script took too long' }))
  /** Only the first login of each node works. */
  function firstLoginOnly() {
    const seen = new Set<string>()
    return async (host: Host) => void (seen.has(host.name) ? await late(host) : seen.add(host.name))
  }

  const toNodes: Record<string, () => Promise<HostPool>> = {
    'the SSH port is closed': () => hostsAt(closedPort),
    'the jump host finds the SSH port closed': () => hostsAt(closedPort, open.port),
    'the jump host is off': () => hostsAt(open.port, closedPort),
    'the jump host does not forward': () => hostsAt(open.port, strict.port),
    'the login is refused': () => hostsAt(strict.port, undefined, { identities: [join(folder.path, 'other')] }),
    'the login takes too long': () => hostsAt(strict.port, undefined, { afterLogin: late }),
  }
  const toPorts: Record<string, () => Promise<HostPool>> = {
    'sshd does not forward, and there is no bash': () => hostsAt(strict.port),
    'the login for a relay takes too long': () => hostsAt(strict.port, undefined, { afterLogin: firstLoginOnly() }),
    'the node fails to connect, but is not refused': async () => hostsAt(await portOfServer(() => (_, no) => no())),
    'the connection drops during the request': async () => hostsAt(await atRequest('drop')),
    'it drops behind a jump host': async () => hostsAt(await atRequest('drop'), open.port),
    'the connection freezes during the request': async () => hostsAt(await atRequest('freeze'), undefined, quick),
  }

  /** Scripts still get healthy answers, once the login has worked. */
  function clusterBehind(real: HostPool): FakeContext {
    const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '4s' } } })
    const host = async (name: string): Promise<Host> => {
      const way = await real.host(name)
      const ports = { connect: way.connect.bind(way), http: way.http.bind(way) }
      return Object.assign(Object.create(await fake.ctx.hosts.host(name)), ports)
    }
    return { ...fake, ctx: { ...fake.ctx, hosts: { ...real, host, close: async () => {} } } }
  }

  test.for(Object.entries({ ...toNodes, ...toPorts }))(
    'no gate passes, and no service is down: %s',
    async ([way, make]) => {
      const fake = clusterBehind(await make())
      const asked = gates.filter(({ type: ask }) => way in toNodes || !askedByScripts.includes(ask))
      const failureOf = (work: Promise<unknown>) => work.catch((error: unknown) => error)

      const [verdicts, status, masters, ...errors] = await Promise.all([
        Promise.all(asked.map(async check => ({ type: check.type, ...(await verdictOf(fake, check)) }))),
        getClusterStatus(fake.ctx),
        listMasters(fake.ctx),
        failureOf(fetchZookeeperState(fake.ctx, 'm1')),
        failureOf(readAdminRouterCertExpiry(fake.ctx, 'm1')),
      ])

      expect(verdicts.filter(({ passed, observed }) => passed || aFact.test(observed))).toEqual([])
      expect(JSON.stringify(status)).not.toMatch(/isDown|isSilent/)
      expect(masters.map(({ state }) => state)).toEqual(['unreachable', 'unreachable', 'unreachable'])
      expect(
        errors.filter(error => !(error instanceof NodeError) || provesServiceDown(error)).map(errorMessage),
      ).toEqual([])
    },
  )

  test('a failed tunnel names the node, the jump host and what its sshd said', async () => {
    const failure = await (await hostsAt(closedPort, open.port)).host('a1').catch((error: unknown) => error)

    expect(failure).toBeInstanceOf(NodeUnreachableError)
    expect(failure).toMatchObject({
      node: 'a1',
      message: "a1 (127.0.0.1:1) can't be reached by SSH from the jump host 127.0.0.1: Connection refused",
    })
  })

  test('a lock that nobody can ask for is not taken for a ZooKeeper that is down', async () => {
    const { ctx } = clusterBehind(await hostsAt(strict.port))

    await expect(readZookeeperLock(ctx)).rejects.toMatchObject({ name: 'ForwardingRefusedError' })
  })

  test("ZooKeeper's files are not taken for its state while no server can be asked", async () => {
    const verdict = await verdictOf(clusterBehind(await hostsAt(strict.port)), {
      type: 'zookeeper-at-rest',
      masters: ['m1'],
    })

    expect(verdict).toMatchObject({ passed: false, unknown: true })
  })
})
