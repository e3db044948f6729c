// Finds the running steps that matter before an agent goes down, without asking every agent each time.
import type { NodeName } from '../plan/types.ts'
import { masterNames, type World } from '../world/world.ts'
import { nodesWithOpenStep } from './node.ts'
import { findRunningSteps, type StepOnNode } from './running-steps.ts'
import { someAgents } from './some-agents.ts'
import { readWatchedAgents, updateWatchedAgents } from './watched-agents.ts'

/** By node: the step that it ran when it last answered. A run holds the lock, so no other run starts one meanwhile. */
const lastAnswers = new WeakMap<World['hosts'], Map<NodeName, StepOnNode | undefined>>()

/**
 * The first call asks the masters, the sampled agents, and agents that are known for a step. Later calls ask again
 * only where a step ran or no answer came. A step counts until its node says that it has ended.
 * @param agents `again`: also asked, since this run may have left a step there. `up`: others are never asked
 */
export async function findBusyNodes(
  world: World,
  agents: { readonly again: readonly NodeName[]; readonly up: ReadonlySet<NodeName> },
): Promise<readonly StepOnNode[]> {
  const masters = masterNames(world)
  const known = lastAnswers.get(world.hosts) ?? new Map<NodeName, StepOnNode | undefined>()
  const first = lastAnswers.has(world.hosts) ? [] : await likelyBusy(world)
  const open = [...known].flatMap(([node, step]) => (step ? [node] : []))
  const asked = [...new Set([...masters.filter(node => !known.has(node)), ...first, ...open, ...agents.again])].filter(
    node => masters.includes(node) || (agents.up.has(node) && world.nodes.has(node)),
  )
  const { steps, unknown } = await findRunningSteps(world, asked)
  for (const node of asked) if (!unknown.some(each => each.node === node)) known.set(node, undefined)
  for (const step of steps) known.set(step.node, step)
  lastAnswers.set(world.hosts, known)
  const add = steps.flatMap(({ node }) => (masters.includes(node) || open.includes(node) ? [] : [node]))
  if (add.length > 0) await updateWatchedAgents(world, { add })
  return [...known.values()].filter(step => step !== undefined)
}

async function likelyBusy(world: World): Promise<readonly NodeName[]> {
  const [{ agents }, watched] = await Promise.all([someAgents(world), readWatchedAgents(world)])
  return [...agents.map(({ name }) => name), ...watched, ...nodesWithOpenStep(world)]
}
