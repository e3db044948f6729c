// Notes what a machine has before its reboot, and compares it afterwards.

import { DcosctlError, errorMessage } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { readNodeNote, writeNodeNote } from '../../cluster/context/node-note.ts'
import { fetchMachineState } from '../../cluster/discovery/nodes/boot.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { compareMachineStates, type MachineDifference, machineStateSchema } from '../../cluster/host/machine-state.ts'
import type { StepContext } from '../../engine/ports.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { NodeName } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'

const subject = 'machine'

/** Fails only at the first attempt: the reboot may be what frees a hanging mount. */
export async function noteMachineState(
  ctx: ClusterContext,
  node: NodeName,
  { run, attempt, log }: StepContext,
): Promise<void> {
  try {
    await writeNodeNote(ctx, { node, subject, run }, await fetchMachineState(ctx, node))
  } catch (error) {
    if (attempt === 1)
      throw new DcosctlError('FAILED', {
        what: `Its mounts and services can't be noted, to compare them after the boot: ${errorMessage(error)}`,
        next: [`a resume tries that again, and reboots ${node} even if it fails`],
        cause: error,
      })
    log(`the machine will not be compared afterwards: ${errorMessage(error)}`, 'warning')
  }
}

/** Returns undefined if this run has not noted the machine. */
export async function findMachineDifferences(
  ctx: ClusterContext,
  node: NodeName,
  run: string | undefined,
): Promise<readonly MachineDifference[] | undefined> {
  const note = await readNodeNote(ctx, { node, subject, run })
  return note ? compareMachineStates(machineStateSchema.parse(note), await fetchMachineState(ctx, node)) : undefined
}

export const sameMachineCheck: GateCheck<'same-machine'> = async ({ node }, ctx, { run }) => {
  const expected = 'the mounts, services and ports that it needs'
  const differences = await findMachineDifferences(ctx, node, run.run)
  if (!differences) return passVerdict('not compared: it was not rebooted, or not asked before', expected)
  const losses = differences.flatMap(({ text, matters }) => (matters ? text : []))
  if (losses.length === 0) return passVerdict(expected, expected)
  const suggestion = suggest`bring that back on ${node}, also for the next boot, and restart what uses it; or accept it:  ${gateOverrideCommandTemplate}`
  return {
    passed: false,
    observed: `after its boot, ${formatShortList(losses, '; ')}`,
    expected,
    suggestion,
    ...atThisGate(losses),
  }
}
