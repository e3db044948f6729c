// Checks that Marathon deploys nothing: upgrades during a deployment have broken its migrations.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { isWithinGroup } from '../../clients/marathon/ids.ts'
import { fetchDeployments, listAffectedIds } from '../../clients/marathon/marathon.ts'
import { findWaitingDeployments, formatDeploymentWaitReasons } from '../../clients/marathon/waiting-deployments.ts'
import { createNodeServiceHttpClient, listMasterNames } from '../context/cluster-context.ts'
import { marathonLogsSuggestion } from '../dcos/units.ts'
import { queryNodesUntilOneAnswers } from '../discovery/first-that-answers.ts'
import { provesServiceDown } from '../discovery/outage.ts'
import type { GateCheck } from './checker.ts'

export const noDeploymentsCheck: GateCheck<'no-deployments'> = async ({ of }, ctx) => {
  const expectedText = 'no deployment'
  const { deployments: all, marathon } = await queryNodesUntilOneAnswers(listMasterNames(ctx), async masterName => {
    const marathonClient = createNodeServiceHttpClient(ctx, masterName, 'marathon')
    return { marathon: marathonClient, deployments: await fetchDeployments(marathonClient) }
  }).catch((error: unknown) => {
    throw error instanceof Error && provesServiceDown(error)
      ? Object.assign(error, { remedy: marathonLogsSuggestion })
      : error
  })
  const deployments = all.filter(
    each => !of || listAffectedIds(each).some(id => of.some(group => isWithinGroup(id, group))),
  )
  if (deployments.length === 0) return { well: true, saw: 'none', wanted: expectedText }
  const waitingDeployments = await findWaitingDeployments(marathon, deployments)
  const reasonsText = formatDeploymentWaitReasons(waitingDeployments)
  const apps = [...new Set(deployments.flatMap(listAffectedIds))]
  return {
    well: false,
    saw: `${deployments.length} running${reasonsText || (apps.length > 0 ? `, for ${formatShortList(apps)}` : '')}`,
    wanted: expectedText,
    affected: deployments.map(({ id }) => `deployment ${id}`),
    remedy: suggest`wait for the deployment, or roll it back:  dcosctl apps cancel ${(waitingDeployments[0] ?? deployments[0])?.id ?? 'ID'}`,
  }
}
