// Checks whether one service on one node answers at all: healthy or not, leading or not.

import { errorMessage } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { UnexpectedResponseError } from '../../clients/http/service.ts'
import { NodeTimeoutError, PortClosedError } from '../../clients/ssh/errors.ts'
import type { NodeService } from '../../plan/actions/node.ts'
import type { NodeName } from '../../plan/types.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { type ClusterContext, createNodeServiceHttpClient, listMasterNames } from '../context/cluster-context.ts'
import { pingMarathonOnNode } from '../discovery/marathon/marathon.ts'
import {
  AwaitingQuorumError,
  fetchZookeeperState,
  ZookeeperDownError,
} from '../discovery/zookeeper/zookeeper-server.ts'
import type { GateCheck } from './checker.ts'

export const serviceAnswersCheck: GateCheck<'service-answers'> = async ({ node, service, answers }, ctx) => {
  const noAnswerReason = await explainNoAnswer(ctx, node, service)
  const observed = noAnswerReason ?? 'it answers'
  const expected = answers ? 'an answer' : 'no answer'
  if (answers === (noAnswerReason === undefined)) return passVerdict(observed, expected)
  const restartSuggestion = suggest`if you still want to, restart all its services, with health checks:  dcosctl node restart ${node} --reason '…'`
  return failVerdict(observed, expected, answers ? suggest`find the cause:  dcosctl status` : restartSuggestion)
}

/**
 * Returns why the service does not answer, or undefined if it does.
 * @throws if the node can't be reached
 */
export async function explainNoAnswer(
  ctx: ClusterContext,
  node: NodeName,
  serviceName: NodeService,
  countsHang = true,
): Promise<string | undefined> {
  await ctx.hosts.host(node)
  try {
    if (serviceName === 'zookeeper') await fetchZookeeperState(ctx, node)
    else if (serviceName === 'marathon') await pingMarathonOnNode(ctx, node)
    else await createNodeServiceHttpClient(ctx, node, serviceName).request({ path: '/metrics/snapshot' })
    return undefined
  } catch (error) {
    if (error instanceof UnexpectedResponseError) return undefined
    if (error instanceof AwaitingQuorumError || (!countsHang && error instanceof NodeTimeoutError)) return undefined
    if ([PortClosedError, NodeTimeoutError, ZookeeperDownError].some(errorClass => error instanceof errorClass))
      return errorMessage(error)
    throw error
  }
}

/**
 * Says how much of a node is down already. After a `whole` outage, its stop takes nothing away; the only master is in one
 * as soon as any service is. A node that can't be reached may be up.
 * @param countsHang for a repair, whose node may hang. Any other may only be slow
 */
export async function findNodeOutage(
  ctx: ClusterContext,
  node: NodeName,
  countsHang: boolean,
): Promise<'whole' | 'partial' | 'none'> {
  const masters = listMasterNames(ctx)
  const services = masters.includes(node) ? (['zookeeper', 'mesos', 'marathon'] as const) : (['agent'] as const)
  const reasons = await Promise.all(
    services.map(service => explainNoAnswer(ctx, node, service, countsHang).catch(() => undefined)),
  )
  if (reasons.every(reason => reason === undefined)) return 'none'
  return masters.length === 1 || !reasons.includes(undefined) ? 'whole' : 'partial'
}
