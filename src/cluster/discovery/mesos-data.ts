// Finds where the Mesos master of a node keeps its data.

import { Failed } from '../../base/errors.ts'
import type { ServiceData } from '../../clients/ssh/other-user.ts'
import type { NodeName } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { mesosFolderFunction } from '../dcos/mesos-folders.ts'
import { mesosMasterData } from '../dcos/service-data.ts'
import { askAsRoot } from './node.ts'

export const masterFolderScript = `${mesosFolderFunction}\nmesosFolder master`

/** Cached, since a restore needs the location at every step. */
const answers = new WeakMap<World['hosts'], Map<NodeName, Promise<ServiceData>>>()

/** @throws OperationError if the path has unusual characters, because it is used in scripts and units */
export function mesosDataOn(world: Pick<World, 'hosts'>, node: NodeName): Promise<ServiceData> {
  const known = answers.get(world.hosts) ?? new Map<NodeName, Promise<ServiceData>>()
  answers.set(world.hosts, known)
  const answer = known.get(node) ?? ask(world, node)
  known.set(node, answer)
  answer.catch(() => known.delete(node))
  return answer
}

async function ask(world: Pick<World, 'hosts'>, node: NodeName): Promise<ServiceData> {
  const root = (
    await askAsRoot(world, node, masterFolderScript, { purpose: "finding Mesos' data", timeoutMs: 15_000 })
  ).trim()
  if (/^(\/[\w.+@-]+)+$/.test(root) && !root.split('/').includes('..')) return { ...mesosMasterData, root }
  throw new Failed(`the work directory of Mesos on ${node} has a name that dcosctl can't use: ${root}`)
}
