// One slow line that all connections share. Usage: slow-link-line.ts ROUND_TRIP_MS MBIT_PER_S ADDRESS…
// It prints a port on loopback for the sshd at each address. Each line of input asks for the bytes since the last one.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as wait } from 'node:timers/promises'

const [roundTripMs, mbit, ...addresses] = process.argv.slice(2)
const [up, down] = [{ freeAtMs: 0 }, { freeAtMs: 0 }]
let bytes = 0

function carry(from: Socket, to: Socket, direction: typeof up): void {
  let delivered: Promise<unknown> = Promise.resolve()
  from.on('data', (piece: Buffer) => {
    bytes += piece.length
    direction.freeAtMs = Math.max(direction.freeAtMs, performance.now()) + (piece.length * 8) / (Number(mbit) * 1000)
    const dueMs = direction.freeAtMs + Number(roundTripMs) / 2
    delivered = delivered
      .then(() => (dueMs > performance.now() ? wait(Math.max(1, dueMs - performance.now())) : undefined))
      .then(() => to.write(piece))
  })
  from.on('error', () => {}).on('close', () => delivered.then(() => to.end()))
}

const ports = addresses.map(async host => {
  const server = createServer({ noDelay: true }, near => {
    const far = connect({ host, port: 22, noDelay: true })
    carry(near, far, up)
    carry(far, near, down)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
})
console.log((await Promise.all(ports)).join(' '))
for await (const _ of createInterface(process.stdin)) {
  console.log(bytes)
  bytes = 0
}
process.exit()
