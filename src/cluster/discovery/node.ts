// Queries a node over SSH: runs any script, or reads its version, role and identity.

import { Failed, refused } from '../../base/errors.ts'
import { failureOf } from '../../clients/ssh/errors.ts'
import type { RunOptions } from '../../clients/ssh/host.ts'
import type { NodeName } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { type NodeStatus, nodeScript, readNode } from '../dcos/node.ts'
import { usesAnswersAgain } from './shared-answer.ts'

const scriptTimeoutMs = 30_000
const maxLoginAnswerAgeMs = 5000

/** A node status from a login this recent is fresh enough for planning. */
export const justLoggedInMs = 1000

/**
 * Runs a script as root on the node and returns its stdout.
 * @throws OperationError if the script fails, and connection errors
 */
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

/**
 * @param maxAgeMs reuse the status from the login if it is younger than this
 * @throws DcosctlError REFUSED with the node's name if the script fails
 */
export async function askNode(
  world: Pick<World, 'hosts' | 'atLogin'>,
  name: NodeName,
  maxAgeMs = usesAnswersAgain(world) ? maxLoginAnswerAgeMs : 0,
): Promise<NodeStatus> {
  const host = await world.hosts.host(name)
  const known = world.atLogin?.get(name)
  if (known && performance.now() - known.at < maxAgeMs) return known.status
  const ran = await host.run(nodeScript, { purpose: 'reading its state', as: 'root', timeoutMs: scriptTimeoutMs })
  if (ran.exit !== 0) throw refused(`Can't find out the state of ${name}: ${failureOf(ran)}.`)
  const status = readNode(ran.stdout)
  if (status.hasOpenStep) openSteps.set(world.hosts, new Set(openSteps.get(world.hosts)).add(name))
  return status
}

const openSteps = new WeakMap<World['hosts'], ReadonlySet<NodeName>>()

/** Returns the nodes that have reported an unfinished step to `fetchNodeStatus` at any time. */
export const nodesWithOpenStep = ({ hosts }: Pick<World, 'hosts'>): readonly NodeName[] => [
  ...(openSteps.get(hosts) ?? []),
]

/** Returns the node's DC/OS version, or undefined if the node can't be queried. */
export const versionOn = (world: Pick<World, 'hosts'>, name: NodeName): Promise<string | undefined> =>
  askNode(world, name).then(
    ({ version }) => version,
    () => undefined,
  )
