// Waits for a Marathon deployment to end. The deployment continues even if dcosctl exits.

import { errorMessage, OperationError } from '../../../base/errors.ts'
import { pollUntil } from '../../../base/poll.ts'
import { formatDuration } from '../../../base/text/durations.ts'
import { findDeploymentsAffecting } from '../../../clients/marathon/apps.ts'
import { fetchDeployments } from '../../../clients/marathon/marathon.ts'
import { describeDeploymentProgress } from '../../../clients/marathon/unhealthy-apps.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import { explainWaitingDeployments } from '../../../cluster/discovery/mesos/missing-offers.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'

type OneApp = Pick<ActionOf<'put-app'>, 'kind' | 'id' | 'within'>

const pollIntervalMs = 1_000

export class DeploymentStalledError extends OperationError {
  override readonly name = 'DeploymentStalledError'
  /** A description of how far the deployment got. */
  readonly progressMessage: string
  readonly deployments: readonly string[]

  constructor(progressMessage: string, deploymentIds: readonly string[]) {
    super(
      `${progressMessage}. It continues, and \`dcosctl run resume\` waits for it. To end it, use \`dcosctl apps cancel\``,
    )
    this.progressMessage = progressMessage
    this.deployments = deploymentIds
  }
}

/**
 * Waits until no deployment affects this app. Keeps polling while Marathon has no leader.
 * @throws DeploymentStalledError if it takes too long
 */
export async function waitForAppDeployments(
  ctx: ClusterContext,
  appKindIdAndTimeout: OneApp,
  { signal, log }: StepContext,
): Promise<void> {
  const { kind, id, within } = appKindIdAndTimeout
  let lastLoggedText = ''
  const logIfChanged = (statusText: string) => {
    if (statusText !== lastLoggedText) log(statusText)
    lastLoggedText = statusText
  }
  /** Returns undefined if Marathon does not answer. */
  const listDeployments = async () => {
    signal.throwIfAborted()
    try {
      const { marathon } = await findMarathonLeader(ctx)
      const ids = await findDeploymentsAffecting(marathon, kind, id)
      const progressText = ids.length > 0 ? await describeDeploymentProgress(marathon, kind, id) : undefined
      if (progressText !== undefined) logIfChanged(`${id}: ${progressText}`)
      return ids
    } catch (error) {
      logIfChanged(`${id}: ${errorMessage(error)}`)
      return undefined
    }
  }
  const ids = await pollUntil(within, listDeployments, found => found?.length === 0, {
    intervalMs: pollIntervalMs,
    signal,
  })
  if (ids?.length === 0) return
  const waitReasons = await getWaitReasons(ctx, ids ?? []).catch(() => [])
  throw timeoutError(appKindIdAndTimeout, ids ?? [], [lastLoggedText, ...waitReasons].join('; '))
}

async function getWaitReasons(ctx: ClusterContext, deploymentIds: readonly string[]): Promise<readonly string[]> {
  const { marathon } = await findMarathonLeader(ctx)
  const awaitedDeployments = (await fetchDeployments(marathon)).filter(({ id }) => deploymentIds.includes(id))
  return (await explainWaitingDeployments(ctx, awaitedDeployments)).map(({ message }) => message)
}

const timeoutError = ({ id, within }: OneApp, deploymentIds: readonly string[], lastStatusText: string): Error =>
  deploymentIds.length > 0
    ? new DeploymentStalledError(
        `the deployment ${deploymentIds.join(', ')} of ${id} has not ended within ${formatDuration(within)} (${lastStatusText})`,
        deploymentIds,
      )
    : new OperationError(`can't find out how the deployment of ${id} ended: ${lastStatusText}`)
