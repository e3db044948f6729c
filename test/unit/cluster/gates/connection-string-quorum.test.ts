// The quorum of the servers that a connection string names, which may be only some of an ensemble's.

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { terminalReporter } from '../../../../src/cli/terminal-reporter.ts'
import { connectionStringFileSchema } from '../../../../src/cluster/config/schema.ts'
import { createClusterContext } from '../../../../src/cluster/context/open.ts'
import { zookeeperQuorumCheck } from '../../../../src/cluster/gates/zookeeper/zookeeper-quorum.ts'
import { queryServersOfConnectionString } from '../../../../src/operations/init/connection-string.ts'
import { gateContextOf } from '../../../utils/contexts.ts'

/** Starts fake servers that answer only `srvr`, and returns their connection string. */
async function listen(modes: readonly string[]): Promise<string> {
  const ports = modes.map(async mode => {
    const answer =
      mode === 'no quorum'
        ? 'This ZooKeeper instance is not currently serving requests\n'
        : `Zxid: 0x1\nMode: ${mode}\n`
    const server = createServer(socket => socket.on('error', () => {}).once('data', () => socket.end(answer)))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    return `127.0.0.1:${(server.address() as AddressInfo).port}`
  })
  return (await Promise.all(ports)).join()
}

test.each([
  [['standalone'], true, 'leads'],
  [['follower', 'observer'], true, 'the leader is another server'],
  [['leader', 'follower', 'observer'], true, 'observes'],
  [['standalone', 'follower'], false, 'runs standalone'],
  [['leader', 'leader'], false, '2 leaders'],
  [['follower', 'no quorum'], false, 'is not in the quorum'],
  [['read-only'], false, 'is not in the quorum'],
])('%j: healthy is %s, because %s', async (modes, passed, observed) => {
  const cluster = { name: 'zk', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' }
  const file = connectionStringFileSchema.parse({ kind: 'zookeeper', cluster, connect: await listen(modes) })
  const check = { type: 'zookeeper-quorum', masters: file.masters.map(({ name }) => name) } as const

  const verdict = await zookeeperQuorumCheck(check, createClusterContext(file, {}, terminalReporter), gateContextOf())

  expect(verdict).toMatchObject({ passed, observed: expect.stringContaining(observed) })
})

test.each([[['standalone', 'follower']], [['leader', 'leader']]])(
  'init refuses %j as not one ensemble',
  async modes => {
    await expect(
      queryServersOfConnectionString(terminalReporter, await listen(modes), undefined, false),
    ).rejects.toThrow('not one ensemble')
  },
)
