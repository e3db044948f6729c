// Checks that Marathon deploys nothing: upgrades during a deployment have broken its migrations.

import { listSome } from '../../base/text/list-some.ts'
import { deployments } from '../../clients/marathon/marathon.ts'
import { sayWhyWaiting, waitingDeployments } from '../../clients/marathon/waiting-deployments.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { masterNames, serviceOn } from '../context/world.ts'
import { whyNoMarathon } from '../dcos/units.ts'
import { firstThatAnswers } from '../discovery/first-that-answers.ts'
import { provesDown } from '../discovery/outage.ts'
import type { Ask } from './checker.ts'

export const noDeployments: Ask<'no-deployments'> = async (_check, world) => {
  const wanted = 'no deployment'
  const { found, marathon } = await firstThatAnswers(masterNames(world), async node => {
    const marathon = serviceOn(world, node, 'marathon')
    return { marathon, found: await deployments(marathon) }
  }).catch((error: unknown) => {
    throw error instanceof Error && provesDown(error) ? Object.assign(error, { remedy: whyNoMarathon }) : error
  })
  if (found.length === 0) return { well: true, saw: 'none', wanted }
  const waiting = await waitingDeployments(marathon, found)
  const reasons = sayWhyWaiting(waiting)
  const apps = [...new Set(found.flatMap(({ affectedApps, affectedPods }) => [...affectedApps, ...affectedPods]))]
  return {
    well: false,
    saw: `${found.length} running${reasons || (apps.length > 0 ? `, for ${listSome(apps)}` : '')}`,
    wanted,
    remedy: `wait for the deployment, or roll it back:  dcosctl apps cancel ${quoteIfNeeded((waiting[0] ?? found[0])?.id ?? 'ID')}`,
  }
}
