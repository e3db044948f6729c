// Repeats on a second connection what a server has not answered on the first. That is only ever a four-letter word or a
// handshake, which change no data.

import { Duplex } from 'node:stream'
import { findRefusal } from './errors.ts'

/**
 * Wraps a new connection. If it ends before the server has sent a byte, `reconnect` takes its place.
 * @param unanswered the error with which the result is destroyed if the second one ends so too
 */
export function withSecondTry(firstSocket: Duplex, reconnect: () => Promise<Duplex>, unanswered: () => Error): Duplex {
  /** Undefined between the two. */
  let socket: Duplex | undefined
  /** What the client has written. Undefined once the server has answered. */
  let sentChunks: Buffer[] | undefined = []

  const wrapper = new Duplex({
    read: () => void socket?.resume(),
    write(chunk: Buffer, _, callback) {
      sentChunks?.push(chunk)
      if (socket?.write(chunk) === false && !sentChunks) socket.once('drain', callback)
      else callback()
    },
    final(callback) {
      socket?.end()
      callback()
    },
    destroy(error, callback) {
      socket?.destroy()
      callback(error)
    },
  })

  function use(newSocket: Duplex): void {
    function end(error?: Error): void {
      if (socket !== newSocket || wrapper.destroyed) return
      if (!sentChunks || findRefusal(error)) return void (error ? wrapper.destroy(error) : wrapper.push(null))
      socket = undefined
      newSocket.destroy()
      if (newSocket === firstSocket) reconnect().then(use, (failure: Error) => wrapper.destroy(failure))
      else wrapper.destroy(unanswered())
    }
    socket = newSocket.on('error', end)
    if (wrapper.destroyed) return void newSocket.destroy()
    for (const event of ['end', 'close']) newSocket.on(event, () => end())
    newSocket.on('data', (chunk: Buffer) => {
      sentChunks = undefined
      if (!wrapper.push(chunk)) newSocket.pause()
    })
    for (const chunk of sentChunks ?? []) newSocket.write(chunk)
  }

  use(firstSocket)
  return wrapper
}
