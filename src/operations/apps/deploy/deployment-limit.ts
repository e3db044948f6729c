// Delays a deployment while Marathon is at its limit of concurrent deployments.

import { setTimeout as wait } from 'node:timers/promises'
import { OperationError } from '../../../base/errors.ts'
import type { ActionableProblem } from '../../../base/findings.ts'
import { shellQuoteIfNeeded } from '../../../base/text/shell-quote.ts'
import type { HttpService } from '../../../clients/http/service.ts'
import { TooManyDeploymentsError } from '../../../clients/marathon/begin-deployment.ts'
import { fetchDeployments } from '../../../clients/marathon/marathon.ts'
import { findWaitingDeployments, formatDeploymentWaitReasons } from '../../../clients/marathon/waiting-deployments.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { EngineActionHandler } from '../../../engine/ports.ts'

const pollIntervalMs = 2_000

/**
 * Wraps a handler to retry while Marathon has too many deployments. It probes before each retry, because others may
 * change the app meanwhile.
 */
export const retryOnDeploymentLimit = <A extends { readonly type: string; readonly within: number }>(
  wrappedHandler: EngineActionHandler<A, ClusterContext>,
): EngineActionHandler<A, ClusterContext> => ({
  ...wrappedHandler,
  async perform(action, ctx, stepContext) {
    const startedAtMs = performance.now()
    let lastLimitMessage = ''
    for (;;) {
      try {
        return await wrappedHandler.perform(action, ctx, stepContext)
      } catch (error) {
        if (!(error instanceof TooManyDeploymentsError)) throw error
      }
      const { message, suggestion } = await describeDeploymentLimit((await findMarathonLeader(ctx)).marathon)
      if (performance.now() - startedAtMs > action.within * 1000) throw new OperationError(`${message}. ${suggestion}`)
      if (message !== lastLimitMessage) stepContext.log(message)
      lastLimitMessage = message
      await wait(pollIntervalMs, undefined, { signal: stepContext.signal })
      const probeResult = await wrappedHandler.probe(action, ctx, stepContext)
      if (typeof probeResult === 'object') throw new OperationError(probeResult.unclear)
    }
  },
})

async function describeDeploymentLimit(marathonClient: HttpService): Promise<ActionableProblem> {
  const deployments = await fetchDeployments(marathonClient)
  const waitingDeployments = await findWaitingDeployments(marathonClient, deployments)
  const waitReasonsText = formatDeploymentWaitReasons(waitingDeployments)
  return {
    message: `Marathon runs ${deployments.length} deployments and allows no more${waitReasonsText}`,
    // Suggest --stop, because at its limit Marathon refuses rollbacks too.
    suggestion: `Give them what they need, or stop one: \`dcosctl apps cancel --stop ${shellQuoteIfNeeded((waitingDeployments[0] ?? deployments[0])?.id ?? 'ID')}\``,
  }
}
