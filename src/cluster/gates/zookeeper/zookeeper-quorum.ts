// Checks whether all ZooKeeper servers follow one leader, as they and Exhibitor see it.

import { errorMessage, findErrorSuggestion } from '../../../base/errors.ts'
import type { Problem } from '../../../base/findings.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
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
import {
  isTlsRefused,
  probeQuorum,
  type QuorumStatus,
  readMemberZxidsFromDisk,
} from '../../discovery/zookeeper/zookeeper-on-disk.ts'
import { fetchZookeeperState, StrayServerError } from '../../discovery/zookeeper/zookeeper-server.ts'
import type { GateCheck } from '../checker.ts'

/** A server's mode, or the problem of asking it. That is unknown unless it proves that the server is down. */
interface ServerAnswer extends Partial<Problem> {
  readonly name: NodeName
  readonly mode?: string
}

/** The servers that were asked, by their role. */
interface Roles {
  readonly all: readonly ServerAnswer[]
  readonly leaders: readonly ServerAnswer[]
  readonly followers: readonly ServerAnswer[]
  readonly observers: readonly ServerAnswer[]
  /** The servers that gave no answer, or one with a mode that they should not have. */
  readonly out: readonly ServerAnswer[]
  /** False if there may be servers that the cluster file lacks, so that one of those may lead. */
  readonly knowsAllServers: boolean
}

export const zookeeperQuorumCheck: GateCheck<'zookeeper-quorum'> = async (
  { masters, unreached: skippedMasters = [] },
  ctx,
): Promise<CheckVerdict> => {
  const answers = await Promise.all(masters.map(name => askServer(ctx, name)))
  const roles = sortByRole(ctx, answers)
  const expected = roles.knowsAllServers ? describeWholeQuorum(ctx, masters) : 'every server in the quorum'

  const standaloneText = describeServersApart(ctx, answers)
  if (standaloneText) return failVerdict(standaloneText, expected, suggest`see what to do:  dcosctl status`)

  const healthyText = describeHealthyQuorum(roles, skippedMasters)
  if (healthyText) return passVerdict(healthyText, expected)

  const observed = describeBrokenQuorum(roles)
  const suggestion = await suggestQuorumFix(ctx, roles.out)
  return mayBeHealthy(roles)
    ? unknownVerdict(observed, expected, suggestion)
    : failVerdict(observed, expected, suggestion)
}

async function askServer(ctx: ClusterContext, name: NodeName): Promise<ServerAnswer> {
  try {
    return { name, mode: (await fetchZookeeperState(ctx, name)).mode }
  } catch (error) {
    if (error instanceof StrayServerError) return { name, mode: 'standalone' }
    if (provesServiceDown(error)) return { name, message: errorMessage(error), isUnknown: false }
    return { name, message: errorMessage(error), isUnknown: true, suggestion: findErrorSuggestion(error) }
  }
}

function sortByRole(ctx: ClusterContext, all: readonly ServerAnswer[]): Roles {
  const knowsAllServers = getClusterKindAdapter(ctx).knowsAllServers(ctx)
  const leaders = all.filter(({ mode }) => isLeaderMode(mode))
  const followers = all.filter(({ mode }) => mode === 'follower')
  // A server that should vote, but only observes, adds nothing to the quorum. So it counts as out.
  const observers = all.filter(({ name, mode }) => mode === 'observer' && (isObserver(ctx, name) || !knowsAllServers))

  const inQuorum = [...leaders, ...followers, ...observers]
  return { all, leaders, followers, observers, out: all.filter(answer => !inQuorum.includes(answer)), knowsAllServers }
}

function describeWholeQuorum(ctx: ClusterContext, masters: readonly NodeName[]): string {
  if (masters.length === 1) return 'one server, standalone'
  const voterCount = masters.filter(name => !isObserver(ctx, name)).length
  return `one leader and ${voterCount - 1} followers`
}

/**
 * Names the servers that wrongly run standalone, if any. That mode is right only for a server that is the only one
 * asked, and is not meant to have peers.
 */
function describeServersApart(ctx: ClusterContext, answers: readonly ServerAnswer[]): string | undefined {
  const names = answers.filter(({ mode }) => mode === 'standalone').map(({ name }) => name)
  if (names.length === 0) return undefined
  if (answers.length === 1 && !names.some(name => isStray(ctx, name))) return undefined
  return `${names.join(', ')} ${names.length === 1 ? 'runs' : 'run'} standalone, apart from the others`
}

/** Returns undefined unless every server that was asked is in the quorum, and exactly one server can be its leader. */
function describeHealthyQuorum(roles: Roles, skippedMasters: readonly NodeName[]): string | undefined {
  const { all, leaders, followers, observers, out, knowsAllServers } = roles
  if (out.length > 0 || leaders.length > 1) return undefined

  const [leader] = leaders
  if (leader) {
    const observersText = observers.map(({ name }) => `, ${name} observes`).join('')
    return `${leader.name} leads, ${followers.length} follow${observersText}`
  }

  // A server reports `follower` only while it has a leader, so the leader must be a server that we did not ask.
  if (skippedMasters.length > 0) return `${joinNames(followers)} in the quorum; their leader can't be reached`
  if (!knowsAllServers) return `${joinNames(all)} in the quorum; the leader is another server`
  return undefined
}

const joinNames = (servers: readonly ServerAnswer[]): string => servers.map(({ name }) => name).join(', ')

function describeBrokenQuorum(roles: Roles): string {
  const { leaders, out } = roles
  const outProblems = out.map(({ name, message, isUnknown }) => ({
    node: name,
    message: `${name} ${isUnknown ? "can't be checked" : 'is not in the quorum'}${message ? ` (${message})` : ''}`,
  }))

  const problemTexts = out.length > 0 ? [formatNodeProblems(outProblems)] : []
  if (isLeaderCountWrong(roles)) problemTexts.push(`${leaders.length} leaders`)
  return problemTexts.join('; ')
}

/** That no leader was seen is a finding only if none can be hidden from us. */
function isLeaderCountWrong({ all, leaders, out, knowsAllServers }: Roles): boolean {
  if (leaders.length > 0) return leaders.length > 1
  if (out.some(({ isUnknown }) => isUnknown)) return false

  const mayFollowUnlistedServer = !knowsAllServers && out.length < all.length
  return !mayFollowUnlistedServer
}

/** True if all that is wrong is that some servers could not be asked. */
const mayBeHealthy = ({ leaders, out }: Roles): boolean =>
  leaders.length <= 1 && out.length > 0 && out.every(({ isUnknown }) => isUnknown)

/** Advice on how to reach a server comes first. No repair is suggested for a server that may be healthy. */
async function suggestQuorumFix(ctx: ClusterContext, out: readonly ServerAnswer[]): Promise<Suggestion | undefined> {
  const unasked = out.find(({ isUnknown }) => isUnknown)
  if (unasked?.suggestion !== undefined) return unasked.suggestion

  const down = out.filter(({ isUnknown }) => !isUnknown).map(({ name }) => name)
  if (unasked && down.length === 0) return undefined
  return await suggestZookeeperFix(ctx, down)
}

/** Passes if Exhibitor lists one serving server for each master, with one leader, and rolls out no configuration. */
export const allServingCheck: GateCheck<'all-serving'> = async ({ masters: allMasters, except }, ctx) => {
  const masters = allMasters.filter(master => master !== except)
  const expected = `${masters.length} of ${masters.length} serving, one leader`
  const [allServers, isRollingConfig] = await queryNodesUntilOneAnswers(masters, async queriedMaster => {
    const exhibitorClient = createNodeServiceHttpClient(ctx, queriedMaster, 'exhibitor')
    // Ask in sequence, so that the same failure gives the same message each time.
    const exhibitorStatus = await fetchExhibitorStatus(exhibitorClient)
    return [exhibitorStatus, await isExhibitorRollInProgress(exhibitorClient)] as const
  })

  if (isRollingConfig) {
    return failVerdict(
      `${exhibitorEndpoint.label} is rolling out a configuration change`,
      'no configuration change',
      `wait until ${exhibitorEndpoint.label} is done`,
    )
  }

  const servers = allServers.filter(({ hostname }) => findNodeName(ctx, hostname) !== except)
  const notServing = servers.filter(({ code }) => code !== exhibitorServingCode)
  // The master that is left out may be the leader.
  const leaderCount = allServers.filter(({ isLeader }) => isLeader).length
  const servingText = `${servers.length - notServing.length} of ${masters.length} serving`
  if (notServing.length === 0 && servers.length === masters.length && leaderCount === 1) {
    // Exhibitor shows its configuration only to those who have its password.
    const passwordNote = isRollingConfig === undefined ? ' (password set: status only)' : ''
    return passVerdict(`${servingText}${passwordNote}`, expected)
  }

  const probes = await Promise.all(
    notServing.map(async server => queryServerDirectly(ctx, findNodeName(ctx, server.hostname), server)),
  )
  const messages = probes.map(({ summary }) => summary)
  if (leaderCount !== 1) messages.push(`${leaderCount} leaders`)
  if (servers.length !== masters.length) messages.push(`${exhibitorEndpoint.label} knows ${servers.length} servers`)
  return failVerdict(`${servingText}: ${messages.join(', ')}`, expected, await suggestFixOrWait(ctx, probes))
}

/** A restart is suggested only for servers that are really down, since it starts Exhibitor's one-minute delay over. */
async function suggestFixOrWait(
  ctx: ClusterContext,
  probes: readonly { readonly node: NodeName; readonly isServing: boolean }[],
): Promise<Suggestion | undefined> {
  if (probes.length === 0) return undefined

  const downNodes = probes.filter(({ isServing }) => !isServing).map(({ node }) => node)
  if (downNodes.length > 0) return await suggestZookeeperFix(ctx, downNodes)
  return `wait a minute: ${exhibitorEndpoint.label} looks again`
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

  const errors = findErrorsThatHideQuorum(ctx, quorumStatus)
  if (errors) {
    const observed = `ZooKeeper can't be asked: ${[...new Set(errors.map(errorMessage))].join('; ')}`
    return unknownVerdict(observed, expectedText, 'make a master reachable by SSH')
  }

  const diskStates = (await readMemberZxidsFromDisk(ctx)).filter(({ name }) => masters.includes(name))
  const newestDataMember = diskStates.find(hasReadableMemberDisk)
  if (!newestDataMember) {
    const texts = diskStates.map(member => ('why' in member ? `${member.name}: ${member.why}` : member.name))
    return failVerdict(texts.join('; '), expectedText, 'make a master reachable by SSH')
  }

  const quorumText = isTlsRefused(quorumStatus) ? 'no server can be asked' : 'no server that answers has a quorum'
  const dataText = `${newestDataMember.name} has the newest data, up to ${formatHex(newestDataMember.lastZxid)}`
  return passVerdict(`${quorumText}; ${dataText}`, expectedText)
}

/** Returns the errors of asking the servers, unless ZooKeeper may count as at rest in spite of them. */
function findErrorsThatHideQuorum(
  ctx: ClusterContext,
  quorumStatus: Exclude<QuorumStatus, 'serves'>,
): readonly unknown[] | undefined {
  if (quorumStatus === 'none') return undefined
  // Servers that TLS keeps us from asking would not answer later either.
  if (isTlsRefused(quorumStatus)) return undefined

  // Masters that are switched off are fine, but at least one server must be seen not to serve.
  const { errors } = quorumStatus
  if (errors.length === listMasterNames(ctx).length) return errors
  return errors.every(isTransientOutage) ? undefined : errors
}
