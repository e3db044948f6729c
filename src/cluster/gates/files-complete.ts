// Blocks stopping a ZooKeeper server that has a part of its tree only in its memory.

import { pollUntil } from '../../base/poll.ts'
import { afterAbandoningRun } from '../../base/text/suggestion.ts'
import { isLeaderMode, type ZookeeperServerState } from '../../clients/zookeeper/session/four-letter.ts'
import {
  formatIncompleteFiles,
  suggestRewritingFiles,
  type UncomparedMember,
} from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { checkMemberFiles } from '../discovery/member-files.ts'
import { isConnectionFailure } from '../discovery/outage.ts'
import { AwaitingQuorumError, fetchZookeeperState } from '../discovery/zookeeper-server.ts'
import type { GateCheck } from './checker.ts'

const electionSeconds = 3

/** @throws the error of a node that can't be reached */
async function fetchStateIfServing(ctx: ClusterContext, name: NodeName): Promise<ZookeeperServerState | undefined> {
  const ask = () =>
    fetchZookeeperState(ctx, name).then(
      state => ({ state, error: undefined }),
      (error: unknown) => ({ state: undefined, error }),
    )
  const { state, error } = await pollUntil(
    electionSeconds,
    ask,
    answer => !(answer.error instanceof AwaitingQuorumError),
  )
  if (isConnectionFailure(error)) throw error
  return state
}

/** Passes for a server that does not serve, since a restart may be its repair. The other gates judge that. */
export const filesCompleteCheck: GateCheck<'files-complete'> = async ({ members }, ctx, signal) => {
  const wanted = 'files that make the tree that is served'
  const incomplete: UncomparedMember[] = []
  const doubts: string[] = []
  const seen: string[] = []
  let leader: NodeName | undefined
  for (const name of members) {
    const served = await fetchStateIfServing(ctx, name)
    if (served && isLeaderMode(served.mode)) leader = name
    const verdict = served && (await checkMemberFiles(ctx, name, { served, signal }))
    if (verdict?.answer === 'no') incomplete.push({ name, reason: verdict.reason })
    else if (verdict?.answer === 'unknown')
      doubts.push(`the files of ${name} could not be compared with the tree that it serves: ${verdict.reason}`)
    else seen.push(verdict ? `${name} has them` : `${name} does not serve`)
  }
  if (incomplete.length === 0)
    return {
      well: true,
      saw: [...seen, ...doubts].join('; '),
      wanted,
      ...(doubts[0] && { warning: doubts.join('; ') }),
    }
  const remedy = afterAbandoningRun(suggestRewritingFiles(incomplete, leader))
  return { well: false, saw: formatIncompleteFiles(incomplete), wanted, remedy }
}
