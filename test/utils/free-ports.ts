// Ports for the servers that tests and benches start as programs.
import { randomInt } from 'node:crypto'
import { createServer } from 'node:net'

const givenPorts = new Set<number>()

/**
 * Returns a port below 32768. The kernel gives higher ones to any outgoing connection, and so could take one while
 * the server is still starting.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(10_000, 32_768)
    if (givenPorts.has(port)) continue
    givenPorts.add(port)
    if (await canListenOn(port)) return port
  }
}

function canListenOn(port: number): Promise<boolean> {
  return new Promise(resolve => {
    const listener = createServer().once('error', () => resolve(false))
    listener.listen(port, '127.0.0.1', () => listener.close(() => resolve(true)))
  })
}
