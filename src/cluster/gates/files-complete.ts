// Blocks stopping a ZooKeeper server that has a part of its tree only in its memory.

import { errorMessage } from '../../base/errors.ts'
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
import { isConnectionFailure, provesServiceDown } from '../discovery/outage.ts'
import { AwaitingQuorumError, fetchZookeeperState } from '../discovery/zookeeper-server.ts'
import type { GateCheck } from './checker.ts'

const electionSeconds = 3

/** Returns nothing for a server that is known not to serve. */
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
  if (!state && !provesServiceDown(error)) throw error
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
    const verdict = await fetchStateIfServing(ctx, name).then(
      served => {
        if (served && isLeaderMode(served.mode)) leader = name
        return served && checkMemberFiles(ctx, name, { served, signal })
      },
      (error: unknown) => {
        if (isConnectionFailure(error)) throw error
        return { answer: 'unknown', reason: errorMessage(error) } as const
      },
    )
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
