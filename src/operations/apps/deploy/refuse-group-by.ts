// Keeps definitions from being deployed that would stop Marathon from starting any task.

import { OperationError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { groupByAdvice, listAppsThatStopLaunches } from '../../../clients/marathon/group-by.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'

type Apps = Parameters<typeof listAppsThatStopLaunches>[0]

/** Returns the ids of those that this cluster's Marathon must not get. */
export async function findUndeployableIds(ctx: ClusterContext, apps: Apps): Promise<readonly string[]> {
  const { info } = await findMarathonLeader(ctx)
  return listAppsThatStopLaunches(apps, { marathon: info.version })
}

export const describeUndeployable = (ids: readonly string[]): string =>
  `${formatFullList(ids)} ${ids.length === 1 ? 'has' : 'have'} GROUP_BY without a number, which would stop this Marathon from starting any task`

/**
 * For a step, since its plan may be older than this Marathon, or than this rule.
 * @throws OperationError
 */
export async function assertDeployable(ctx: ClusterContext, app: Apps[number]): Promise<void> {
  const ids = await findUndeployableIds(ctx, [app])
  if (ids.length === 0) return
  throw new OperationError(
    `${describeUndeployable(ids)}. In its file, ${groupByAdvice}, and deploy that with \`dcosctl apps apply\``,
  )
}
