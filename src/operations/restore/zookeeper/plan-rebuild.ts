// Plans to rebuild ZooKeeper on one master or member from the others.

import { rebuildMember, rebuildZookeeper } from '../../../../runbooks/rebuild-zookeeper.ts'
import { refused } from '../../../base/errors.ts'
import { pollUntil } from '../../../base/poll.ts'
import { sayDuration } from '../../../cluster/config/duration.ts'
import { patienceOf } from '../../../cluster/config/time-limits.ts'
import { isEnsemble, listVoters, memberNamed, nodeWord, zookeeperOn } from '../../../cluster/context/kind.ts'
import { masterNames, type World } from '../../../cluster/context/world.ts'
import { zookeeperData } from '../../../cluster/dcos/service-data.ts'
import { compareMembers } from '../../../cluster/discovery/compare-members.ts'
import { askNode } from '../../../cluster/discovery/node.ts'
import { zookeeperMembers } from '../../../cluster/discovery/zookeeper-members.ts'
import { serverCounters } from '../../../cluster/discovery/zookeeper-server.ts'
import { upkeepOf } from '../../../cluster/ensemble/upkeep.ts'
import { findDisagreementWithout } from '../../../cluster/gates/members-agree.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { adviseOnDisagreement, disagree, formatDisagreement } from '../../../plan/facts/member-comparison.ts'
import { compareNames } from '../../../plan/facts/ranks.ts'
import { type Member, majorityOf } from '../../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../../plan/types.ts'
import { notes } from '../../../plan/words.ts'
import type { RestoreOptions } from '../options.ts'
import { readyForSwap } from '../swap/ready-for-swap.ts'
import { membersReady, sayStandInUnit } from './members-ready.ts'
import { acceptUnhealthyMaster, whoCanFill, wholeRestore } from './who-can-fill.ts'

/**
 * Returns the plan for `restore --only zookeeper --node`.
 * @throws DcosctlError REFUSED if the other servers can't supply the data, or the node's disk is too full
 */
export async function planRebuiltZookeeper(
  world: World,
  node: NodeName,
  accepted: RestoreOptions['accepted'],
): Promise<DcosPlan> {
  refuseUnlessSpare(world, node)
  const members = await settledMembers(world)
  const isAccepted = accepted.some(({ what }) => what === acceptUnhealthyMaster)
  const others = whoCanFill(world, node, members, isAccepted)
  const difference = await describeDifference(world, node, others)
  const leader = members.find(({ stands }) => stands === 'leads')?.name
  const room = await roomFor(world, leader)
  const patience = patienceOf(world.file)
  const word = nodeWord(world)
  const hasNoUnit = isEnsemble(world) && memberNamed(world, node).unit === undefined
  const options = {
    cluster: world.file.cluster,
    node,
    others,
    room,
    accepted,
    patience,
    notes: notes(
      `ZooKeeper on ${node} starts with no data and copies everything from the other ${word}s. No backup is needed${difference ? '' : ', and nothing is lost'}.`,
      difference !== undefined && `Now ${difference}. What only ${node} has is lost.`,
      `ZooKeeper keeps running on ${others.join(' and ')}.${leader === node ? ` ${node} leads now, so they elect a new leader first.` : ''} Until ${node} has caught up, no other ${word} may go down.`,
      `If dcosctl dies before the switch, ${node} starts again with its old data after ${sayDuration(patience.master.within)}.`,
      hasNoUnit && sayStandInUnit([node]),
      `The old data is kept on ${node}, in ${zookeeperOn(world, node).root}/.dcosctl-restore-RUN/old. Delete it once the cluster is healthy. Never put it back.`,
    ),
  }
  if (!isEnsemble(world)) return rebuildZookeeper({ ...options, version: await versionWithRoom(world, node, room) })
  const ready = await membersReady({ ask: 'members-ready', members: [node], room }, world, AbortSignal.timeout(60_000))
  if (!ready.well) throw refused(`ZooKeeper on ${node} can't be rebuilt: ${ready.saw}.`, 'see more:  dcosctl check')
  return rebuildMember({ ...options, hasNoUnit })
}

function refuseUnlessSpare(world: World, node: NodeName): void {
  const restore = `restore a backup:  ${wholeRestore}`
  if (masterNames(world).length === 1)
    throw refused(`${node} is the only ${nodeWord(world)}, so nobody has a copy of its data.`, restore)
  const voters = listVoters(world)
  if (voters.filter(name => name !== node).length < majorityOf(voters.length))
    throw refused(`ZooKeeper on ${node} can't be rebuilt: without it, the others have no quorum.`, restore)
}

/** Returns how the node differs from the others. @throws DcosctlError REFUSED if it is the wrong one to rebuild */
async function describeDifference(
  world: World,
  node: NodeName,
  others: readonly NodeName[],
): Promise<string | undefined> {
  const obstacle = await findDisagreementWithout(world, node, others, 'rebuild')
  if (obstacle)
    throw refused(
      `ZooKeeper on ${node} can't be rebuilt while the others disagree: ${formatDisagreement(obstacle)}.`,
      adviseOnDisagreement(obstacle, obstacle.leader),
    )
  const compared = await compareMembers(world, [...others, node].toSorted(compareNames))
  return disagree(compared) ? formatDisagreement(compared) : undefined
}

/** Seconds that a follower has to catch up before it counts as behind. */
const catchUpTimeoutSeconds = 3

const settledMembers = (world: World): Promise<readonly Member[]> =>
  pollUntil(
    catchUpTimeoutSeconds,
    () => zookeeperMembers(world, masterNames(world)),
    members => members.every(({ stands }) => stands !== 'behind'),
  )

/** A transaction log takes 64 MiB from the start (apache/zookeeper FilePadding.java). */
const emptyLog = 65_536
/** The size of a znode's record in a snapshot, not counting its path and data. */
const perZnode = 100

/**
 * Returns the space for a log and two snapshots, rounded up to a power of two so that a saved plan still matches
 * tomorrow.
 */
async function roomFor(world: World, leader: NodeName | undefined): Promise<number> {
  const bytes = leader === undefined ? 0 : await estimateSnapshotBytes(world, leader)
  return 2 ** Math.ceil(Math.log2(emptyLog + (2 * bytes) / 1024))
}

async function estimateSnapshotBytes(world: World, leader: NodeName): Promise<number> {
  // A standalone ensemble may refuse `mntr`, so use the size of its snapshot file.
  if (isEnsemble(world))
    return (await upkeepOf(await world.hosts.host(leader), memberNamed(world, leader))).snapshotBytes || 0
  const counters = await serverCounters(world, leader)
  const counted = (name: string) => Number(counters.get(name) ?? 0)
  return counted('zk_approximate_data_size') + counted('zk_znode_count') * perZnode
}

/**
 * Checks free space and returns the DC/OS version of this master only, because the others may already be upgraded.
 * @throws DcosctlError REFUSED
 */
async function versionWithRoom(world: World, node: NodeName, room: number): Promise<string> {
  const { version } = await askNode(world, node)
  if (version === undefined)
    throw refused(`${node} runs no version of DC/OS: an upgrade was cut off there.`, 'see:  dcosctl check one-version')
  const asked = { ask: 'ready-for-swap', what: 'zookeeper', masters: [node], version, room } as const
  const { well, saw } = await readyForSwap(asked, world, AbortSignal.timeout(60_000))
  if (well) return version
  const { root } = zookeeperData
  throw refused(
    `ZooKeeper on ${node} can't be rebuilt: ${saw} (${room} KiB are needed).`,
    `if its disk is full, delete the old files in ${root}/transactions/version-2 on ${node}: the other masters have this data`,
  )
}
