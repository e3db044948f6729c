// Adds a note to an error if another run that is restarting masters may have caused it.

import { DcosctlError, errorMessage } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { isTransientOutage } from '../discovery/outage.ts'
import { refuseWhileRunIsActive } from './session.ts'
import { ClusterBusyError } from './zookeeper/errors.ts'

type RefuseWhileBusy = () => Promise<void>

/** Returns the active run that is changing the cluster, if one can be found. */
export async function findActiveRun(refuseWhileBusy: RefuseWhileBusy): Promise<ClusterBusyError | undefined> {
  try {
    await refuseWhileBusy()
    return undefined
  } catch (error) {
    return error instanceof ClusterBusyError ? error : undefined
  }
}

const isFromOutage = (error: unknown): boolean =>
  isTransientOutage(error) || (error instanceof Error && isFromOutage(error.cause))

/** Returns the error unchanged, unless an active run may have stopped the node or service. */
export async function explainOutageByActiveRun(
  ctx: ClusterContext,
  error: unknown,
  refuseWhileBusy: RefuseWhileBusy = () => refuseWhileRunIsActive(ctx),
): Promise<unknown> {
  if (!isFromOutage(error)) return error
  const busyError = await findActiveRun(refuseWhileBusy)
  if (!busyError) return error
  const { run: runName, runbook, who } = busyError.lock
  const outageMessage = error instanceof DcosctlError ? error.message : errorMessage(error)
  return new DcosctlError('REFUSED', {
    what: `${outageMessage.replace(/\.$/, '')}. The reason may be run ${runName} (${runbook}) by ${who.user}@${who.host}: it is active and restarts services.`,
    state: (error instanceof DcosctlError ? error.state : undefined) ?? 'Nothing was changed.',
    next: ['try again when that run is paused or has ended', suggest`see how far it is:  dcosctl status`],
    cause: error,
  })
}
