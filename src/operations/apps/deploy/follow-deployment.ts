// Waits for a Marathon deployment to end. The deployment continues even if dcosctl exits.

import { setTimeout as wait } from 'node:timers/promises'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import { findDeploymentsAffecting } from '../../../clients/marathon/apps.ts'
import { fetchDeployments } from '../../../clients/marathon/marathon.ts'
import { describeDeploymentProgress } from '../../../clients/marathon/unhealthy-apps.ts'
import { findWaitingDeployments } from '../../../clients/marathon/waiting-deployments.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { formatTimeLimit } from '../../../plan/format-time-limit.ts'

type OneApp = Pick<ActionOf<'put-app'>, 'kind' | 'id' | 'within'>

const pollIntervalMs = 1_000

export class DeploymentStalledError extends OperationError {
  override readonly name = 'DeploymentStalledError'
  /** A description of how far the deployment got. */
  readonly saw: string
  readonly deployments: readonly string[]

  constructor(message: string, deployments: readonly string[]) {
    super(`${message}. It continues, and \`dcosctl run resume\` waits for it`)
    this.saw = message
    this.deployments = deployments
  }
}

/**
 * Waits until no deployment affects this app. Keeps polling while Marathon has no leader.
 * @throws DeploymentStalledError if it takes too long
 */
export async function waitForAppDeployments(
  ctx: ClusterContext,
  app: OneApp,
  { signal, log }: StepContext,
): Promise<void> {
  const { kind, id, within } = app
  const startedAtMs = performance.now()
  let lastLogged = ''
  const emit = (text: string) => {
    if (text !== lastLogged) log(text)
    lastLogged = text
  }
  for (;;) {
    signal.throwIfAborted()
    let underWay: readonly string[]
    try {
      const { marathon } = await findMarathonLeader(ctx)
      underWay = await findDeploymentsAffecting(marathon, kind, id)
      if (underWay.length === 0) return
      const progress = await describeDeploymentProgress(marathon, kind, id)
      if (progress !== undefined) emit(`${id}: ${progress}`)
    } catch (error) {
      underWay = []
      emit(`${id}: ${errorMessage(error)}`)
    }
    if (performance.now() - startedAtMs > within * 1000) {
      const reasons = await getWaitReasons(ctx, underWay).catch(() => [])
      throw timeoutError(app, underWay, [lastLogged, ...reasons].join('; '))
    }
    await wait(pollIntervalMs, undefined, { signal })
  }
}

async function getWaitReasons(ctx: ClusterContext, ids: readonly string[]): Promise<readonly string[]> {
  const { marathon } = await findMarathonLeader(ctx)
  const deployments = (await fetchDeployments(marathon)).filter(({ id }) => ids.includes(id))
  return (await findWaitingDeployments(marathon, deployments)).map(({ reason }) => reason)
}

const timeoutError = ({ id, within }: OneApp, underWay: readonly string[], lastState: string): Error =>
  underWay.length > 0
    ? new DeploymentStalledError(
        `the deployment ${underWay.join(', ')} of ${id} has not ended within ${formatTimeLimit(within)} (${lastState})`,
        underWay,
      )
    : new OperationError(`can't find out how the deployment of ${id} ended: ${lastState}`)
