// Checks that the masters form one healthy etcd cluster, from the data that this run has restored.

import { errorMessage } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { buildNodeLogsCommand } from '../../../cluster/dcos/units.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { checkEveryNode, formatNOfNNodes } from '../../../cluster/gates/every-node.ts'
import type { NodeName } from '../../../plan/types.ts'
import { readSwapStates } from '../swap/masters.ts'
import { countOnlyFlags, readEtcdRange } from './live-etcd.ts'
import { parseStagedEtcd } from './stage-etcd-data.ts'

export const etcdRestoredCheck: GateCheck<'etcd-restored'> = ({ masters }, ctx, { run }) => {
  const runId = run.run
  if (runId === undefined) throw new Error('etcd-restored can only be asked in a run')
  const verdictWording = {
    passText: `on ${formatNOfNNodes(masters, 'master')}`,
    expected: 'one healthy etcd cluster with the restored keys',
    suggestion: (node: NodeName) => suggest`see why:  ${buildNodeLogsCommand('etcd', node)}`,
  }
  return checkEveryNode(masters, verdictWording, node => findProblem(ctx, node, runId))
}

async function findProblem(ctx: ClusterContext, node: NodeName, runId: string): Promise<string | undefined> {
  const [swapState] = await readSwapStates(ctx, [node], 'etcd', runId)
  const staged = swapState?.hasCommitMark ? parseStagedEtcd(swapState.laid) : undefined
  if (!staged) return 'lacks the restored data'
  // A read goes through the leader, so it succeeds only on a member that is part of a quorum.
  const liveKeyRange = await readEtcdRange(ctx, node, ...countOnlyFlags)
  if (liveKeyRange.clusterId !== staged.clusterId) return 'is a member of another etcd cluster than the restored one'
  if (liveKeyRange.revision < staged.revision)
    return `is at revision ${liveKeyRange.revision}, before the restored ${staged.revision}`
  // Clients may have written since, so count the keys as they were at the restored revision.
  const then = await readEtcdRange(ctx, node, ...countOnlyFlags, `--rev=${staged.revision}`).catch((error: unknown) => {
    if (errorMessage(error).includes('has been compacted')) return undefined
    throw error
  })
  if (then && then.keyCount !== staged.keys) return `has ${then.keyCount} keys instead of the restored ${staged.keys}`
  return undefined
}
