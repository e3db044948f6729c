// Says where the settings on the members' disks differ from the cluster file. Only commands that read go on then.

import { refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { prefixSuggestion, type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { describeSettingsDifference, suggestRenewingMembers } from '../ensemble/identity.ts'

export interface ChangedSettings {
  readonly summary: string
  readonly suggestions: readonly Suggestion[]
}

/** Compares the members that were logged in to. Other kinds of clusters have none. */
export function findChangedSettings(ctx: ClusterContext): ChangedSettings | undefined {
  const { members = [] } = ctx.file
  const changedMembers = members.flatMap(member => {
    const setupOnDisk = ctx.setupAtLogin?.get(member.name)
    const differenceText = setupOnDisk && describeSettingsDifference(setupOnDisk, members)
    return differenceText === undefined ? [] : [{ member, difference: differenceText, setup: setupOnDisk }]
  })
  const [firstChangedMember] = changedMembers
  if (!firstChangedMember) return undefined
  const summary = [...Map.groupBy(changedMembers, ({ difference }) => difference)]
    .map(([differenceText, group]) => `${formatFullList(group.map(({ member }) => member.name))}: ${differenceText}`)
    .join('; ')
  const applyByRestartHint = suggest`finish the run that changes the members, or see whether a restart can apply it:  dcosctl node restart --members --plan`
  const renewHint = prefixSuggestion(
    `if the change is meant, ${firstChangedMember.setup?.pendingEdit ? 'finish it by hand, then ' : ''}`,
    suggestRenewingMembers(firstChangedMember.member),
  )
  const undoHint = `or undo the edit of ${firstChangedMember.setup?.config}`
  if (!firstChangedMember.setup?.pendingEdit) return { summary, suggestions: [applyByRestartHint, renewHint, undoHint] }
  return { summary, suggestions: [renewHint, `${undoHint}; \`dcosctl node configure\` can move the data for you`] }
}

export const formatChangedSettings = ({ summary }: ChangedSettings): string =>
  `The cluster file is out of date, or ZooKeeper's settings were edited by mistake. On ${summary}.`

/**
 * Refuses to change the cluster: the next start of a server, or its quorum, is not what a plan assumes.
 * @param plan passes if it only reads
 * @throws DcosctlError REFUSED
 */
export async function refuseIfSettingsChanged(ctx: ClusterContext, plan?: DcosPlan): Promise<void> {
  if (plan && (!plan.lock.startsWith('changing') || getRunbookTraits(plan).changesMembers)) return
  const { members = [] } = ctx.file
  await Promise.allSettled(members.map(async ({ name }) => ctx.hosts.host(name)))
  const changedSettings = findChangedSettings(ctx)
  if (changedSettings) throw refusedError(formatChangedSettings(changedSettings), ...changedSettings.suggestions)
}
