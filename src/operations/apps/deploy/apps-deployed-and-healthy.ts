// Checks that deployed apps and pods run.

import { formatShortList } from '../../../base/text/format-list.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { describeUnhealthyApps } from '../../../clients/marathon/unhealthy-apps.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'

export const appsDeployedAndHealthyCheck: GateCheck<'apps-settled'> = async ({ apps, pods }, ctx) => {
  const { marathon } = await findMarathonLeader(ctx)
  const problems = await describeUnhealthyApps(marathon, { apps, pods })
  const wanted = 'all instances healthy, no deployment running'
  if (problems.length === 0) return { well: true, saw: `${apps.length + pods.length} running`, wanted }
  return {
    well: false,
    saw: formatShortList(problems, '; '),
    wanted,
    remedy: suggest`find out why:  dcos marathon app show ID`,
  }
}
