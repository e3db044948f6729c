// Checks whether all ZooKeeper servers follow one leader, as they and Exhibitor see it.

import { errorMessage, findErrorSuggestion } from '../../../base/errors.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { isLeaderMode } from '../../../clients/zookeeper/session/four-letter.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import { hasReadableMemberDisk } from '../../../plan/facts/member-on-disk.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../../plan/verdict.ts'
import { type ClusterContext, createNodeServiceHttpClient, listMasterNames } from '../../context/cluster-context.ts'
import { getClusterKindAdapter, isObserver } from '../../context/kind.ts'
import {
  type ExhibitorServerStatus,
  exhibitorEndpoint,
  exhibitorServingCode,
  fetchExhibitorStatus,
  isExhibitorRollInProgress,
} from '../../dcos/exhibitor.ts'
import { queryNodesUntilOneAnswers } from '../../discovery/first-that-answers.ts'
import { isTransientOutage, provesServiceDown } from '../../discovery/outage.ts'
import { isStray } from '../../discovery/zookeeper/stray-members.ts'
import { suggestZookeeperFix } from '../../discovery/zookeeper/zookeeper-members.ts'
import { isTlsRefused, probeQuorum, readMemberZxidsFromDisk } from '../../discovery/zookeeper/zookeeper-on-disk.ts'
import { fetchZookeeperState, StrayServerError } from '../../discovery/zookeeper/zookeeper-server.ts'
import type { GateCheck } from '../checker.ts'

export const zookeeperQuorumCheck: GateCheck<'zookeeper-quorum'> = async (
  { masters, unreached: skippedMasters = [] },
  ctx,
): Promise<CheckVerdict> => {
  const rows = await Promise.all(
    masters.map(async serverName => {
      try {
        return { name: serverName, mode: (await fetchZookeeperState(ctx, serverName)).mode }
      } catch (error) {
        if (error instanceof StrayServerError) return { name: serverName, mode: 'standalone' }
        const isServerStateUnknown = !provesServiceDown(error)
        const errorRemedy = isServerStateUnknown ? findErrorSuggestion(error) : undefined
        return {
          name: serverName,
          message: errorMessage(error),
          isUnknown: isServerStateUnknown,
          suggestion: errorRemedy,
        }
      }
    }),
  )
  const knowsAllServers = getClusterKindAdapter(ctx).knowsAllServers(ctx)
  const leaders = rows.filter(({ mode }) => isLeaderMode(mode))
  const followers = rows.filter(({ mode }) => mode === 'follower')
  const observers = rows.filter(({ name, mode }) => mode === 'observer' && (isObserver(ctx, name) || !knowsAllServers))
  const voterCount = masters.filter(masterName => !isObserver(ctx, masterName)).length
  const out = rows.filter(row => ![...leaders, ...followers, ...observers].includes(row))
  const expectedQuorum = masters.length === 1 ? 'one server, standalone' : `one leader and ${voterCount - 1} followers`
  const expected = knowsAllServers ? expectedQuorum : 'every server in the quorum'
  const standaloneNames = rows.filter(({ mode }) => mode === 'standalone').map(({ name }) => name)
  if (standaloneNames.length > 0 && (rows.length > 1 || standaloneNames.some(name => isStray(ctx, name)))) {
    const standaloneText = `${standaloneNames.join(', ')} ${standaloneNames.length === 1 ? 'runs' : 'run'} standalone, apart from the others`
    return failVerdict(standaloneText, expected, suggest`see what to do:  dcosctl status`)
  }
  if (out.length === 0 && leaders.length === 1) {
    const observersText = observers.map(({ name }) => `, ${name} observes`).join('')
    return passVerdict(`${leaders[0]?.name} leads, ${followers.length} follow${observersText}`, expected)
  }
  // A server reports `follower` only while it has a leader, so the leader must be one of the masters that we did not
  // ask.
  if (out.length === 0 && leaders.length === 0 && skippedMasters.length > 0) {
    const observedText = `${followers.map(({ name }) => name).join(', ')} in the quorum; their leader can't be reached`
    return passVerdict(observedText, expected)
  }
  if (out.length === 0 && leaders.length === 0 && !knowsAllServers)
    return passVerdict(`${masters.join(', ')} in the quorum; the leader is another server`, expected)
  const outOfQuorumProblems = out.map(({ name, message: errorText, isUnknown }) => ({
    node: name,
    message: `${name} ${isUnknown ? "can't be checked" : 'is not in the quorum'}${errorText ? ` (${errorText})` : ''}`,
  }))
  const problemTexts = out.length > 0 ? [formatNodeProblems(outOfQuorumProblems)] : []
  const mayHaveUnseenLeader =
    leaders.length === 0 && (out.some(({ isUnknown }) => isUnknown) || (!knowsAllServers && out.length < rows.length))
  if (leaders.length !== 1 && !mayHaveUnseenLeader) problemTexts.push(`${leaders.length} leaders`)
  const down = out.filter(({ isUnknown }) => !isUnknown).map(({ name }) => name)
  const unasked = out.find(({ isUnknown }) => isUnknown)
  const suggestion =
    unasked?.suggestion ?? (unasked && down.length === 0 ? undefined : await suggestZookeeperFix(ctx, down))
  const unknown = leaders.length <= 1 && out.length > 0 && out.every(({ isUnknown }) => isUnknown)
  return {
    passed: false,
    ...(unknown && { unknown }),
    observed: problemTexts.join('; '),
    expected,
    ...(suggestion && { suggestion }),
  }
}

export const allServingCheck: GateCheck<'all-serving'> = async ({ masters: allMasters, except }, ctx) => {
  const masters = allMasters.filter(master => master !== except)
  const expected = `${masters.length} of ${masters.length} serving, one leader`
  const [allServers, isRollingConfig] = await queryNodesUntilOneAnswers(masters, async queriedMaster => {
    const exhibitorClient = createNodeServiceHttpClient(ctx, queriedMaster, 'exhibitor')
    // Ask in sequence, so that the same failure gives the same message each time.
    const exhibitorStatus = await fetchExhibitorStatus(exhibitorClient)
    return [exhibitorStatus, await isExhibitorRollInProgress(exhibitorClient)] as const
  })
  const servers = allServers.filter(({ hostname }) => findNodeName(ctx, hostname) !== except)
  const servingServers = servers.filter(({ code }) => code === exhibitorServingCode)
  const leaders = allServers.filter(({ isLeader }) => isLeader).length
  if (isRollingConfig) {
    return failVerdict(
      `${exhibitorEndpoint.label} is rolling out a configuration change`,
      'no configuration change',
      `wait until ${exhibitorEndpoint.label} is done`,
    )
  }
  if (servingServers.length === masters.length && servers.length === masters.length && leaders === 1) {
    const passwordNote = isRollingConfig === undefined ? ' (password set: status only)' : ''
    return passVerdict(`${servingServers.length} of ${masters.length} serving${passwordNote}`, expected)
  }
  const directZkProbes = await Promise.all(
    servers
      .filter(({ code }) => code !== exhibitorServingCode)
      .map(async server => queryServerDirectly(ctx, findNodeName(ctx, server.hostname), server)),
  )
  const messages = [...directZkProbes.map(({ summary }) => summary), ...(leaders === 1 ? [] : [`${leaders} leaders`])]
  if (servers.length !== masters.length) messages.push(`${exhibitorEndpoint.label} knows ${servers.length} servers`)
  // Suggest a restart only for servers that are really down: it would start Exhibitor's one-minute delay over.
  const zkDownNodes = directZkProbes.filter(({ isServing }) => !isServing).map(({ node }) => node)
  const fixOrWaitSuggestion =
    zkDownNodes.length > 0
      ? await suggestZookeeperFix(ctx, zkDownNodes)
      : directZkProbes[0] && `wait a minute: ${exhibitorEndpoint.label} looks again`
  return failVerdict(
    `${servingServers.length} of ${masters.length} serving: ${messages.join(', ')}`,
    expected,
    fixOrWaitSuggestion,
  )
}

/**
 * Asks ZooKeeper itself, because Exhibitor polls it only every 30 s (dcos/dcos start_exhibitor.py, check-ms) and so
 * lags after a start.
 */
async function queryServerDirectly(ctx: ClusterContext, node: NodeName, { description }: ExhibitorServerStatus) {
  const isZookeeperServing = await fetchZookeeperState(ctx, node).then(
    () => true,
    () => false,
  )
  const serverStatusText = `${node} is ${isZookeeperServing ? `in the quorum, but ${exhibitorEndpoint.label} still calls it ` : ''}${description}`
  return { node, isServing: isZookeeperServing, summary: serverStatusText }
}

/** Finds the name of a server, which is listed by its address. */
const findNodeName = ({ nodes: nodesByName }: Pick<ClusterContext, 'nodes'>, serverAddress: string): string =>
  [...nodesByName.values()].find(candidate => candidate.address === serverAddress)?.name ?? serverAddress

/** Passes if ZooKeeper has no quorum, and a member's files are readable. */
export const zookeeperAtRestCheck: GateCheck<'zookeeper-at-rest'> = async ({ masters }, ctx) => {
  const expectedText = 'no quorum, and a master whose files can be read'
  const quorumStatus = await probeQuorum(ctx)
  if (quorumStatus === 'serves') {
    return failVerdict('ZooKeeper has a quorum again', expectedText, suggest`take a normal backup:  dcosctl backup`)
  }
  const isBlockedByTls = isTlsRefused(quorumStatus)
  // Masters that are switched off are fine, but at least one server must be seen not to serve.
  if (
    quorumStatus !== 'none' &&
    !isBlockedByTls &&
    (quorumStatus.errors.length === listMasterNames(ctx).length || !quorumStatus.errors.every(isTransientOutage))
  ) {
    const observed = `ZooKeeper can't be asked: ${[...new Set(quorumStatus.errors.map(errorMessage))].join('; ')}`
    return unknownVerdict(observed, expectedText, 'make a master reachable by SSH')
  }
  const diskStates = (await readMemberZxidsFromDisk(ctx)).filter(({ name }) => masters.includes(name))
  const [newestDataMember] = diskStates.filter(hasReadableMemberDisk)
  if (newestDataMember)
    return passVerdict(
      `${isBlockedByTls ? 'no server can be asked' : 'no server that answers has a quorum'}; ${newestDataMember.name} has the newest data, up to ${formatHex(newestDataMember.lastZxid)}`,
      expectedText,
    )
  const saw = diskStates.map(member => ('why' in member ? `${member.name}: ${member.why}` : member.name)).join('; ')
  return failVerdict(saw, expectedText, 'make a master reachable by SSH')
}
