// A TCP line on loopback whose connections share a rate in each direction. No byte is lost.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export interface SlowLine {
  readonly port: number
  /** Bytes per second; 0 stalls the line. */
  readonly rate: { up: number; down: number }
  close(): void
}

const tickMs = 20

export async function slowLine(to: number): Promise<SlowLine> {
  const rate = { up: 1e9, down: 1e9 }
  const lanes = { up: new Map<Socket, Socket>(), down: new Map<Socket, Socket>() }
  const server = createServer({ noDelay: true }, near => {
    const far = connect({ port: to, host: '127.0.0.1', noDelay: true })
    lanes.up.set(near, far)
    lanes.down.set(far, near)
    const end = () => [near.destroy(), far.destroy(), lanes.up.delete(near), lanes.down.delete(far)]
    for (const socket of [near, far])
      socket
        .on('error', end)
        .on('close', end)
        .on('readable', () => {})
  })
  const timer = setInterval(() => {
    for (const way of ['up', 'down'] as const) {
      const busy = [...lanes[way]].filter(([from]) => from.readableLength > 0)
      const share = Math.ceil((rate[way] * tickMs) / 1000 / busy.length)
      if (share > 0) for (const [from, into] of busy) into.write(from.read(Math.min(from.readableLength, share)))
    }
  }, tickMs)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    rate,
    close() {
      clearInterval(timer)
      for (const socket of lanes.up.keys()) socket.destroy()
      server.close()
    },
  }
}
