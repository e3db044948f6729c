// Checks that Marathon deploys nothing: upgrades during a deployment have broken its migrations.

import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { isWithinGroup } from '../../../clients/marathon/ids.ts'
import { fetchDeployments, listAffectedIds } from '../../../clients/marathon/marathon.ts'
import { findWaitingDeployments, formatDeploymentWaitReasons } from '../../../clients/marathon/waiting-deployments.ts'
import { atThisGate } from '../../../plan/override.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { getGateTimeouts } from '../../config/time-limits.ts'
import { createNodeServiceHttpClient, listMasterNames } from '../../context/cluster-context.ts'
import { marathonLogsSuggestion } from '../../dcos/units.ts'
import { queryNodesUntilOneAnswers } from '../../discovery/first-that-answers.ts'
import { explainWaitingDeployments } from '../../discovery/mesos/missing-offers.ts'
import { provesServiceDown } from '../../discovery/outage.ts'
import type { GateCheck } from '../checker.ts'

export const noDeploymentsCheck: GateCheck<'no-deployments'> = async ({ of }, ctx) => {
  const expectedText = 'no deployment'
  const { deployments: all, marathon } = await queryNodesUntilOneAnswers(listMasterNames(ctx), async masterName => {
    const marathonClient = createNodeServiceHttpClient(ctx, masterName, 'marathon')
    return { marathon: marathonClient, deployments: await fetchDeployments(marathonClient) }
  }).catch((error: unknown) => {
    throw error instanceof Error && provesServiceDown(error)
      ? Object.assign(error, { suggestion: marathonLogsSuggestion })
      : error
  })
  const deployments = all.filter(
    each => !of || listAffectedIds(each).some(id => of.some(group => isWithinGroup(id, group))),
  )
  if (deployments.length === 0) return passVerdict('none', expectedText)
  const apps = [...new Set(deployments.flatMap(listAffectedIds))]
  const routineMs = getGateTimeouts(ctx.file).cluster.within * 1000
  // A start that is missing, or far ahead of this host's clock, does not show that a deployment is new.
  const slow = deployments.filter(({ version = '' }) => !(Math.abs(Date.now() - Date.parse(version)) < routineMs))
  // Mesos' figures are large, and not worth asking for at each poll of a deployment that has just begun.
  const waitingDeployments = await (slow.length > 0
    ? explainWaitingDeployments(ctx, deployments)
    : findWaitingDeployments(marathon, deployments))
  const reasonsText = formatDeploymentWaitReasons(waitingDeployments)
  const toCancel = slow.find(({ id }) => waitingDeployments.some(waiting => waiting.id === id)) ?? slow[0]
  return {
    passed: false,
    observed: `${deployments.length} running${reasonsText || (apps.length > 0 ? `, for ${formatShortList(apps)}` : '')}`,
    expected: expectedText,
    ...atThisGate(deployments.map(({ id }) => `deployment ${id}`)),
    ...(toCancel
      ? { suggestion: suggest`wait for the deployment, or roll it back:  dcosctl apps cancel ${toCancel.id}` }
      : { suggestion: 'wait for the deployment, which has only just begun', waiting: 'routine' }),
  }
}
