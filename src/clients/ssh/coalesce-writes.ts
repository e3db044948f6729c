// Combines a socket's small writes. ssh2 writes each packet by itself, a short script takes six, and system calls are
// most of an upgrade's processor time.
import type { Duplex } from 'node:stream'

/** Makes the socket send all that is written in one turn of the event loop, promises included, in one system call. */
export function coalesceWrites(socket: Duplex): Duplex {
  const write = socket.write.bind(socket)
  const destroySocket = socket.destroy.bind(socket)
  const flush = () => socket.uncork()
  socket.write = ((...args: Parameters<typeof write>) => {
    if (socket.writableCorked === 0) {
      socket.cork()
      queueMicrotask(() => process.nextTick(flush))
    }
    return write(...args)
  }) as Duplex['write']
  socket.destroy = error => {
    flush()
    return destroySocket(error)
  }
  return socket
}
