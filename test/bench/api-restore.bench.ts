// Restoring znodes through ZooKeeper's API: how many a second, and how quickly gaps in sequence numbers are closed. Usage: api-restore.bench.ts [ZNODES]

import { openBatchClient } from '../../src/clients/zookeeper/batch/client.ts'
import { readDesiredData } from '../../src/operations/restore/subtree/desired-data.ts'
import { type DesiredSubtree, DesiredSubtreeBuilder } from '../../src/operations/restore/subtree/desired-subtree.ts'
import { backUp, wantedOf } from '../unit/operations/restore/subtree/backed-up-tree.ts'
import { benchTree, restoreAll, top } from './bench-tree.ts'
import { dialPort } from './dial-port.ts'
import { assertDone, timeSeconds } from './proof.ts'
import { figure, target } from './report.ts'
import { startServer } from './zookeeper-server.ts'

const bench = 'api-restore'
const znodes = Number(process.argv[2] ?? 50_000)
const wantedRate = 15_000

const server = await startServer()
try {
  const pipe = await openBatchClient({
    endpoints: [{ name: 'server', connect: () => dialPort(server.port) }],
    timeoutMs: 30_000,
  })
  const emptyCount = await server.countZnodes()
  const warmUp = moved(benchTree(10_000))
  await restoreAll(pipe, warmUp) // compiled on both sides from here on
  const timed = (subtree: DesiredSubtree, created: number) =>
    timeSeconds(
      'a restore',
      () => restoreAll(pipe, subtree),
      counts => ({ 'znodes created': [counts.created, created] }),
    )
  const wanted = benchTree(znodes)
  const before = process.cpuUsage()
  const rate = wanted.znodes.size / (await timed(wanted, wanted.znodes.size))
  const { user, system } = process.cpuUsage(before)
  figure(bench, 'processor time of the client', (user + system) / 1000, 'ms')
  figure(bench, `${wanted.znodes.size} znodes into nothing`, rate, 'znodes/s')
  const backedUp = wantedOf(await backUp(pipe, top), top)
  const compare = async (name: string, subtree: DesiredSubtree, hasMultiRead: boolean) => {
    pipe.hasMultiRead = async () => hasMultiRead
    const compareRate = subtree.znodes.size / (await timed(subtree, 0))
    figure(bench, `compared, ${name}`, compareRate, 'znodes/s')
    return compareRate
  }
  const plainRate = await compare('two requests each', wanted, false)
  await compare('created again', wanted, true)
  await compare('unchanged, without multiRead', backedUp, false)
  const unchangedRate = await compare('unchanged', backedUp, true)
  target(bench, 'comparing an unchanged tree, beside two requests for each znode', unchangedRate / plainRate, 3)
  const gap = 20_000
  const counting = new DesiredSubtreeBuilder('/counted', '/counted')
  const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }]
  counting.add({ path: '/counted', data: null, acl, lifetime: 'persistent', createdCount: gap })
  const countingSeconds = await timeSeconds(
    'counting up',
    () => restoreAll(pipe, counting.result()),
    ({ counted }) => ({ 'counters raised': [counted, 1] }),
  )
  figure(bench, 'sequence numbers counted up', gap / countingSeconds, 'numbers/s')
  assertDone('the restores', {
    znodes: [await server.countZnodes(), emptyCount + warmUp.znodes.size + wanted.znodes.size + 1],
  })
  target(bench, `${wantedRate} znodes/s`, rate / wantedRate, 1)
  await pipe.close()
} finally {
  await server.stop()
}

/** The same elsewhere. */
function moved({ znodes: all }: ReturnType<typeof benchTree>) {
  const elsewhere = new DesiredSubtreeBuilder('/bench', '/before')
  for (const znode of all.values())
    elsewhere.add({ ...znode, data: readDesiredData(znode.data), lifetime: 'persistent' })
  return elsewhere.result()
}
