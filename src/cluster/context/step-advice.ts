// Suggests commands for a step that is still running on a node. dcosctl itself never kills a vendor's script.

import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { type StepName, stepPaths } from '../../clients/ssh/step-name.ts'
import type { NodeName } from '../../plan/types.ts'
import { asRootOn } from '../dcos/units.ts'
import { bootstrapName } from './world.ts'

/** Returns two suggestions: how to watch the step until it ends, and how to stop it. */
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

/** Describes the harm of stopping the step, judging by its id, which names its purpose. */
function describeDamage({ node, part }: StepName & { readonly node: NodeName }): string {
  if (node === bootstrapName) return 'what is served stays as it is'
  if (isRehearsalStep(part)) return 'that is harmless'
  return /\/(restart|copy)(\/try-\d+)?$/.test(part)
    ? `that can leave services on ${node} stopped`
    : `while it replaces packages, that leaves DC/OS on ${node} stopped and half installed`
}

export const isRehearsalStep = (part: string): boolean => /^nodes\/[^/]+\/rehearse$/.test(part)
