// Plans the restore of Marathon apps and pods.

import { deployApps, toBePut } from '../../../runbooks/deploy-apps.ts'
import { pinnedNamed } from '../../backup/read/pinned-object.ts'
import { refused } from '../../base/errors.ts'
import { listSome } from '../../base/text/list-some.ts'
import { type AppOrPod, type AppsAndGroups, contentsOf } from '../../clients/marathon/apps-in-groups.ts'
import { isWithin } from '../../clients/marathon/ids.ts'
import { withGroups } from '../../clients/marathon/rules/settings.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import { liveMarathon } from '../apps/app-sources.ts'
import { compareApps } from '../apps/deploy/compare.ts'
import { compareGroups } from '../apps/deploy/compare-groups.ts'
import { foreseeRefusals } from '../apps/deploy/foresee-refusals.ts'
import { rootOf } from '../apps/deploy/wanted.ts'
import { type Planner, refuseOptions } from './options.ts'

export const planMarathon: Planner = async (world, backup, options) => {
  refuseOptions(options, ['at', 'into', 'node'])
  const group = options.only.what === 'marathon' ? options.only.group : '/'
  const { where: store } = await world.store()
  const source = pinnedNamed(store, backup, 'marathon/groups.json', options)
  const then = contentsOf(await rootOf(world, source))
  const now = await liveMarathon(world)
  const wanted = within(then, group)
  if (wanted.length === 0) throw nothingThere(backup.backup, then, group)
  const { cluster } = world.file
  const groups = compareGroups({ ...then, apps: wanted }, now, options.how, group)
  const settings = withGroups(now.settings, groups.before)
  const compared = compareApps(wanted, within(now, group), settings)
  return deployApps(compared, {
    cluster,
    how: options.how,
    accepted: options.accepted,
    patience: patienceOf(world.file),
    runbook: 'restore-marathon',
    title: `Restore ${group === '/' ? 'all Marathon apps' : `the Marathon group ${group}`} on ${cluster.name} from ${backup.backup} (${options.how})`,
    origin: 'the backup',
    sourceOf: () => source,
    groups,
    remarks: foreseeRefusals(toBePut(wanted, compared, options.how), now.apps, settings),
  })
}

const within = ({ apps }: AppsAndGroups, group: string): readonly AppOrPod[] =>
  apps.filter(({ id }) => isWithin(id, group))

const nothingThere = (backup: string, then: AppsAndGroups, group: string) =>
  refused(
    `${backup} has no app and no pod in ${group} of Marathon.`,
    `groups in it:  ${listSome(then.groups.map(({ id }) => id))}`,
  )
