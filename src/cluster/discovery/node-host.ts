// Collects facts about a node's host over SSH.

import { failureOf, ScriptFailed } from '../../clients/ssh/errors.ts'
import { probeSteps } from '../../clients/ssh/node-step.ts'
import type { NodeName } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { hostBasicsScript, type NodeHost, nodeHostScript, readNodeHost } from '../dcos/node-host.ts'
import { askAsRoot } from './node.ts'

/** Reading the journals alone may take 40 s. */
const scriptTimeoutMs = 57_000

/** @throws the same errors as `runAsRootOnNode` */
export async function nodeHost(world: Pick<World, 'hosts' | 'file'>, name: NodeName): Promise<NodeHost> {
  const { masters } = world.file
  // Measure latency only between masters. An agent's distance from them does not matter.
  const isMaster = masters.some(master => master.name === name)
  const others = isMaster ? masters.flatMap(master => (master.name === name ? [] : [master.address])) : []
  return readNodeHost(
    await askAsRoot(world, name, nodeHostScript, {
      purpose: 'inspecting the host',
      args: others,
      timeoutMs: scriptTimeoutMs,
    }),
  )
}

/**
 * A quick version that reads only the clock, disks, packages and IAM database.
 * @throws the same errors as `runAsRootOnNode`
 */
export const hostBasics = async (world: Pick<World, 'hosts'>, name: NodeName): Promise<NodeHost> =>
  readNodeHost(
    await askAsRoot(world, name, hostBasicsScript, { purpose: 'inspecting the host', timeoutMs: scriptTimeoutMs }),
  )

/**
 * Returns why steps can't run on this node, or undefined if they can.
 * @throws connection errors
 */
export async function findStepProblem({ hosts }: Pick<World, 'hosts'>, name: NodeName): Promise<string | undefined> {
  try {
    await probeSteps(await hosts.host(name))
    return undefined
  } catch (error) {
    if (error instanceof ScriptFailed) return failureOf(error)
    throw error
  }
}
