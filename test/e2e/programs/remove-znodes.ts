// Runs on a master: removes a znode and everything below it, as somebody might by mistake.
// Usage: remove-znodes.ts HOST PORT PATH
import { connect } from 'node:net'
import type { Duplex } from 'node:stream'
import { openBatchClient } from '../../../src/clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../src/clients/zookeeper/batch/protocol.ts'
import { walkZnodes } from '../../../src/clients/zookeeper/walk/walk.ts'

const [host, port, top] = process.argv.slice(2)
if (!host || !port || !top) throw new Error('usage: remove-znodes.ts HOST PORT PATH')

const dial = (): Promise<Duplex> =>
  new Promise((resolve, reject) => {
    const line = connect(Number(port), host, () => resolve(line))
    line.once('error', reject)
  })
const pipe = await openBatchClient({ endpoints: [{ name: host, connect: dial }], timeoutMs: 10_000 })
const paths: string[] = []
await walkZnodes(pipe, top, { onZnode: ({ path }) => paths.push(path) })
const remove = (path: string) => pipe.call(opCodes.delete, 'delete', to => to.string(path).int(-1))
await Promise.all(paths.toReversed().map(remove))
await pipe.close()
