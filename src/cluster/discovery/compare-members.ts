// Finds out whether ZooKeeper's members have the same data. Read-only.
import { setTimeout as pause } from 'node:timers/promises'
import { because } from '../../base/errors.ts'
import { outputOf } from '../../clients/ssh/output-of.ts'
import { leads } from '../../clients/zookeeper/session/four-letter.ts'
import { fileEdgesScript, findDoubtInEdges } from '../../formats/zookeeper/file-edges.ts'
import { hasTreeDigest } from '../../formats/zookeeper/tree-digest.ts'
import { type CountRound, type CountSample, compareCounts } from '../../plan/facts/compare-counts.ts'
import { disagree, type MemberComparison, type NotCompared } from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'
import { listVoters, zookeeperOn } from '../context/kind.ts'
import type { World } from '../context/world.ts'
import { inDataFolders } from './in-data-folders.ts'
import type { TreeComparison } from './member-trees.ts'
import { rememberOddMembers } from './odd-members.ts'
import { serverCounters, serverState } from './zookeeper-server.ts'

type Hosts = Pick<World, 'hosts' | 'file'>

export interface ComparedMembers extends MemberComparison {
  readonly leader: NodeName | undefined
  /** The members that answered and are serving requests. */
  readonly serving: readonly Pick<CountSample, 'name' | 'version'>[]
}

export interface DeepComparison extends ComparedMembers {
  readonly ofFiles: TreeComparison
}

/** Idle members need only one round. */
const maxRounds = 10
const maxRoundsIfSuspicious = 40
/** Long enough for a server to finish the transaction that it was applying. */
const suspiciousPauseMs = 50

/** Compares the members' znode counts, using only `srvr`. Misses a write that left the count unchanged. */
export async function compareMemberCounts(world: Hosts, names: readonly NodeName[]): Promise<ComparedMembers> {
  const rounds: CountRound[] = []
  const silent: NotCompared[] = []
  for (let asked = names; ; ) {
    const answers = await Promise.all(asked.map(name => sampleCount(world, name)))
    const round = answers.flatMap(answer => ('why' in answer ? [] : [answer]))
    silent.push(...answers.flatMap(answer => ('why' in answer ? [answer] : [])))
    asked = round.map(({ name }) => name)
    rounds.push(round)
    const ofServing = rounds.map(samples => samples.filter(({ name }) => asked.includes(name)))
    const { isSuspicious, ...comparison } = compareCounts(ofServing, listVoters(world))
    if (comparison.notCompared.length === 0 || rounds.length >= (isSuspicious ? maxRoundsIfSuspicious : maxRounds)) {
      const notCompared = [...silent, ...comparison.notCompared]
      const leader = round.find(({ isLeader }) => isLeader)?.name
      return rememberOddMembers(world, { ...comparison, notCompared, leader, serving: round })
    }
    if (isSuspicious) await pause(suspiciousPauseMs)
  }
}

async function sampleCount(world: Hosts, name: NodeName): Promise<CountSample | NotCompared> {
  try {
    const { mode, zxid, znodes, version } = await serverState(world, name)
    if (mode === 'read-only') return { name, why: 'it is out of the quorum' }
    if (znodes === undefined) return { name, why: 'it does not report its number of znodes' }
    return { name, zxid, znodes, version, isLeader: leads(mode) }
  } catch (error) {
    return { name, why: because(error) }
  }
}

/** Limits the time for copying files when the user did not ask for a deep comparison. */
const copyTimeoutMs = 30_000

/**
 * Compares the znode counts and, from ZooKeeper 3.6 on, the tree digests. A digest mismatch doesn't say who is right
 * and stays in the files after a repair, so it only triggers a comparison of the trees.
 */
export async function compareMembers(world: Hosts, names: readonly NodeName[]): Promise<ComparedMembers> {
  const counts = await compareMemberCounts(world, names)
  if (disagree(counts) || counts.serving.length < 2) return counts
  const withDigest = counts.serving.filter(({ version }) => hasTreeDigest(version))
  const doubts = (await Promise.all(withDigest.map(({ name }) => findDigestDoubt(world, name)))).flat()
  if (doubts.length === 0) return counts
  const trees = await addTrees(world, counts, AbortSignal.timeout(copyTimeoutMs))
  const notCompared = trees.notCompared.map(({ name, why }) => {
    const doubt = doubts.find(each => each.name === name)
    return { name, why: doubt ? `${doubt.why}, and ${why}` : why }
  })
  return { ...trees, notCompared }
}

/** Copies the files of every member, and compares each znode. */
export const compareMembersDeeply = async (
  world: Hosts,
  names: readonly NodeName[],
  signal?: AbortSignal,
): Promise<DeepComparison> => addTrees(world, await compareMemberCounts(world, names), signal)

/**
 * Adds a comparison of the members' files. A difference in the counts stands even if the files don't show it, because
 * the counts come from the servers' memory.
 */
async function addTrees(world: Hosts, counts: ComparedMembers, signal?: AbortSignal): Promise<DeepComparison> {
  const { compareTrees } = await import('./member-trees.ts')
  const names = counts.serving.map(({ name }) => name)
  const ofFiles = await compareTrees(world, names, signal)
  if (disagree(counts) && (!disagree(ofFiles) || ofFiles.notCompared.length > 0)) return { ...counts, ofFiles }
  const silent = counts.notCompared.filter(({ name }) => !names.includes(name))
  return rememberOddMembers(world, { ...counts, ...ofFiles, ofFiles, notCompared: [...silent, ...ofFiles.notCompared] })
}

/**
 * Looks for signs of a digest mismatch. A source that can't be read is ignored, since `mntr` is refused by default and
 * the files need sudo.
 */
async function findDigestDoubt(world: Hosts, name: NodeName): Promise<readonly NotCompared[]> {
  const inCounters = async () =>
    Number((await serverCounters(world, name)).get('zk_digest_mismatches_count')) > 0
      ? 'it reports digest mismatches'
      : undefined
  const inFiles = async () => {
    const server = zookeeperOn(world, name)
    const script = inDataFolders(server, fileEdgesScript)
    const options = { as: server, args: [server.root], timeoutMs: 15_000 }
    return findDoubtInEdges(await outputOf(await world.hosts.host(name), 'reading its tree digest', script, options))
  }
  const found = await Promise.allSettled([inCounters(), inFiles()])
  return found.flatMap(one => (one.status === 'fulfilled' && one.value !== undefined ? [{ name, why: one.value }] : []))
}
