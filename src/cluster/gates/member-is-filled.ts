// Checks that a rebuilt ZooKeeper server has caught up and has its own id.

import { findOddMembers, formatDisagreement } from '../../plan/facts/member-comparison.ts'
import { troubleAmong } from '../../plan/facts/zookeeper-members.ts'
import { isEnsemble, zookeeperLogsOn } from '../context/kind.ts'
import type { World } from '../context/world.ts'
import { zookeeperData, zookeeperIdFile } from '../dcos/service-data.ts'
import { compareMemberCounts } from '../discovery/compare-members.ts'
import { zookeeperMembers } from '../discovery/zookeeper-members.ts'
import { serverCounters } from '../discovery/zookeeper-server.ts'
import type { Ask } from './checker.ts'

export const memberIsFilled: Ask<'member-is-filled'> = async ({ node, others }, world) => {
  const members = await zookeeperMembers(world, [node, ...others])
  const leader = members.find(({ stands }) => stands === 'leads')?.name
  // Skip these checks for an ensemble: its members' ids are verified at login, and they may refuse `mntr`.
  const ofMaster = async () =>
    isEnsemble(world) ? undefined : ((await idProblem(world, node, others)) ?? missingFollowers(world, leader, others))
  const trouble = troubleAmong(members) ?? (await ofMaster()) ?? (await findOtherData(world, node, others))
  const wanted = `${node} in the quorum, with the data of ${others.join(' and ')}`
  if (trouble === undefined) {
    return { well: true, saw: leader === node ? `${node} leads` : `${node} follows ${leader} and is in sync`, wanted }
  }
  return { well: false, saw: trouble, wanted, remedy: `see why:  ${zookeeperLogsOn(world, node)}` }
}

async function findOtherData(world: World, node: string, others: readonly string[]): Promise<string | undefined> {
  const compared = await compareMemberCounts(world, [node, ...others])
  return findOddMembers(compared).includes(node) ? formatDisagreement(compared) : undefined
}

/** Returns a problem if too few followers receive new writes from the leader. */
async function missingFollowers(
  world: World,
  leader: string | undefined,
  { length }: readonly string[],
): Promise<string | undefined> {
  const counters = leader === undefined ? undefined : await serverCounters(world, leader)
  const synced = Number(counters?.get('zk_synced_followers') ?? length)
  return synced >= length ? undefined : `${leader} has ${synced} synced followers, not ${length}`
}

async function idProblem(world: World, node: string, others: readonly string[]): Promise<string | undefined> {
  const [id, ...taken] = await Promise.all([node, ...others].map(name => idOf(world, name)))
  if (!id) return `${node} has no id in ${zookeeperIdFile}`
  const twin = others[taken.indexOf(id)]
  return twin === undefined ? undefined : `${node} and ${twin} have the same id, ${id}`
}

async function idOf({ hosts }: World, node: string): Promise<string> {
  const host = await hosts.host(node)
  const options = { purpose: "reading ZooKeeper's id", as: zookeeperData, args: [zookeeperIdFile], timeoutMs: 15_000 }
  return (await host.run('head -c 20 "$1"', options)).stdout.trim()
}
