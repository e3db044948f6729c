// Checks that no app would stop Marathon from starting tasks, as GROUP_BY without a number does.

import { formatFullList } from '../../../base/text/format.ts'
import { afterAbandoningRun, type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { fetchAppHealth } from '../../../clients/marathon/app-health.ts'
import { groupByAdvice, listAppsThatStopLaunches } from '../../../clients/marathon/group-by.ts'
import { fetchWaitingCounts } from '../../../clients/marathon/waiting-instances.ts'
import type { CheckVerdict } from '../../../plan/types.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { findMarathonLeader } from '../../discovery/marathon/marathon.ts'
import type { GateCheck } from '../checker.ts'

const expected = 'no GROUP_BY without a number'

export const groupByHasNumberCheck: GateCheck<'group-by-has-number'> = async ({ targetVersion }, ctx) => {
  const verdict = await judgeGroupBy(ctx, targetVersion)
  // `apps apply` needs the lock that a paused run keeps.
  return verdict.suggestion ? { ...verdict, suggestion: afterAbandoningRun(verdict.suggestion) } : verdict
}

/** @param targetVersion the version of DC/OS that an upgrade installs */
export async function judgeGroupBy(ctx: ClusterContext, targetVersion?: string): Promise<CheckVerdict> {
  const { marathon, info } = await findMarathonLeader(ctx)
  const apps = (await fetchAppHealth(marathon)).map(({ id, app, definition }) => ({
    id,
    kind: app ? ('app' as const) : ('pod' as const),
    definition: { ...definition, id },
  }))

  const idsNow = listAppsThatStopLaunches(apps, { marathon: info.version })
  const idsLater = targetVersion === undefined ? [] : listAppsThatStopLaunches(apps, { dcos: targetVersion })
  const ids = idsNow.length > 0 ? idsNow : idsLater
  if (ids.length === 0) return passVerdict('no app would stop its launches', expected)

  const waitingCounts = idsNow.length > 0 ? await fetchWaitingCounts(marathon) : new Map<string, number>()
  const waitingIds = ids.filter(id => waitingCounts.has(id))
  const subject = `${formatFullList(ids)} ${ids.length === 1 ? 'has' : 'have'} GROUP_BY without a number`
  const failure = { passed: false, expected, differences: ids.map(id => `GROUP_BY without a number in ${id}`) }
  if (waitingIds.length > 0)
    return {
      ...failure,
      observed: `${subject}, so Marathon starts no task of any app`,
      suggestion: suggestRevival(waitingIds),
    }

  const release = idsNow.length > 0 ? `Marathon ${info.version}` : `the Marathon of DC/OS ${targetVersion}`
  return {
    ...failure,
    observed: `${subject}. Once an instance must start again, ${release} starts no task of any app`,
    suggestion: suggest`${groupByAdvice}, and deploy that:  dcosctl apps apply FILE`,
  }
}

/**
 * A waiting instance keeps its old definition, and would stop the next leader too. A deployment with a lower count ends
 * those first (mesosphere/marathon TaskReplaceActor.scala).
 */
function suggestRevival(waitingIds: readonly string[]): Suggestion {
  const cancels = waitingIds.map(id => `\`dcosctl apps cancel --stop ${id}\``)
  const steps = [
    `(1) ${groupByAdvice}, and lower the count of ${formatFullList(waitingIds)} to the instances that run, if need be to 0`,
    `(2) stop any deployment with ${formatFullList(cancels)}`,
    '(3) deploy the file with `dcosctl apps apply`',
    '(4) have Marathon fail over, whether or not that still waits',
    '(5) deploy the whole count again',
  ]
  return suggest`${steps.join('; ')}. The fail-over:  dcos marathon leader delete`
}
