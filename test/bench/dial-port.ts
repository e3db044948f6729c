// A TCP connection to a port, on loopback by default, for measuring.
import { connect, type Socket } from 'node:net'

export const dialPort = (port: number, host = '127.0.0.1'): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const line = connect({ port, host, noDelay: true }, () => resolve(line))
    line.once('error', reject)
  })
