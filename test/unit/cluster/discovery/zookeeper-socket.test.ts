// A server that closes connections unanswered, as at maxClientCnxns, is asked another way, and never counts as down.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { Duplex } from 'node:stream'
import { createServer as createTlsServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { planBackupByMethod } from '../../../../src/backup/create/backup-method.ts'
import { NodeUnreachableError, PortClosedError } from '../../../../src/clients/ssh/errors.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { provesServiceDown } from '../../../../src/cluster/discovery/outage.ts'
import { withBatchClient } from '../../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { fetchZookeeperState } from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { withZookeeperSession } from '../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts'
import { isZookeeperDownError } from '../../../../src/cluster/lock/session.ts'
import { makeCertificate } from '../../../utils/certificates.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type FakeEnsemble, fakeEnsemble } from '../ensemble/fake-ensemble.ts'

type Way = (real: () => Promise<Duplex>) => Promise<Duplex>

const answers: Way = real => real()
const refuses: Way = () => Promise.reject(new PortClosedError('zk1', { what: 'nothing listens' }))
const ending =
  (end: (line: Duplex) => void): Way =>
  async () => {
    const line = new Duplex({ read() {}, write: (_, __, done) => done() })
    setImmediate(end, line)
    return line
  }
const hangsUp = ending(line => line.push(null))
const resets = ending(line => line.destroy(new Error('read ECONNRESET')))

function reachedBy(address: Way, loopback: Way, { ctx }: FakeEnsemble = fakeEnsemble()): ClusterContext {
  const host: ClusterContext['hosts']['host'] = async name => {
    const real = await ctx.hosts.host(name)
    return { ...real, connect: (port, how) => (how.loopback ? loopback : address)(() => real.connect(port, how)) }
  }
  return { ...ctx, hosts: { ...ctx.hosts, host } }
}

const failureOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => expect.unreachable(),
    (error: unknown) => error,
  )
const openSession = (ctx: ClusterContext) =>
  withZookeeperSession(ctx, async () => 'open', { triesEachServerOnce: true })

test.each([
  ['closed', hangsUp],
  ['reset', resets],
  [
    'reset before sshd has seen it open',
    () =>
      Promise.reject(
        new NodeUnreachableError('zk1', { what: 'zk1 opened no connection to 192.0.2.1:2181: Broken pipe' }),
      ),
  ],
])('words, sessions and batches get through on loopback if the usual way is %s', async (_, way) => {
  const ctx = reachedBy(way, answers)

  expect(await fetchZookeeperState(ctx, 'zk1')).toMatchObject({ mode: 'leader' })
  expect(await openSession(ctx)).toBe('open')
  expect(await withBatchClient(ctx, async ({ to }) => to)).toBe('zk1')
})

test('so does TLS', async () => {
  const folder = scratch()
  const ca = makeCertificate(folder, 'ca')
  const both = readFileSync(makeCertificate(folder, 'zk1', ca, 'DNS:zk1').both)
  const listen = async (server: ReturnType<typeof createServer>): Promise<Way> => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    return async () => connect((server.address() as AddressInfo).port, '127.0.0.1')
  }
  const full = await listen(createServer(socket => socket.destroy()))
  const free = await listen(
    createTlsServer({ key: both, cert: both }, socket =>
      socket.once('data', () => socket.end('Zxid: 0x1\nMode: leader')),
    ),
  )
  const ensemble = fakeEnsemble()
  ensemble.ctx.file.zookeeper.tls = { ca: ca.cert }

  expect(await fetchZookeeperState(reachedBy(full, free, ensemble), 'zk1')).toMatchObject({ mode: 'leader' })
  expect(provesServiceDown(await failureOf(fetchZookeeperState(reachedBy(full, full, ensemble), 'zk1')))).toBe(false)
})

test.each([
  ['closed', hangsUp],
  ['refused', refuses],
])('if loopback is %s too, ZooKeeper is not taken for down', async (_, way) => {
  const ctx = reachedBy(hangsUp, way)
  const backup = planBackupByMethod(ctx, { store: 'a store', encryption: 'none' }, { waitsForQuorum: false }, 'me')

  const errors = await Promise.all([fetchZookeeperState(ctx, 'zk1'), openSession(ctx), backup].map(failureOf))

  for (const error of errors) {
    expect(error).toMatchObject({ message: expect.stringContaining('maxClientCnxns') })
    expect([provesServiceDown(error), isZookeeperDownError(error)]).toEqual([false, false])
  }
})

test('a server that hangs up because it stops is down', async () => {
  const ways = [hangsUp]
  const ctx = reachedBy(real => (ways.pop() ?? refuses)(real), refuses)

  expect(provesServiceDown(await failureOf(fetchZookeeperState(ctx, 'zk1')))).toBe(true)
})

test('servers that hang up only on sessions, having no quorum, are down', async () => {
  const ctx = reachedBy(async () => {
    const line: Duplex = new Duplex({
      read() {},
      write(word: Buffer, _, done) {
        if (word.length === 4) line.push('This ZooKeeper instance is not currently serving requests\n')
        line.push(null)
        done()
      },
    })
    return line
  }, hangsUp)

  expect(isZookeeperDownError(await failureOf(openSession(ctx)))).toBe(true)
})

test('what answers on loopback is not believed if the server listens on one address', async () => {
  const ensemble = fakeEnsemble()
  ensemble.member(1).files['/etc/zoo.cfg'] += '\nclientPortAddress=192.0.2.1'
  await ensemble.logIn()

  await expect(fetchZookeeperState(reachedBy(hangsUp, answers, ensemble), 'zk1')).rejects.toThrow('maxClientCnxns')
})
