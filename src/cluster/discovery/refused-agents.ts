// Finds running agents that Mesos refuses, because they were marked gone or their attributes changed.

import { Failed } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import { registryOf } from '../../clients/mesos/registry.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { isAddress } from '../../plan/facts/node-name.ts'
import type { NodeName } from '../../plan/types.ts'
import { plainName } from '../../plan/values.ts'
import type { World } from '../context/world.ts'
import { agentRefusalScript, readAgentOnDisk, setBack } from '../dcos/agent-refusal.ts'
import { asRootOn } from '../dcos/units.ts'
import { leadingMesos } from './mesos-leader.ts'
import { askAsRoot } from './node.ts'

export interface RefusedAgent {
  readonly node: NodeName
  readonly why: string
  /** A suggestion for getting the agent to join again. */
  readonly remedy: string
}

/** The number is limited because a login to a host that is off takes long, and gates poll every few seconds. */
const mostAsked = 10
const requestTimeoutMs = 10_000

/** @param missing the agents that are not active. Hosts that can't be asked are left out of the result. */
export async function refusedAgents(world: World, missing: readonly NodeName[]): Promise<readonly RefusedAgent[]> {
  const known = missing.flatMap(name => {
    const address = world.nodes.get(name)?.address ?? addressIn(world.file, name)
    return address === undefined ? [] : [{ name, address }]
  })
  if (known.length === 0) return []
  world.addAgents(known)
  const asked = known.slice(0, mostAsked).map(({ name }) => name)
  const { gone } = await registryOf(await leadingMesos(world))
  const found = await mapParallel(asked, nodesAtOnce, async node => {
    const answer = askAsRoot(world, node, agentRefusalScript, {
      purpose: 'asking why the agent is refused',
      timeoutMs: requestTimeoutMs,
    }).then(readAgentOnDisk)
    const late = () => new Failed(`${node} did not answer`)
    return { node, disk: await withTimeLimit(requestTimeoutMs, answer, late).catch(() => undefined) }
  })
  return found.flatMap(({ node, disk }): readonly RefusedAgent[] => {
    const marked = gone.find(({ id }) => id === disk?.id)
    if (disk && marked) {
      const why = `Mesos refuses ${node}: its id ${plainName(marked.id)} was marked gone at ${marked.since.slice(0, 16)}Z`
      return [
        { node, why, remedy: `let it join with a new id:  ${asRootOn([node], `rm ${quoteIfNeeded(disk.latest)}`)}` },
      ]
    }
    if (!disk?.isChanged) return []
    const why = `${node} does not start: its attributes or resources were changed`
    return [{ node, why, remedy: `on ${node}, set them as they were:  ${setBack}` }]
  })
}

const addressIn = ({ nodes }: World['file'], name: NodeName): string | undefined =>
  isAddress(name) ? name : Object.keys(nodes).find(address => nodes[address]?.name === name)

/** Returns the agents that the cluster file names but Mesos does not list. */
export const absentAgents = (world: World, listed: readonly NodeName[]): readonly NodeName[] =>
  Object.values(world.file.nodes).flatMap(({ name }) => (name === undefined || listed.includes(name) ? [] : [name]))
