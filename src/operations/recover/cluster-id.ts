// Gives a node the cluster's old id back.

import { readScript, withVariables } from '../../base/shell/script.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import { clusterIdFile } from '../../cluster/dcos/master-files.ts'
import { agentUnitsThatReadClusterId } from '../../cluster/dcos/units.ts'
import { fetchNodeStatus } from '../../cluster/discovery/node.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { createNodeScriptHandler } from './node-script-handler.ts'

const script = createNodeScriptHandler<ActionOf<'reset-cluster-id'>>((_, { file }, run) =>
  withVariables(readScript(import.meta, 'scripts/reset-cluster-id.sh'), {
    clusterIdFile: `/${clusterIdFile}`,
    clusterId: file.cluster.id,
    run,
    units: agentUnitsThatReadClusterId.join(' '),
  }),
)

export const resetClusterIdHandler: ActionHandler<'reset-cluster-id'> = {
  /** Asks the agent now, because it takes the temporary id whenever one of those units restarts. */
  async probe(action, ctx, stepContext) {
    const step = await script.probe(action, ctx, stepContext)
    if (step !== 'absent') return step
    const { clusterId = ctx.file.cluster.id } = await fetchNodeStatus(ctx, action.node)
    return clusterId === ctx.file.cluster.id ? 'in-place' : 'absent'
  },
  perform: script.perform,
}
