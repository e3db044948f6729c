// Plans the restore of Marathon apps and pods.

import { buildDeployAppsPlan, selectAppsToDeploy } from '../../../runbooks/deploy-apps.ts'
import { pinBackupObjectByName } from '../../backup/read/pinned-object.ts'
import { refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { type AppOrPod, type AppsAndGroups, flattenGroupTree } from '../../clients/marathon/apps-in-groups.ts'
import { isWithinGroup } from '../../clients/marathon/ids.ts'
import { withEnforceRoleOfGroups } from '../../clients/marathon/rules/settings.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { fetchLiveMarathonState } from '../apps/app-sources.ts'
import { compareApps, planGroupChanges, predictMarathonRejections } from '../apps/deploy/compare.ts'
import { readBackedUpRootGroup } from '../apps/deploy/load-definition.ts'
import { type RestorePlanner, rejectInapplicableRestoreOptions } from './options.ts'

export const planMarathonRestore: RestorePlanner = async (ctx, backup, options) => {
  rejectInapplicableRestoreOptions(options, ['at', 'into', 'node'])
  const group = options.scope.kind === 'marathon' ? options.scope.group : '/'
  const { where: store } = await ctx.store()
  const source = pinBackupObjectByName(store, backup, 'marathon/groups.json', options)
  const backedUp = flattenGroupTree(await readBackedUpRootGroup(ctx, source))
  const liveState = await fetchLiveMarathonState(ctx)
  const wanted = appsInGroup(backedUp, group)
  if (wanted.length === 0) throw emptyGroupError(backup.backup, backedUp, group)
  const { cluster } = ctx.file
  const groups = planGroupChanges({ ...backedUp, apps: wanted }, liveState, options.how, group)
  const settings = withEnforceRoleOfGroups(liveState.settings, groups.before)
  const comparisons = compareApps(wanted, appsInGroup(liveState, group), settings)
  const kind = wanted.find(({ id }) => id === group)?.kind ?? 'group'
  return buildDeployAppsPlan(comparisons, {
    cluster,
    mode: options.how,
    accepted: options.accepted,
    timeouts: getGateTimeouts(ctx.file),
    runbook: 'restore-marathon',
    title: `Restore ${group === '/' ? 'all Marathon apps' : `the Marathon ${kind} ${group}`} on ${cluster.name} from ${backup.backup} (${options.how})`,
    origin: 'the backup',
    sourceOf: () => source,
    groups,
    remarks: predictMarathonRejections(selectAppsToDeploy(wanted, comparisons, options.how), liveState.apps, settings),
  })
}

const appsInGroup = ({ apps }: AppsAndGroups, group: string): readonly AppOrPod[] =>
  apps.filter(({ id }) => isWithinGroup(id, group))

const emptyGroupError = (backup: string, backedUp: AppsAndGroups, group: string) =>
  refusedError(
    `${backup} has no app and no pod in ${group} of Marathon.`,
    `groups in it:  ${formatShortList(backedUp.groups.map(({ id }) => id))}`,
  )
