// The checks before and after a member of an ensemble is taken down.

import { errorMessage } from '../../base/errors.ts'
import { afterAbandoningRun, suggest } from '../../base/text/suggestion.ts'
import { formatOutputTail } from '../../clients/ssh/errors.ts'
import { assertNodeCanRunSteps } from '../../clients/ssh/node-step.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { buildZookeeperLogsCommand, listZookeeperVoters } from '../../cluster/context/kind.ts'
import { checkNoRunningSteps } from '../../cluster/discovery/nodes/running-steps.ts'
import {
  compareMemberCountsAndDigests,
  compareMemberZnodeCounts,
} from '../../cluster/discovery/zookeeper/compare-members.ts'
import { rereadOutdatedSetups } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { fetchZookeeperMembers } from '../../cluster/discovery/zookeeper/zookeeper-members.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { measureMemberDiskAndClock } from '../../cluster/ensemble/upkeep.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { checkMembersHaveSameData } from '../../cluster/gates/zookeeper/members-agree.ts'
import type { ProgramSwitch } from '../../plan/actions/member.ts'
import {
  findDivergedMembers,
  formatDisagreement,
  hasDivergedMembers,
  nameDisagreement,
  suggestDisagreementFix,
} from '../../plan/facts/member-comparison.ts'
import { containsQuorum, hasQuorumWithout } from '../../plan/facts/quorum.ts'
import {
  findQuorumProblem,
  findQuorumProblemWithout,
  type ZookeeperMemberStatus,
} from '../../plan/facts/zookeeper-members.ts'
import { atThisGate } from '../../plan/override.ts'
import type { CheckVerdict, NodeName } from '../../plan/types.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../plan/verdict.ts'
import { inspectServer } from './inspect-server.ts'
import { findJavaProblem } from './java-version.ts'
import { findDataThatVersionCannotRead } from './old-version-reads.ts'
import { isMemberDown } from './order.ts'
import { buildCheckProgramsScript } from './program-scripts.ts'
import { buildEditSettingsScript } from './server-scripts.ts'
import { findVersionStepNeeds } from './version-steps.ts'

export const memberCanStopCheck: GateCheck<'member-can-stop'> = async ({ node, isOutageAccepted, mayBeDown }, ctx) => {
  const memberNames = listMasterNames(ctx)
  const peerNames = memberNames.filter(candidate => candidate !== node)
  const expected = 'all others in sync, and a quorum of them'
  const wasDown = mayBeDown === true && (await isMemberDown(ctx, node))
  const [memberStatuses, runningStepsVerdict] = await Promise.all([
    fetchZookeeperMembers(ctx, memberNames),
    checkNoRunningSteps(ctx, peerNames, 'pass'),
  ])
  if (runningStepsVerdict) return runningStepsVerdict
  const isOut = memberStatuses.some(({ name, state }) => name === node && state === 'out')
  if (wasDown && isOut) return passVerdict(`${node} does not serve anyway`, expected)
  if (!hasQuorumWithout(listZookeeperVoters(ctx), node)) {
    const observed = `without ${node}, there is no quorum`
    if (!isOutageAccepted) return failVerdict(observed, expected)
    // The others can't serve before it is back.
    if (isOut) return passVerdict(observed, expected)
  }
  const quorumProblem = findQuorumProblemWithout(node, memberStatuses)
  const otherMemberStatuses = memberStatuses.filter(({ name }) => name !== node)
  if (quorumProblem !== undefined) return explainProblem(ctx, quorumProblem, expected, otherMemberStatuses)
  const observedText = peerNames.length === 0 ? 'it is the only server' : `${peerNames.join(', ')} in sync`
  return checkMembersHaveSameData(ctx, node, peerNames, 'restart', passVerdict(observedText, expected))
}

const listServing = (memberStatuses: readonly ZookeeperMemberStatus[]): readonly NodeName[] =>
  memberStatuses.flatMap(({ name, state }) => (state === 'leads' || state === 'in-sync' ? [name] : []))

export function explainProblem(
  ctx: ClusterContext,
  observed: string,
  expected: string,
  memberStatuses: readonly ZookeeperMemberStatus[],
): CheckVerdict {
  const listNamesInState = (...wantedStates: readonly string[]) =>
    memberStatuses.flatMap(({ name, state }) => (wantedStates.includes(state) ? [name] : []))
  const downNames = listNamesInState('out', 'behind')
  const unknown = listNamesInState('unknown')
  if (downNames.length === 0 && unknown.length > 0)
    return unknownVerdict(observed, expected, `bring ${unknown.join(' and ')} back, or within reach`)
  return failVerdict(observed, expected, suggest`see why:  ${buildZookeeperLogsCommand(ctx, ...downNames)}`)
}

export const membersServeCheck: GateCheck<'members-serve'> = async (
  { members: memberNames, version, unlessNoneServes },
  ctx,
) => {
  const expectedText = `${memberNames.join(', ')} in sync${version === undefined ? '' : `, with ${version}`}`
  const allMemberStatuses = await fetchZookeeperMembers(ctx, listMasterNames(ctx))
  const unknownNames = allMemberStatuses.flatMap(({ name, state }) => (state === 'unknown' ? [name] : []))
  const isNoneSeenServing = allMemberStatuses.every(({ state }) => state === 'out' || state === 'unknown')
  const mayServeUnseen =
    unknownNames.some(name => memberNames.includes(name)) || containsQuorum(listZookeeperVoters(ctx), unknownNames)
  if (unlessNoneServes && isNoneSeenServing && !mayServeUnseen) return passVerdict('no member serves yet', expectedText)
  const checkedMembers = allMemberStatuses.filter(({ name, state }) => memberNames.includes(name) || state === 'leads')
  const quorumProblem = findQuorumProblem(checkedMembers)
  if (quorumProblem !== undefined) return explainProblem(ctx, quorumProblem, expectedText, checkedMembers)
  const states = await Promise.all(memberNames.map(async name => ({ name, ...(await fetchZookeeperState(ctx, name)) })))
  // A leader with leaderServes=no tells nothing. Among several, it has told its version as a follower.
  const offVersionMembers = states.filter(
    state => version !== undefined && state.version !== version && !(state.takesNoClients && memberNames.length > 1),
  )
  if (offVersionMembers.length > 0) {
    const observed = offVersionMembers
      .map(state => `${state.name} runs ${state.version ?? 'an unknown version'}`)
      .join('; ')
    // The step that should have brought the version is finished, so no resume repeats it.
    return failVerdict(observed, expectedText, afterAbandoningRun('repeat its command'))
  }
  // The gate of one member is asked every second.
  const compare = memberNames.length > 1 ? compareMemberCountsAndDigests : compareMemberZnodeCounts
  const znodeComparison = await compare(ctx, listServing(allMemberStatuses))
  const possiblyDivergedNames = znodeComparison.hasMajority ? findDivergedMembers(znodeComparison) : memberNames
  if (hasDivergedMembers(znodeComparison) && possiblyDivergedNames.some(name => memberNames.includes(name))) {
    const suggestion = afterAbandoningRun(suggestDisagreementFix(znodeComparison, znodeComparison.leader))
    return {
      passed: false,
      observed: formatDisagreement(znodeComparison),
      expected: expectedText,
      suggestion,
      ...atThisGate(nameDisagreement(znodeComparison)),
    }
  }
  await rereadOutdatedSetups(ctx, listServing(allMemberStatuses))
  return passVerdict(states.map(({ name, mode }) => `${name} ${mode}`).join(', '), expectedText)
}

export const membersCanUpgradeCheck: GateCheck<'members-can-upgrade'> = async ({ to, members }, ctx) => {
  const problemLists = await Promise.all(
    members.map(async ({ node, programs: programSwitch }) => {
      const problems = await findUpgradeProblems(ctx, node, to, programSwitch).catch((error: unknown) => [
        errorMessage(error),
      ])
      return problems.map(problem => `${node}: ${problem}`)
    }),
  )
  const allProblemsText = problemLists.flat().join('; ')
  return {
    passed: allProblemsText === '',
    observed: allProblemsText || `${members.length} of ${members.length} members`,
    expected: `members that are ready for ${to}`,
  }
}

async function findUpgradeProblems(
  ctx: ClusterContext,
  node: NodeName,
  targetVersion: string,
  programSwitch: ProgramSwitch | undefined,
): Promise<readonly string[]> {
  const host = await ctx.hosts.host(node)
  const [server] = await Promise.all([inspectServer(ctx, node), assertNodeCanRunSteps(host)])
  const { problems, archiveProblems, settingLines, needsLogback, minJavaVersion } = findVersionStepNeeds(
    server,
    targetVersion,
  )
  const javaProblem =
    minJavaVersion && (await findJavaProblem(ctx, node, { zookeeperVersion: targetVersion, minJavaVersion }))
  const { config: cfgPath } = getEnsembleMember(ctx, node)
  const edits = settingLines.length > 0 || (needsLogback && programSwitch !== undefined)
  const checkScripts = [
    ...(programSwitch ? [buildCheckProgramsScript(programSwitch, listKeptPaths(ctx, node))] : []),
    ...(edits ? [buildEditSettingsScript(cfgPath, 'check', [])] : []),
  ]
  const scriptResults = await Promise.all(
    checkScripts.map(script => host.run(script, { purpose: 'checking its folders', runAs: 'root', timeoutMs: 60_000 })),
  )
  return [
    ...problems,
    ...(javaProblem ? [javaProblem] : []),
    ...(programSwitch ? archiveProblems : []),
    ...(edits && server.config !== cfgPath ? [`it reads ${server.config}, and the cluster file names ${cfgPath}`] : []),
    ...scriptResults.flatMap(({ exit, stderr }) => (exit === 0 ? [] : [formatOutputTail(stderr)])),
  ]
}

/** Returns the member's settings and data folders, which must not be among its programs. */
export function listKeptPaths(ctx: ClusterContext, node: NodeName): readonly string[] {
  const { config: configPath, dataDir, dataLogDir = dataDir } = getEnsembleMember(ctx, node)
  return [configPath, dataDir, dataLogDir]
}

export const memberHasSnapshotCheck: GateCheck<'member-has-snapshot'> = async ({ node }, ctx) => {
  const { snapshotBytes } = await measureMemberDiskAndClock(await ctx.hosts.host(node), getEnsembleMember(ctx, node))
  return {
    passed: snapshotBytes > 0,
    observed: snapshotBytes > 0 ? `${snapshotBytes} bytes` : 'none',
    expected: 'a snapshot',
  }
}

export const versionReadsDataCheck: GateCheck<'version-reads-data'> = async ({ node, version }, ctx) => {
  const unreadableDataProblem = await findDataThatVersionCannotRead(ctx, node, version)
  const expectedText = `only files that ${version} reads`
  return {
    passed: unreadableDataProblem === undefined,
    observed: unreadableDataProblem ?? expectedText,
    expected: expectedText,
  }
}
