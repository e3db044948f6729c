// Says where the settings on the members' disks differ from the cluster file. Only commands that read go on then.

import { refusedError } from '../../../base/errors.ts'
import type { ProblemWithSuggestions } from '../../../base/findings.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { prefixSuggestion, suggest } from '../../../base/text/suggestion.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { getRunbookTraits } from '../../../plan/runbooks.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { EnsembleMember } from '../../config/schema.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { describeSettingsDifference, suggestRenewingMembers } from '../../ensemble/identity.ts'
import { findMemberFault } from '../../ensemble/member-faults.ts'
import { isStray } from './stray-members.ts'

export interface ChangedSettings extends ProblemWithSuggestions {
  /** True if a member has lost its id or its peers, which nobody means to do. */
  readonly isFault?: true
}

/** Compares the members that were logged in to. Other kinds of clusters have none. */
export function findChangedSettings(ctx: ClusterContext): ChangedSettings | undefined {
  const { members = [] } = ctx.file
  const faults = members.flatMap(member => {
    const fault = findMemberFault(member, ctx.setupAtLogin?.get(member.name), members)
    return fault ? [{ ...fault, name: member.name }] : []
  })
  if (faults[0])
    return {
      message: summarize(faults.map(({ name, message }) => [name, message])),
      suggestions: [faults[0].suggestion, suggest`then look again:  dcosctl status`],
      isFault: true,
    }
  const changedMembers = members.flatMap(member => {
    const setupOnDisk = ctx.setupAtLogin?.get(member.name)
    const differenceText = setupOnDisk && describeSettingsDifference(setupOnDisk, members)
    return differenceText === undefined ? [] : [{ member, difference: differenceText, setup: setupOnDisk }]
  })
  const [firstChangedMember] = changedMembers
  if (!firstChangedMember) return undefined
  const message = summarize(changedMembers.map(({ member, difference }) => [member.name, difference]))
  const applyByRestartHint = suggest`finish the run that changes the members, or see whether a restart can apply it:  dcosctl node restart --members --plan`
  const renewHint = prefixSuggestion(
    `if the change is meant, ${firstChangedMember.setup?.pendingEdit ? 'finish it by hand, then ' : ''}`,
    suggestRenewingMembers(findMemberOfMajority(ctx) ?? firstChangedMember.member),
  )
  const undoHint = `or undo the edit of ${firstChangedMember.setup?.config}`
  // The list of a container is not dcosctl's to change.
  if (firstChangedMember.member.container) return { message, suggestions: [renewHint, undoHint] }
  if (!firstChangedMember.setup?.pendingEdit) return { message, suggestions: [applyByRestartHint, renewHint, undoHint] }
  return { message, suggestions: [renewHint, `${undoHint}; \`dcosctl node configure\` can move the data for you`] }
}

const summarize = (differences: readonly (readonly [name: string, text: string])[]): string =>
  [...Map.groupBy(differences, ([, text]) => text)]
    .map(([text, group]) => `${formatFullList(group.map(([name]) => name))}: ${text}`)
    .join('; ')

/** Returns one of the most members that have the same list of servers. Only such a one may be asked for the members. */
function findMemberOfMajority({ file: { members = [] }, setupAtLogin }: ClusterContext): EnsembleMember | undefined {
  const seenMembers = members.flatMap(member => {
    const setup = setupAtLogin?.get(member.name)
    if (!setup || findMemberFault(member, setup, members)) return []
    return [{ member, difference: describeSettingsDifference({ ...setup, pendingEdit: undefined }, members) }]
  })
  // Between groups of one size, the cluster file decides.
  const groups = [...Map.groupBy(seenMembers, ({ difference }) => difference)].toSorted(
    ([a, ofA], [b, ofB]) => ofB.length - ofA.length || Number(a !== undefined) - Number(b !== undefined),
  )
  return groups[0]?.[1][0]?.member
}

export const formatChangedSettings = ({ message, isFault }: ChangedSettings): string =>
  `${isFault ? "ZooKeeper's settings are wrong" : "The cluster file is out of date, or ZooKeeper's settings were edited by mistake"}. On ${message}.`

/**
 * Refuses to restart a server that was seen with a tree of its own: it would take that into the ensemble.
 * @throws DcosctlError REFUSED
 */
export function refuseIfStray(ctx: ClusterContext, nodes: readonly NodeName[]): void {
  const stray = nodes.find(node => isStray(ctx, node))
  if (stray !== undefined)
    throw refusedError(
      `${stray} has a tree of its own, apart from the others. A restart would not make them one again.`,
      suggest`see what to do:  dcosctl status`,
    )
}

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
