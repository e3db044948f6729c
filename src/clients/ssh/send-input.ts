// Sends a script's stdin no faster than the connection carries it, so that locks and checks don't queue behind
// megabytes.
import type { Writable } from 'node:stream'
import type { SshConnection } from './connection.ts'
import { minBytesToExtendDeadline } from './deadline.ts'

/** The slice size is adjusted until sending one slice takes about this long. */
const sliceMs = 1000
const firstSliceBytes = 128 * 1024
const maxSliceBytes = 4 * 1024 * 1024

const sliceBytesOf = new WeakMap<SshConnection, number>()

/** Sends the input and then closes the channel's stdin. Never settles if the channel closes first. */
export async function sendThrottledStdin(
  connection: SshConnection,
  channel: Writable,
  input: Uint8Array,
  onSent: (bytes: number) => void,
): Promise<void> {
  let rest = input
  while (rest.length > minBytesToExtendDeadline && channel.writable) {
    const sliceBytes = sliceBytesOf.get(connection) ?? firstSliceBytes
    const slice = rest.subarray(0, sliceBytes)
    const began = performance.now()
    await new Promise(resolve => channel.write(slice, resolve))
    await connection.heartbeat.roundTrip()
    const fitting = Math.round((slice.length * sliceMs) / (performance.now() - began))
    // A short last slice measures the latency, not the rate.
    if (slice.length === sliceBytes || fitting > sliceBytes || performance.now() - began > sliceMs)
      sliceBytesOf.set(connection, Math.max(minBytesToExtendDeadline, Math.min(fitting, sliceBytes * 4, maxSliceBytes)))
    onSent(slice.length)
    rest = rest.subarray(slice.length)
  }
  if (channel.writable) channel.end(rest.length > 0 ? rest : undefined)
}
