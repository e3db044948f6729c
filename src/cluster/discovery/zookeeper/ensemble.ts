// Collects the facts that a plan needs from the members of an ensemble. Read-only.

import { errorMessage, refusedError } from '../../../base/errors.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { EnsembleBackupSources } from '../../../plan/facts/facts.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { getEnsembleMember } from '../../context/ensemble-kind.ts'
import { type InspectedMemberHost, ignoreUnreadable } from '../../ensemble/installation.ts'
import { findMemberFault, type MemberFault } from '../../ensemble/member-faults.ts'
import { describePrivatePath } from '../../ensemble/private-mounts.ts'
import { inspectMember } from '../../ensemble/server.ts'
import { NoLeaderError, provesServiceDown } from '../outage.ts'
import { fetchZookeeperState } from './zookeeper-server.ts'

export const inspectMemberHost = async (ctx: ClusterContext, memberName: NodeName): Promise<InspectedMemberHost> =>
  inspectMember(await ctx.hosts.host(memberName), getEnsembleMember(ctx, memberName))

/** Replaces what the login has read. @throws UnreadableZookeeperSettingsError */
export async function rereadMemberSetup(ctx: ClusterContext, memberName: NodeName): Promise<void> {
  ctx.setupAtLogin?.set(memberName, await inspectMemberHost(ctx, memberName))
}

/** Reads the settings again if the login has found a fault, which may have been mended since. */
export async function fetchMemberFault(ctx: ClusterContext, memberName: NodeName): Promise<MemberFault | undefined> {
  const { members = [] } = ctx.file
  const member = members.find(({ name }) => name === memberName)
  if (!member) return undefined
  await ctx.hosts.host(memberName)
  const findFault = () => findMemberFault(member, ctx.setupAtLogin?.get(memberName), members)
  if (findFault()) await rereadMemberSetup(ctx, memberName)
  return findFault()
}

/** A restart may bring another container, zoo.cfg and JVM options, which can only be read once the server is up. */
export function markSetupOutdated({ setupAtLogin }: ClusterContext, memberName: NodeName): void {
  const setup = setupAtLogin?.get(memberName)
  if (setup) setupAtLogin?.set(memberName, { ...setup, isOutdated: true })
}

/** Rereads each setup that is older than its server: from before a restart, or from a login while it was down. */
export async function rereadOutdatedSetups(ctx: ClusterContext, servingNames: readonly NodeName[]): Promise<void> {
  const outdatedNames = servingNames.filter(name => {
    const setup = ctx.setupAtLogin?.get(name)
    return setup?.properties === undefined || setup.isOutdated
  })
  await Promise.all(outdatedNames.map(name => rereadMemberSetup(ctx, name).catch(ignoreUnreadable)))
}

/**
 * The ZooKeeper modes to take a backup from, best first. The leader is the busiest, and an observer with
 * syncEnabled=false writes no files.
 */
const preferredSourceModes = ['follower', 'leader', 'standalone', 'observer']

/**
 * Chooses the member to back up from, and lists the fallbacks and the unavailable members.
 * @throws NoLeaderError if no member serves; DcosctlError REFUSED if none has files that can be copied
 */
export async function discoverEnsembleFacts(ctx: ClusterContext, way: 'files' | 'api'): Promise<EnsembleBackupSources> {
  const probes = await Promise.all(listMasterNames(ctx).map(memberName => probeMember(ctx, memberName)))
  const serving = preferredSourceModes.flatMap(serverMode => probes.filter(({ mode }) => mode === serverMode))
  const unavailableMembers = probes
    .filter(memberProbe => !serving.includes(memberProbe))
    .map(({ name, reason, isReached }) => ({ name, reason, isReached, isInQuorum: false }))
  const privatePathOf = (name: NodeName) => (way === 'files' ? ctx.setupAtLogin?.get(name)?.privatePath : undefined)
  const [source, ...spares] = serving.flatMap(({ name, takesNoClients }) =>
    takesNoClients || privatePathOf(name) !== undefined ? [] : [name],
  )
  const [bestServingMember] = serving
  if (source === undefined && bestServingMember)
    throw refusedError(
      `The files of ZooKeeper on ${bestServingMember.name} can't be copied: ${describePrivatePath(privatePathOf(bestServingMember.name) ?? '')}.`,
      suggest`until its data is in a folder that is not private, read it through its port:  dcosctl backup --way api`,
    )
  if (source === undefined)
    throw new NoLeaderError(
      `No member serves: ${formatNodeProblems(unavailableMembers.map(({ name, reason }) => ({ node: name, message: reason })))}.`,
      suggest`find out more:  dcosctl check`,
    )
  const uncopyableMembers = serving.map(({ name }) => name).filter(name => name !== source && !spares.includes(name))
  return { cluster: ctx.file.cluster, from: source, orElse: spares, uncopyableMembers, unavailable: unavailableMembers }
}

async function probeMember(ctx: ClusterContext, name: NodeName) {
  try {
    const { mode: serverMode, takesNoClients } = await fetchZookeeperState(ctx, name)
    return { name, mode: serverMode, takesNoClients, reason: `ZooKeeper on ${name} has no quorum`, isReached: true }
  } catch (error) {
    // A machine that is about to replace the member has no files to save.
    return { name, reason: errorMessage(error), isReached: provesServiceDown(error) && !ctx.changingMembers?.has(name) }
  }
}
