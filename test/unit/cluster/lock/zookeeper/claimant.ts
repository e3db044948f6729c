// A process of its own that takes a claim and goes on holding it, to be killed: `node claimant.ts RUN PORT…`. Prints its credentials as JSON.
import { connect } from 'node:net'
import { bootTimeClock } from '../../../../../src/clients/zookeeper/session/clock.ts'
import { openZookeeperSession } from '../../../../../src/clients/zookeeper/session/session.ts'
import { acquireZookeeperLock } from '../../../../../src/cluster/lock/zookeeper/write-lock.ts'

const [run = '', ...ports] = process.argv.slice(2)
const dial = ports.map(port => ({
  name: port,
  connect: async () => {
    const socket = connect(Number(port), '127.0.0.1')
    await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject))
    return socket
  },
}))
const session = await openZookeeperSession({ endpoints: dial, timeoutMs: 12_000, clock: bootTimeClock })
const who = { user: 'ana', host: 'laptop-a', pid: process.pid }
const { hold } = await acquireZookeeperLock({
  session,
  clock: bootTimeClock,
  run,
  runbook: 'upgrade',
  cluster: 'c-1',
  who,
  now: () => new Date(),
})
process.stdout.write(`${JSON.stringify({ credentials: session.credentials, token: hold.token })}\n`)
setInterval(() => {}, 1000)
