// Checks that a rebuilt ZooKeeper server has caught up and has its own id.

import { findDivergedMembers, formatDisagreement } from '../../plan/facts/member-comparison.ts'
import { findQuorumProblem } from '../../plan/facts/zookeeper-members.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { buildZookeeperLogsCommand, isEnsemble } from '../context/kind.ts'
import { zookeeperDataLocation, zookeeperIdFile } from '../dcos/service-data.ts'
import { compareMemberCounts } from '../discovery/compare-members.ts'
import { fetchZookeeperMembers } from '../discovery/zookeeper-members.ts'
import { fetchZookeeperCounters } from '../discovery/zookeeper-server.ts'
import type { GateCheck } from './checker.ts'

export const memberSyncedCheck: GateCheck<'member-is-filled'> = async ({ node, others }, ctx) => {
  const members = await fetchZookeeperMembers(ctx, [node, ...others])
  const leader = members.find(({ stands }) => stands === 'leads')?.name
  // Skip these checks for an ensemble: its members' ids are verified at login, and they may refuse `mntr`.
  const ofMaster = async () =>
    isEnsemble(ctx)
      ? undefined
      : ((await findIdProblem(ctx, node, others)) ?? findMissingFollowers(ctx, leader, others))
  const trouble = findQuorumProblem(members) ?? (await ofMaster()) ?? (await findDataMismatch(ctx, node, others))
  const wanted = `${node} in the quorum, with the data of ${others.join(' and ')}`
  if (trouble === undefined) {
    return { well: true, saw: leader === node ? `${node} leads` : `${node} follows ${leader} and is in sync`, wanted }
  }
  return { well: false, saw: trouble, wanted, remedy: `see why:  ${buildZookeeperLogsCommand(ctx, node)}` }
}

async function findDataMismatch(
  ctx: ClusterContext,
  node: string,
  others: readonly string[],
): Promise<string | undefined> {
  const compared = await compareMemberCounts(ctx, [node, ...others])
  return findDivergedMembers(compared).includes(node) ? formatDisagreement(compared) : undefined
}

/** Returns a problem if too few followers receive new writes from the leader. */
async function findMissingFollowers(
  ctx: ClusterContext,
  leader: string | undefined,
  { length }: readonly string[],
): Promise<string | undefined> {
  const counters = leader === undefined ? undefined : await fetchZookeeperCounters(ctx, leader)
  const synced = Number(counters?.get('zk_synced_followers') ?? length)
  return synced >= length ? undefined : `${leader} has ${synced} synced followers, not ${length}`
}

async function findIdProblem(
  ctx: ClusterContext,
  node: string,
  others: readonly string[],
): Promise<string | undefined> {
  const [id, ...taken] = await Promise.all([node, ...others].map(name => readServerId(ctx, name)))
  if (!id) return `${node} has no id in ${zookeeperIdFile}`
  const twin = others[taken.indexOf(id)]
  return twin === undefined ? undefined : `${node} and ${twin} have the same id, ${id}`
}

async function readServerId({ hosts }: ClusterContext, node: string): Promise<string> {
  const host = await hosts.host(node)
  const options = {
    purpose: "reading ZooKeeper's id",
    as: zookeeperDataLocation,
    args: [zookeeperIdFile],
    timeoutMs: 15_000,
  }
  return (await host.run('head -c 20 "$1"', options)).stdout.trim()
}
