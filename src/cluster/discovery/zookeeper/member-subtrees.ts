// Compares a subtree across ZooKeeper's members through their client ports, while clients keep writing.

import type { Secret } from '../../../base/secret.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { readAclVersion, readCzxid, readMzxid } from '../../../clients/zookeeper/batch/stat.ts'
import { belongsToQuota, isRestorablePath } from '../../../clients/zookeeper/protected-paths.ts'
import { type WalkedZnode, walkZnodes } from '../../../clients/zookeeper/walk/walk.ts'
import { createChangeTallies, tallyChange } from '../../../formats/zookeeper/changed-znodes.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { digestOf } from '../../../formats/zookeeper/znode-digest.ts'
import { isMajorityGroup, type MemberComparison, sortMemberGroups } from '../../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { listZookeeperVoters } from '../../context/kind.ts'
import { formatDifferences } from './member-trees.ts'
import { withBatchClient } from './zookeeper-batch-client.ts'

export interface SubtreeAgreement extends Omit<MemberComparison, 'notCompared'> {
  /** False if dcosctl may not read all of it. */
  readonly isComplete: boolean
}

/** A znode's creation, data and ACL. Each is judged alone, so that busy data hides neither of the others. */
const aspects: readonly ((znode: WalkedZnode) => string)[] = [
  ({ stat }) => `${readCzxid(stat)}`,
  ({ stat, data }) => `${readMzxid(stat)} ${data && digestOf(data)}`,
  ({ stat, acl }) => `${readAclVersion(stat)} ${JSON.stringify(acl)}`,
]
const describe = (znode: WalkedZnode): readonly string[] => aspects.map(read => read(znode))

/** The aspects of the znodes that a member has. */
type Sample = ReadonlyMap<ByteString, readonly string[]>

/** With three, each member's second sample lies between two of every other member. */
const sampleRounds = 3

/** @throws NodeError, NoZookeeperServerError, ZooKeeperError */
export const compareMemberSubtrees = (
  ctx: ClusterContext,
  names: readonly NodeName[],
  root: ByteString,
  login: { readonly auth?: Secret },
): Promise<SubtreeAgreement> => {
  const openNext = (
    clients: readonly BatchClient[],
    [name, ...rest]: readonly NodeName[],
  ): Promise<SubtreeAgreement> =>
    name === undefined
      ? compare(ctx, clients, root)
      : withBatchClient(ctx, client => openNext([...clients, client], rest), { ...login, masters: [name] })
  return openNext([], names)
}

async function compare(ctx: ClusterContext, clients: readonly BatchClient[], root: ByteString) {
  const { suspects, isComplete } = await findSuspects(clients, root)
  const rounds: (readonly Sample[])[] = []
  while (suspects.length > 0 && rounds.length < sampleRounds)
    rounds.push(await Promise.all(clients.map(client => takeSample(client, suspects))))
  const [first = []] = rounds
  const isSteady = (path: ByteString, aspect: number) =>
    rounds.every(samples => samples.every((each, at) => each.get(path)?.[aspect] === first[at]?.get(path)?.[aspect]))
  const steady = suspects.flatMap(path => {
    const steadyAspects = [...aspects.keys()].filter(aspect => isSteady(path, aspect))
    return steadyAspects.includes(0) ? { path, steadyAspects } : []
  })
  const members = clients.map(({ to: name }, index) => ({
    name,
    states: steady.map(({ path, steadyAspects }) =>
      first[index]
        ?.get(path)
        ?.filter((_, aspect) => steadyAspects.includes(aspect))
        .join(),
    ),
  }))
  const voters = listZookeeperVoters(ctx)
  const groups = sortMemberGroups(
    [...Map.groupBy(members, ({ states }) => JSON.stringify(states)).values()].map(same => {
      const states = same[0]?.states ?? []
      return { members: same.map(({ name }) => name), states, znodes: states.filter(Boolean).length }
    }),
    voters,
  )
  const [main, ...others] = groups
  const differenceTexts = others.map(other => {
    const tallies = createChangeTallies()
    for (const [index, { path }] of steady.entries()) {
      const [expected, found] = [main?.states[index], other.states[index]]
      if (found !== expected)
        tallyChange(tallies[found && expected ? 'modified' : found ? 'created' : 'deleted'], znodeKeyToPath(path))
    }
    return formatDifferences(other.members, main?.members ?? [], tallies)
  })
  const hasMajority = isMajorityGroup(main, voters)
  return { groups: groups.map(group => group.members), hasMajority, differenceTexts, isComplete }
}

/** Returns the znodes that not all members showed alike. The others are forgotten at once. */
async function findSuspects(clients: readonly BatchClient[], root: ByteString) {
  const open = new Map<ByteString, { readonly state: string; readonly shownBy: Set<BatchClient> }>()
  const walks = await Promise.all(
    clients.map(async client =>
      walkZnodes(client, root, {
        hasMultiRead: await client.hasMultiRead(),
        // Each server counts the use of a quota by itself.
        isWanted: path => isRestorablePath(path, client.chroot) && !belongsToQuota(path, client.chroot),
        onZnode(znode) {
          const state = describe(znode).join()
          const entry = open.get(znode.path) ?? { state, shownBy: new Set() }
          if (entry.state === state) entry.shownBy.add(client)
          if (entry.shownBy.size === clients.length) open.delete(znode.path)
          else open.set(znode.path, entry)
        },
      }),
    ),
  )
  return { suspects: [...open.keys()], isComplete: walks.every(({ unreadable }) => unreadable.length === 0) }
}

async function takeSample(client: BatchClient, paths: readonly ByteString[]): Promise<Sample> {
  const sample = new Map<ByteString, readonly string[]>()
  await client.sync()
  await walkZnodes(client, paths, { isShallow: true, onZnode: znode => sample.set(znode.path, describe(znode)) })
  return sample
}
