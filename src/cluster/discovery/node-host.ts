// Asks a node over SSH what its host is like.

import { failureOf, ScriptFailed } from '../../clients/ssh/errors.ts'
import { probeSteps } from '../../clients/ssh/node-step.ts'
import type { NodeName } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { hostBasicsScript, type NodeHost, nodeHostScript, readNodeHost } from '../dcos/node-host.ts'
import { askAsRoot } from './node.ts'

/** Its journals alone may take 40 s. */
const scriptTimeoutMs = 57_000

/** @throws as `askAsRoot` */
export async function nodeHost(world: Pick<World, 'hosts' | 'file'>, name: NodeName): Promise<NodeHost> {
  const { masters } = world.file
  // How far the masters are from each other matters, not how far an agent is from them.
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

/** Only clock, disks, packages and IAM database, at once. @throws as `askAsRoot` */
export const hostBasics = async (world: Pick<World, 'hosts'>, name: NodeName): Promise<NodeHost> =>
  readNodeHost(
    await askAsRoot(world, name, hostBasicsScript, { purpose: 'inspecting the host', timeoutMs: scriptTimeoutMs }),
  )

/** Returns why no step of a run would work on this node, if none would. @throws errors of the connection */
export async function findStepProblem({ hosts }: Pick<World, 'hosts'>, name: NodeName): Promise<string | undefined> {
  try {
    await probeSteps(await hosts.host(name))
    return undefined
  } catch (error) {
    if (error instanceof ScriptFailed) return failureOf(error)
    throw error
  }
}
