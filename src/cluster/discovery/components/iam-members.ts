// Asks the masters for the members of CockroachDB, and names the dead ones.

import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { type IamMember, iamMembersScript, parseIamMembers } from '../../dcos/iam-members.ts'
import { fetchBasicHostFacts } from '../nodes/host-facts.ts'
import { fetchNodeVersion, runAsRootOnNode } from '../nodes/node.ts'

export interface IamMembership {
  /** Empty if no master answers. */
  readonly members: readonly IamMember[]
  /** True if all that were asked say that each master has a living member with copies, and that none is missing. */
  readonly isWhole: boolean
}

const isDead = ({ state }: IamMember): boolean => state === 'dead' || state === 'retired'

/** Never throws. */
export async function fetchIamMembership(
  ctx: ClusterContext,
  askedMasters: readonly NodeName[] = listMasterNames(ctx),
): Promise<IamMembership> {
  const options = { purpose: "listing CockroachDB's members", timeoutMs: 15_000 }
  const ask = (master: NodeName) => runAsRootOnNode(ctx, master, iamMembersScript, options).then(parseIamMembers)
  const views = await Promise.all(askedMasters.map(master => ask(master).catch(() => [])))
  const hasEveryCopy = (members: readonly IamMember[]) =>
    members.every(member => isDead(member) || member.lacking === 0) &&
    ctx.file.masters.every(({ address }) => (findLivingMember(members, address)?.copies ?? 0) > 0)
  const members = views.find(view => view.length > 0)
  return { members: members ?? [], isWhole: members !== undefined && views.every(hasEveryCopy) }
}

/**
 * Returns the masters whose release has no CockroachDB yet: open DC/OS gets it with 1.13. Until the last one has it,
 * copies are missing (dcos/dcos cockroachdb-change-config.py). A master that can't be asked is not among them.
 */
export async function findMastersAwaitingIam(ctx: ClusterContext): Promise<readonly NodeName[]> {
  const isAwaiting = async (master: NodeName): Promise<boolean> => {
    const version = await fetchNodeVersion(ctx, master)
    if (version === undefined || compareNamesNaturally(version, '1.13') >= 0) return false
    const facts = await fetchBasicHostFacts(ctx, master).catch(() => undefined)
    return facts !== undefined && facts.iamRanges === undefined
  }
  return (
    await Promise.all(listMasterNames(ctx).map(async master => ((await isAwaiting(master)) ? master : [])))
  ).flat()
}

export const findLivingMember = (members: readonly IamMember[], address: string): IamMember | undefined =>
  members.find(member => member.state === 'alive' && member.address === address)

/** DC/OS' check counts the last report of every member that there ever was, also after it is decommissioned. */
export const failsDcosCheck = (member: IamMember): boolean => isDead(member) && member.lacking > 0

export const describeDeadMember = ({ id, address, state, lacking }: IamMember): string =>
  `CockroachDB's member ${id} (${address}) is dead and ${state === 'retired' ? 'retired' : 'not retired'}` +
  (lacking > 0 ? `, and its last report fails DC/OS' check cockroachdb_replication for good` : '')

/** Names the dead members, if nothing but their last reports fails DC/OS' check of CockroachDB. Never throws. */
export async function explainByDeadIamMembers(ctx: ClusterContext): Promise<string | undefined> {
  const { members, isWhole } = await fetchIamMembership(ctx)
  const texts = members.filter(failsDcosCheck).map(describeDeadMember)
  return isWhole && texts.length > 0 ? `${texts.join('; ')}; the living members have every copy` : undefined
}
