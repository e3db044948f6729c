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
import type { ListedServer, ServerList } from '../../../plan/membership-actions.ts'
import { listVoters } from '../../../plan/server-lines.ts'
import type { NodeName } from '../../../plan/types.ts'

export type MembershipChange =
  | { readonly kind: 'add'; readonly server: ListedServer }
  | { readonly kind: 'remove'; readonly node: NodeName }
  /** An empty machine takes the place of a dead server. */
  | { readonly kind: 'refill'; readonly server: ListedServer; readonly unusedId: number }
  /** The operator has edited the files, and started the new servers. */
  | { readonly kind: 'apply'; readonly list: ServerList }

function isSafe(move: MembershipMove): boolean {
  if (move.kind !== 'restart') return true
  const { before, nodes, list } = move
  const followers = [...before.listsByNode].flatMap(([node, lists]) =>
    [...lists, ...(nodes.includes(node) ? [list] : [])].some(ownList => isVoter(ownList, node)) ? node : [],
  )
  return doQuorumsOverlap(listLeaderLists(move), before.countsUnlisted ? followers : [])
}

function addStates(start: Membership, moves: readonly Move[]): readonly MembershipMove[] {
  return moves
    .map((move, index) => ({ ...move, before: moves.slice(0, index).reduce(applyMove, start) }))
    .filter(({ nodes }) => nodes.length > 0)
}

/** @throws DcosctlError REFUSED if there is no safe order */
export function orderMembershipChanges(
  start: Membership,
  changes: readonly MembershipChange[],
): readonly MembershipMove[] {
  const leavers = changes.flatMap(change => (change.kind === 'remove' ? change.node : []))
  const moves: MembershipMove[] = []
  let state = start
  for (const change of changes) {
    const list = getListAfter(state.list, change)
    const routes = listRoutes(state, change, list, leavers).map(route => addStates(state, route))
    const route = routes.find(candidate => candidate.every(isSafe))
    if (!route)
      throw refusedError(
        'With these groups, weights and lists, restarts could split the ensemble into two quorums.',
        'let dcosctl use reconfig: it needs reconfigEnabled=true, and a login that may write /zookeeper/config',
      )
    moves.push(...route)
    state = { ...route.reduce(applyMove, state), list }
  }
  return moves
}

export function getListAfter(list: ServerList, change: MembershipChange): ServerList {
  if (change.kind === 'apply') return change.list
  return change.kind === 'remove' ? withoutServer(list, change.node) : withServer(list, change.server)
}

const asObserver = (server: ListedServer): ListedServer => ({ ...server, isObserver: true })

/** Returns the ways to the new list, the shortest first. */
function listRoutes(
  state: Membership,
  change: MembershipChange,
  list: ServerList,
  allLeavers: readonly NodeName[],
): readonly (readonly Move[])[] {
  const joiner = change.kind === 'add' || change.kind === 'refill' ? change.server : undefined
  const joiners = listNames(joiner ? [joiner] : [])
  const oldList = joiner ? withoutServer(state.list, joiner.name) : state.list
  const stayers = listRunning(state).filter(node => listNames(list).includes(node) && !joiners.includes(node))
  const restart = (nodes: readonly NodeName[], newList: ServerList): Move => ({ kind: 'restart', nodes, list: newList })
  const promote: Move = { ...restart(joiners, list), isPromotion: true }
  const start = (firstList: ServerList): Move => ({
    kind: 'start',
    nodes: joiners.filter(node => !state.listsByNode.has(node)),
    list: firstList,
  })
  assertCanServe(change.kind === 'refill' ? oldList : list, [...stayers, ...joiners])
  if (change.kind === 'refill')
    return [[start(withServer(list, { ...asObserver(change.server), id: change.unusedId })), promote]]
  // A server that is alone takes no observer. But the new one is no quorum without it.
  if (oldList.length === 1) return [[start(list), restart(stayers, list)]]

  const leavers = listNames(oldList).filter(node => !listNames(list).includes(node))
  const fill = joiner ? [start(withServer(oldList, asObserver(joiner)))] : []
  const retire: Move = { kind: 'retire', nodes: leavers, list }
  if (state.canReconfig && isQuorum(list, stayers))
    return [[...fill, { kind: 'reconfig', nodes: [...stayers, ...joiners], list }, retire]]

  const downNodes = listNames(list).filter(node => ![...stayers, ...joiners, ...allLeavers].includes(node))
  if (downNodes.length > 0)
    throw refusedError(
      `Every member must get the new list, and ZooKeeper does not serve on ${formatFullList(downNodes)}.`,
      suggest`bring it back, or put an empty machine at its address, and then:  dcosctl node replace ${downNodes.slice(0, 1)}`,
      suggest`or remove it first:  dcosctl node remove ${[...downNodes, ...allLeavers.filter(node => !state.listsByNode.has(node))]}`,
    )
  const rollOut = [...(joiner?.isObserver ? [] : [promote]), restart(stayers, list)]
  const weightless = (joiner ? list : oldList).map(server =>
    [...joiners, ...leavers].includes(server.name) ? { ...server, weight: 0 } : server,
  )
  const routes = [
    [...fill, ...rollOut, retire],
    [...fill, restart(stayers, weightless), retire, ...rollOut],
  ]
  // An abandoned run may have left different lists.
  return [...routes, ...routes.map(route => [restart(listRunning(state), state.list), ...route])]
}

function assertCanServe(list: ServerList, runningNodes: readonly NodeName[]): void {
  const voterCount = listVoters(list).length
  if (voterCount < 2 || voterCount > maxVoters)
    throw refusedError(`dcosctl works with 2 to ${maxVoters} voters, and this change would leave ${voterCount}.`)
  if (!isQuorum(list, runningNodes))
    throw refusedError(
      `After this change, ${formatFullList(runningNodes)} would be no quorum.`,
      suggest`repair or remove the servers that are down first; see them:  dcosctl status`,
    )
}
