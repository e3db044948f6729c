// Combines a socket's small writes. ssh2 writes each packet by itself, a short script takes six, and system calls are
// most of an upgrade's processor time.
import type { Duplex } from 'node:stream'

/** Makes the socket send all that is written in one turn of the event loop, promises included, in one system call. */
export function coalesceWrites(socket: Duplex): Duplex {
  const originalWrite = socket.write.bind(socket)
  const originalDestroy = socket.destroy.bind(socket)
  const flush = () => socket.uncork()
  socket.write = ((...writeArgs: Parameters<typeof originalWrite>) => {
    if (socket.writableCorked === 0) {
      socket.cork()
      queueMicrotask(() => process.nextTick(flush))
    }
    return originalWrite(...writeArgs)
  }) as Duplex['write']
  socket.destroy = error => {
    flush()
    return originalDestroy(error)
  }
  return socket
}
