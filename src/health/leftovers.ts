// Finds what runs left on nodes, for `status`: steps that still run, and outdated agents.
import { mapParallel, nodesAtOnce } from '../base/parallel.ts'
import { masterVersion } from '../clients/mesos/master.ts'
import { masterNames, type World } from '../cluster/context/world.ts'
import type { NodeStatus } from '../cluster/dcos/node.ts'
import { discoverAgents, leadingMesos } from '../cluster/discovery/mesos-leader.ts'
import { askNode } from '../cluster/discovery/node.ts'
import { findRunningSteps, type StepOnNode } from '../cluster/discovery/running-steps.ts'
import { readWatchedAgents } from '../cluster/discovery/watched-agents.ts'
import type { NodeName } from '../plan/types.ts'

export interface Leftovers {
  readonly steps: readonly StepOnNode[]
  /** Agents whose version or configuration differs from the one that all masters share. */
  readonly behind: readonly { readonly node: NodeName; readonly version: string; readonly ofMasters: string }[]
}

interface Answered {
  readonly node: NodeName
  readonly status: NodeStatus
}

/** Returns the status of each node. Nodes that don't answer are skipped; other parts of `status` report them. */
const askEach = async (world: World, nodes: readonly NodeName[]): Promise<readonly Answered[]> =>
  (
    await mapParallel(nodes, nodesAtOnce, node =>
      askNode(world, node).then(
        status => [{ node, status }],
        () => [],
      ),
    )
  ).flat()

const stepsOn = async (world: World, nodes: readonly Answered[]): Promise<readonly StepOnNode[]> =>
  (
    await findRunningSteps(
      world,
      nodes.flatMap(({ node, status }) => (status.hasOpenStep ? [node] : [])),
    )
  ).steps

/** Finds running steps on one master. Each is queried separately, so that a hung master doesn't hide the others. */
export const findStepOn = async (world: World, master: NodeName): Promise<readonly StepOnNode[]> =>
  stepsOn(world, await askEach(world, [master]))

const maxAgents = 50

/**
 * Queries only suspicious agents: those noted by a run on this host, and those whose Mesos version differs from the
 * leader's.
 */
export async function findLeftoversOnAgents(world: World, inRun: readonly NodeName[]): Promise<Leftovers> {
  const [listed, watched, mesos] = await Promise.all([
    discoverAgents(world),
    readWatchedAgents(world),
    leadingMesos(world).then(masterVersion),
  ])
  const up = listed.filter(({ standing }) => standing !== 'not active')
  const known = new Set(listed.map(({ name }) => name))
  const odd = up.flatMap(({ name, version }) => (version !== undefined && version !== mesos ? [name] : []))
  const chosen = [...new Set([...inRun, ...watched, ...odd])].filter(name => known.has(name)).slice(0, maxAgents)
  if (chosen.length === 0) return { steps: [], behind: [] }
  const [agents, masters] = await Promise.all([askEach(world, chosen), askEach(world, masterNames(world))])
  return { steps: await stepsOn(world, agents), behind: findBehind(agents, masters) }
}

function findBehind(agents: readonly Answered[], masters: readonly Answered[]): Leftovers['behind'] {
  const model = masters[0]?.status
  const isSame = ({ status }: Answered) => status.version === model?.version && status.packages === model?.packages
  const ofMasters = model?.version
  if (ofMasters === undefined || !masters.every(isSame)) return []
  return agents
    .filter(agent => !isSame(agent) && !agent.status.brokenSwap)
    .map(({ node, status }) => ({ node, version: status.version ?? 'an unknown version', ofMasters }))
}
