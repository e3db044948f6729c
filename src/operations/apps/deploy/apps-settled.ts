// Checks that deployed apps and pods run.

import { listSome } from '../../../base/text/list-some.ts'
import { findUnhealthy } from '../../../clients/marathon/unhealthy-apps.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import type { Ask } from '../../../cluster/gates/checker.ts'

export const appsSettled: Ask<'apps-settled'> = async ({ apps, pods }, world) => {
  const { marathon } = await leadingMarathon(world)
  const trouble = await findUnhealthy(marathon, { apps, pods })
  const wanted = 'all instances healthy, no deployment running'
  if (trouble.length === 0) return { well: true, saw: `${apps.length + pods.length} running`, wanted }
  return { well: false, saw: listSome(trouble, '; '), wanted, remedy: 'find out why:  dcos marathon app show ID' }
}
