// Finds an order in which the servers of an ensemble can change, so that no two quorums exist and no write is lost.
// The reasons are in README.md.

import { refusedError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import {
  applyMove,
  listLeaderLists,
  listRunning,
  type Membership,
  type MembershipMove,
  type Move,
} from '../../../plan/facts/membership-moves.ts'
import {
  doQuorumsOverlap,
  isQuorum,
  isVoter,
  listNames,
  maxVoters,
  withoutServer,
  withServer,
} from '../../../plan/facts/server-list.ts'
import {
  describeListEdits,
  haveSameRoles,
  type ListedServer,
  listVoters,
  type ServerList,
} from '../../../plan/server-lines.ts'
import type { NodeName } from '../../../plan/types.ts'

export type MembershipChange =
  | { readonly kind: 'add'; readonly server: ListedServer }
  | { readonly kind: 'remove'; readonly node: NodeName }
  /** An empty machine takes the place of a dead server. */
  | { readonly kind: 'refill'; readonly server: ListedServer; readonly unusedServerId: number }
  /** The operator has edited the files, and started the new servers. */
  | { readonly kind: 'apply'; readonly list: ServerList }

function isSafe(move: MembershipMove): boolean {
  if (move.kind !== 'restart') return true
  const { before, nodes, list } = move
  const possibleFollowers = [...before.listsByNode].flatMap(([node, nodeServerLists]) =>
    [...nodeServerLists, ...(nodes.includes(node) ? [list] : [])].some(ownList => isVoter(ownList, node)) ? node : [],
  )
  return doQuorumsOverlap(listLeaderLists(move), before.countsUnlisted ? possibleFollowers : [])
}

function addStates(initialMembership: Membership, plainMoves: readonly Move[]): readonly MembershipMove[] {
  return plainMoves
    .map((move, index) => ({ ...move, before: plainMoves.slice(0, index).reduce(applyMove, initialMembership) }))
    .filter(({ nodes }) => nodes.length > 0)
}

/** @throws DcosctlError REFUSED if there is no safe order */
export function orderMembershipChanges(
  initialMembership: Membership,
  changes: readonly MembershipChange[],
): readonly MembershipMove[] {
  const leavingNodes = changes.flatMap(change => (change.kind === 'remove' ? change.node : []))
  const orderedMoves: MembershipMove[] = []
  let membership = initialMembership
  for (const change of changes) {
    const listAfter = getListAfter(membership.list, change)
    const routes = listRoutes(membership, change, listAfter, leavingNodes).map(route => addStates(membership, route))
    const safeRoute = routes.find(route => route.every(isSafe))
    if (!safeRoute)
      throw refusedError(
        'With these groups, weights and lists, restarts could split the ensemble into two quorums.',
        'let dcosctl use reconfig: it needs reconfigEnabled=true, and a login that may write /zookeeper/config',
      )
    orderedMoves.push(...safeRoute)
    membership = { ...safeRoute.reduce(applyMove, membership), list: listAfter }
  }
  return orderedMoves
}

export function getListAfter(oldServerList: ServerList, change: MembershipChange): ServerList {
  if (change.kind === 'apply') return change.list
  return change.kind === 'remove' ? withoutServer(oldServerList, change.node) : withServer(oldServerList, change.server)
}

const asObserver = (server: ListedServer): ListedServer => ({ ...server, isObserver: true })

/** Returns the ways to the new list, the shortest first. */
function listRoutes(
  membership: Membership,
  change: MembershipChange,
  list: ServerList,
  allLeavingNodes: readonly NodeName[],
): readonly (readonly Move[])[] {
  const joiningServer = change.kind === 'add' || change.kind === 'refill' ? change.server : undefined
  const joinerNames = listNames(joiningServer ? [joiningServer] : [])
  const listWithoutJoiner = joiningServer ? withoutServer(membership.list, joiningServer.name) : membership.list
  const stayers = listRunning(membership).filter(node => listNames(list).includes(node) && !joinerNames.includes(node))
  const restart = (nodes: readonly NodeName[], newList: ServerList): Move => ({ kind: 'restart', nodes, list: newList })
  const promoteMove: Move = { ...restart(joinerNames, list), isPromotion: true }
  const startWith = (firstStartServerList: ServerList): Move => ({
    kind: 'start',
    nodes: joinerNames.filter(joinerName => !membership.listsByNode.has(joinerName)),
    list: firstStartServerList,
  })
  assertCanServe(change.kind === 'refill' ? listWithoutJoiner : list, [...stayers, ...joinerNames])
  if (change.kind === 'refill')
    return [[startWith(withServer(list, { ...asObserver(change.server), id: change.unusedServerId })), promoteMove]]
  // A server that is alone takes no observer. But the new one is no quorum without it.
  if (listWithoutJoiner.length === 1) return [[startWith(list), restart(stayers, list)]]

  const leavingNodes = listNames(listWithoutJoiner).filter(node => !listNames(list).includes(node))
  const observerStartMoves = joiningServer ? [startWith(withServer(listWithoutJoiner, asObserver(joiningServer)))] : []
  const retireMove: Move = { kind: 'retire', nodes: leavingNodes, list }
  if (membership.canReconfig && isQuorum(list, stayers))
    return [[...observerStartMoves, { kind: 'reconfig', nodes: [...stayers, ...joinerNames], list }, retireMove]]

  const downNodes = listNames(list).filter(node => ![...stayers, ...joinerNames, ...allLeavingNodes].includes(node))
  if (downNodes.length > 0)
    throw refusedError(
      `Every member must get the new list, and ZooKeeper does not serve on ${formatFullList(downNodes)}.`,
      suggest`bring it back, or put an empty machine at its address, and then:  dcosctl node replace ${downNodes.slice(0, 1)}`,
      suggest`or remove it first:  dcosctl node remove ${[...downNodes, ...allLeavingNodes.filter(node => !membership.listsByNode.has(node))]}`,
    )
  const rolloutMoves = [...(joiningServer?.isObserver ? [] : [promoteMove]), restart(stayers, list)]
  const zeroWeightList = (joiningServer ? list : listWithoutJoiner).map(server =>
    [...joinerNames, ...leavingNodes].includes(server.name) ? { ...server, weight: 0 } : server,
  )
  const directRoutes = [
    [...observerStartMoves, ...rolloutMoves, retireMove],
    [...observerStartMoves, restart(stayers, zeroWeightList), retireMove, ...rolloutMoves],
  ]
  // An abandoned run may have left different lists.
  return [...directRoutes, ...directRoutes.map(route => [restart(listRunning(membership), membership.list), ...route])]
}

function assertCanServe(serverListAfter: ServerList, runningNodes: readonly NodeName[]): void {
  const voterCount = listVoters(serverListAfter).length
  if (voterCount < 2 || voterCount > maxVoters)
    throw refusedError(`dcosctl works with 2 to ${maxVoters} voters, and this change would leave ${voterCount}.`)
  if (!isQuorum(serverListAfter, runningNodes))
    throw refusedError(
      `After this change, ${formatFullList(runningNodes)} would be no quorum.`,
      suggest`repair or remove the servers that are down first; see them:  dcosctl status`,
    )
}

/** @throws DcosctlError REFUSED unless the servers can go from one list to the other in any order */
export function assertSafeInOneRound(
  runningList: ServerList,
  newList: ServerList,
  subject = 'The files differ so much from what runs',
): void {
  if (haveSameRoles(runningList, newList)) return
  if (listVoters(newList).length <= maxVoters && doQuorumsOverlap([runningList, newList])) return
  throw refusedError(
    [
      `${subject} that restarts could form two quorums:`,
      ...describeListEdits(runningList, newList).map(editText => `  ${editText}`),
    ],
    'undo the edit now, before a server restarts, and stop the new servers',
    'then add one voter at a time, remove one at a time, and change a weight by 1; repeat this command after each edit',
  )
}
