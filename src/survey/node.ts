// Asks a node over SSH: by any script, or for its version, role and identity.

import { Failed, refused } from '../base/errors.ts'
import { type NodeStatus, nodeScript, readNode } from '../dcos/node.ts'
import type { NodeName } from '../plan/types.ts'
import { failureOf } from '../ssh/errors.ts'
import type { RunOptions } from '../ssh/host.ts'
import type { World } from '../world/world.ts'

const scriptWithin = 30_000

/** What a script prints that root runs there. @throws Failed saying why it could not, and errors of the connection */
export async function askAsRoot(
  { hosts }: Pick<World, 'hosts'>,
  node: NodeName,
  script: string,
  options: Omit<RunOptions, 'as'>,
): Promise<string> {
  const host = await hosts.host(node)
  const ran = await host.run(script, { as: 'root', ...options })
  if (ran.exit === 0) return ran.stdout
  throw new Failed(failureOf(ran))
}

/** @throws DcosctlError REFUSED with the node's name if the script fails */
export async function askNode({ hosts }: Pick<World, 'hosts'>, name: NodeName): Promise<NodeStatus> {
  const host = await hosts.host(name)
  const ran = await host.run(nodeScript, { as: 'root', within: scriptWithin })
  if (ran.exit === 0) return readNode(ran.stdout)
  throw refused(`Can't find out the state of ${name}: ${failureOf(ran)}.`)
}

/** Undefined where the node can't be asked. */
export const versionOn = (world: Pick<World, 'hosts'>, name: NodeName): Promise<string | undefined> =>
  askNode(world, name).then(
    ({ version }) => version,
    () => undefined,
  )
