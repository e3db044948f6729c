// Plans to rebuild ZooKeeper on one master from the others.

import { rebuildZookeeper } from '../../../runbooks/rebuild-zookeeper.ts'
import { refused } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import type { Member } from '../../cluster/zookeeper-members.ts'
import { sayDuration } from '../../config/duration.ts'
import { patienceOf } from '../../config/time-limits.ts'
import { zookeeperData } from '../../dcos/service-data.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { NodeName } from '../../plan/types.ts'
import { askNode } from '../../survey/node.ts'
import { zookeeperMembers } from '../../survey/zookeeper-members.ts'
import { serverCounters } from '../../survey/zookeeper-server.ts'
import { masterNames, type World } from '../../world/world.ts'
import type { RestoreOptions } from '../options.ts'
import { readyForSwap } from '../swap/ready-for-swap.ts'
import { acceptUnhealthyMaster, whoCanFill, wholeRestore } from './who-can-fill.ts'

/** @throws DcosctlError REFUSED if the others can't fill it, or its disk is too full */
export async function planRebuiltZookeeper(
  world: World,
  node: NodeName,
  accepted: RestoreOptions['accepted'],
): Promise<DcosPlan> {
  if (masterNames(world).length === 1)
    throw refused(`${node} is the only master, so nobody has a copy of its data.`, `restore a backup:  ${wholeRestore}`)
  const members = await settledMembers(world)
  const isAccepted = accepted.some(({ what }) => what === acceptUnhealthyMaster)
  const others = whoCanFill(node, members, isAccepted)
  const room = await roomFor(world, members)
  const version = await versionWithRoom(world, node, room)
  const patience = patienceOf(world.file)
  const leads = members.some(({ name, stands }) => name === node && stands === 'leads')
  return rebuildZookeeper({
    cluster: world.file.cluster,
    node,
    others,
    version,
    room,
    accepted,
    patience,
    notes: [
      `ZooKeeper on ${node} starts with no data and copies everything from the other masters. No backup is needed, and nothing is lost.`,
      `ZooKeeper keeps running on ${others.join(' and ')}.${leads ? ` ${node} leads now, so they elect a new leader first.` : ''} Until ${node} has caught up, no other master may go down.`,
      `If dcosctl dies before the switch, ${node} starts again with its old data after ${sayDuration(patience.master.within)}.`,
      `The old data is kept on ${node}, in ${zookeeperData.root}/.dcosctl-restore-RUN/old. Delete it once the cluster is healthy. Never put it back.`,
    ],
  })
}

/** Seconds that a follower has to catch up before it counts as behind. */
const catchesUpWithin = 3

const settledMembers = (world: World): Promise<readonly Member[]> =>
  pollUntil(
    catchesUpWithin,
    () => zookeeperMembers(world, masterNames(world)),
    members => members.every(({ stands }) => stands !== 'behind'),
  )

/** KiB. A transaction log takes 64 MiB from the start (apache/zookeeper FilePadding.java). */
const emptyLog = 65_536
/** Bytes of a znode's record in a snapshot, beside its path and data. */
const perZnode = 100

/** KiB for a log and two snapshots. A power of two, so that a saved plan still fits tomorrow. */
async function roomFor(world: World, members: readonly Member[]): Promise<number> {
  const leader = members.find(({ stands }) => stands === 'leads')
  const counters = leader && (await serverCounters(world, leader.name))
  const counted = (name: string) => Number(counters?.get(name) ?? 0)
  const data = counted('zk_approximate_data_size') + counted('zk_znode_count') * perZnode
  return 2 ** Math.ceil(Math.log2(emptyLog + (2 * data) / 1024))
}

/**
 * Checks only this master, because the others may be upgraded already. @throws DcosctlError REFUSED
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
