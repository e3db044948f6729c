// Adds a note to an error if another run that is restarting masters may have caused it.
import { because, DcosctlError } from '../../base/errors.ts'
import type { World } from '../context/world.ts'
import { isOutage } from '../discovery/outage.ts'
import { refuseWhileBusy } from './session.ts'
import { Busy } from './zookeeper/errors.ts'

type RefuseWhileBusy = () => Promise<void>

/** Returns the active run that is changing the cluster, if one can be found. */
export async function busyRun(atWork: RefuseWhileBusy): Promise<Busy | undefined> {
  try {
    await atWork()
    return undefined
  } catch (error) {
    return error instanceof Busy ? error : undefined
  }
}

const isFromOutage = (error: unknown): boolean =>
  isOutage(error) || (error instanceof Error && isFromOutage(error.cause))

/** Returns the error unchanged, unless an active run may have stopped the node or service. */
export async function explainOutage(
  world: World,
  error: unknown,
  atWork: RefuseWhileBusy = () => refuseWhileBusy(world),
): Promise<unknown> {
  if (!isFromOutage(error)) return error
  const busy = await busyRun(atWork)
  if (!busy) return error
  const { run, runbook, who } = busy.claim
  const said = error instanceof DcosctlError ? error.message : because(error)
  return new DcosctlError('REFUSED', {
    what: `${said.replace(/\.$/, '')}. The reason may be run ${run} (${runbook}) by ${who.user}@${who.host}: it is active and restarts services.`,
    state: (error instanceof DcosctlError ? error.state : undefined) ?? 'Nothing was changed.',
    next: ['try again when that run is paused or has ended', 'see how far it is:  dcosctl status'],
    cause: error,
  })
}
