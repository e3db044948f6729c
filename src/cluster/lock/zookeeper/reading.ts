// The lock for read-only runs, which may start while another run is paused. Readers and writers both write their lock
// before they check for the other's, so if two start together, at least one notices.

import { NodeExists } from '../../../clients/zookeeper/session/errors.ts'
import { anyVersion } from '../../../clients/zookeeper/session/requests.ts'
import type { Hold } from '../../../engine/ports.ts'
import { throwIfBusy } from './busy.ts'
import type { ClaimOptions } from './claim.ts'
import { AlreadyReading } from './errors.ts'
import { paths, readReading, toBytes } from './format.ts'
import { holdInZookeeper } from './hold.ts'
import { ifExists, readLockState } from './lock-state.ts'
import { createZnodes, currentToken } from './token.ts'

interface Reading {
  /** Uses the current token: a reader does not lock out others. */
  readonly hold: Hold
  end(): Promise<void>
}

/**
 * @throws Busy while a run changes the cluster, Claimed if that run's process has died,
 * AlreadyReading if this run already has the lock
 */
export async function startReading(reading: ClaimOptions & { readonly runbook: string }): Promise<Reading> {
  const { session, clock, run, runbook, who, now } = reading
  const path = `${paths.reading}/${run}`
  await createZnodes(session)
  try {
    await session.create(path, toBytes({ format: 1, run, runbook, who, since: now().toISOString() }), 'ephemeral')
  } catch (thrown) {
    if (!(thrown instanceof NodeExists)) throw thrown
    const node = await ifExists(session.get(path))
    if (node?.stat.ephemeralOwner !== session.id) throw new AlreadyReading(run, node && readReading(node.data))
  }
  const remove = async () => void (await ifExists(session.delete(path, anyVersion)))
  try {
    await throwIfBusy(() => readLockState(session))
    const { token } = await currentToken(session)
    const { hold, stop } = holdInZookeeper({
      session,
      clock,
      run,
      token,
      guard: [{ check: path, version: anyVersion }],
    })
    return {
      hold,
      async end() {
        stop()
        await remove()
      },
    }
  } catch (thrown) {
    await remove()
    throw thrown
  }
}
