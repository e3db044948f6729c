// Asks every server all the time, and prints for how long none has served. Usage: outage-probe.ts PORT ADDRESS…
// It prints "ready" at the first answer, and the longest gap in seconds when its input ends.
import { setTimeout as pause } from 'node:timers/promises'
import { openBatchClient } from '../../src/clients/zookeeper/batch/client.ts'
import { dialPort } from './dial-port.ts'

const [port = '', ...addresses] = process.argv.slice(2)
const intervalMs = 50
let servedAtMs: number | undefined
let longestGapMs = 0
let isEnding = false

function recordAnswer(): void {
  const nowMs = performance.now()
  if (servedAtMs === undefined) console.log('ready')
  longestGapMs = Math.max(longestGapMs, nowMs - (servedAtMs ?? nowMs))
  servedAtMs = nowMs
  if (!isEnding) return
  console.log(longestGapMs / 1000)
  process.exit(0)
}

/** A new session needs a quorum, and `sync` the leader. */
async function keepAsking(address: string): Promise<never> {
  const endpoints = [{ name: address, connect: () => dialPort(Number(port), address) }]
  for (; ; await pause(intervalMs)) {
    try {
      const client = await openBatchClient({ endpoints, timeoutMs: 4000 })
      for (; ; await pause(intervalMs)) await client.sync().then(recordAnswer)
    } catch {
      // The server is down, or has no quorum yet.
    }
  }
}

process.stdin.resume().on('end', () => {
  isEnding = true
  setTimeout(() => process.exit(1), 60_000)
})
await Promise.all(addresses.map(keepAsking))
