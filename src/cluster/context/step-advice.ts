// Says what to type about a step that still runs on a node. dcosctl itself never ends a vendor's script.

import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { type StepName, stepPaths } from '../../clients/ssh/step-name.ts'
import type { NodeName } from '../../plan/types.ts'
import { asRootOn } from '../dcos/units.ts'
import { bootstrapName } from './world.ts'

/** Returns how to wait for it, and how to end it. */
export function adviceOnRunningStep(step: StepName & { readonly node: NodeName }): readonly string[] {
  const { node } = step
  const { folder, unit } = stepPaths(step)
  const onNode = (command: string) => (node === bootstrapName ? `sudo ${command}` : asRootOn([node], command))
  const where = node === bootstrapName ? ', on the bootstrap host' : ''
  const damage = describeDamage(step)
  return [
    `wait until it ends; see what it does${where}:  ${onNode(`tail ${quoteIfNeeded(`${folder}/output`)}`)}`,
    `or end it${where}; ${damage}:  ${onNode(`systemctl stop ${unit}.service`)}`,
  ]
}

/** By the id of the step, which names what it is meant to do. */
function describeDamage({ node, part }: StepName & { readonly node: NodeName }): string {
  if (node === bootstrapName) return 'what is served stays as it is'
  if (isRehearsalStep(part)) return 'that is harmless'
  return /\/(restart|copy)(\/try-\d+)?$/.test(part)
    ? `that can leave services on ${node} stopped`
    : `while it replaces packages, that leaves DC/OS on ${node} stopped and half installed`
}

export const isRehearsalStep = (part: string): boolean => /^nodes\/[^/]+\/rehearse$/.test(part)
