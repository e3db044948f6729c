// Keeps a local list of agents on which a run has left a running step or an old version. A large cluster has too many
// agents to ask them all each time.
import { z } from 'zod'
import { errorMessage } from '../../../base/errors.ts'
import type { NodeName } from '../../../plan/types.ts'
import { nodeNameSchema } from '../../../plan/values.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { MeasurementHistoryFile } from '../../context/history-file.ts'

const watched = new MeasurementHistoryFile(
  'watched-agents.jsonl',
  z.object({ at: z.string(), agents: z.array(nodeNameSchema) }),
  1024 * 1024,
)

/**
 * Returns the agents on which a run has left a running step or an old version. Mesos may no longer list some of them.
 */
export const readAgentsNeedingAttention = async ({
  file,
}: Pick<ClusterContext, 'file'>): Promise<readonly NodeName[]> =>
  (await watched.read(process.env, file.cluster.name)).at(-1)?.agents ?? []

/**
 * Updates the local list of agents on which a run has left a running step or an old version. The list is only a hint,
 * so a failure is just a warning.
 */
export async function updateAgentsNeedingAttention(
  ctx: Pick<ClusterContext, 'file'>,
  { add, remove = [] }: { readonly add: readonly NodeName[]; readonly remove?: readonly NodeName[] },
): Promise<void> {
  try {
    const previousAgentNames = await readAgentsNeedingAttention(ctx)
    const removedNames = new Set(remove)
    const updatedNames = [...new Set([...previousAgentNames.filter(agentName => !removedNames.has(agentName)), ...add])]
    if (updatedNames.join() === previousAgentNames.join()) return
    await watched.record(process.env, ctx.file.cluster.name, { at: new Date().toISOString(), agents: updatedNames })
  } catch (error) {
    process.emitWarning(`\`dcosctl status\` may not name all agents that need attention: ${errorMessage(error)}`)
  }
}
