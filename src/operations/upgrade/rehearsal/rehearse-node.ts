// Runs a harmless step on one node as an upgrade would: starts it, loses the connection, finds it again.

import { errorMessage, OperationError } from '../../../base/errors.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import { findRunningStep, getNodeStepState, removeNodeStep, startNodeStep } from '../../../clients/ssh/node-step.ts'
import { getStepFoldersAndUnit } from '../../../clients/ssh/step-name.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import {
  describeScriptFailure,
  getNodeStepName,
  runOrReattachNodeScript,
} from '../../../cluster/context/node-script.ts'
import { withSeparateSshConnection } from '../../../cluster/context/separate-login.ts'
import { isRehearsalStep } from '../../../cluster/context/step-advice.ts'
import { packagesFolder } from '../../../cluster/dcos/upgrade-script.ts'
import { findWhyNodeCannotRunSteps } from '../../../cluster/discovery/nodes/host-facts.ts'
import { fetchNodeStatus } from '../../../cluster/discovery/nodes/node.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { PinnedUpgradeScript } from '../../../plan/actions/upgrade.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { getDownloadVariables } from '../upgrade-node.ts'

/** A marker file in the step's folder. The step waits for it, which proves that the step outlives its connection. */
export const reconnectedMarkerFile = 'reconnected'

const rehearseScript = readScript(import.meta, '../scripts/rehearse.sh')

export const buildRehearsalScript = (pinnedScript: PinnedUpgradeScript, packages = packagesFolder): string =>
  withVariables(rehearseScript, { ...getDownloadVariables(pinnedScript), marker: reconnectedMarkerFile, packages })

export const rehearseNodeHandler: ActionHandler<'rehearse-node'> = {
  /** A rehearsal leaves no trace on the node, so it can never be found already done. */
  probe: async () => 'absent',

  async perform(action, ctx, stepContext) {
    const { node, script: pinned } = action
    const { version: installedVersion = 'an unknown version' } = await fetchNodeStatus(ctx, node)
    const errorMessages: string[] = []
    const recordProblem = (error: unknown): undefined => void errorMessages.push(errorMessage(error))
    if (installedVersion !== pinned.from && installedVersion !== pinned.to)
      errorMessages.push(`it runs ${installedVersion}, and the script upgrades from ${pinned.from}`)
    const rehearsalOutput = await runAcrossReconnect(action, ctx, stepContext).catch(recordProblem)
    const host = await ctx.hosts.host(node)
    // Don't report a cleanup error after a failure: it usually has the same cause.
    await removeNodeStep(host, getNodeStepName(ctx, node, stepContext)).catch(
      error => rehearsalOutput !== undefined && recordProblem(error),
    )
    if (rehearsalOutput === undefined || errorMessages.length > 0) throw new OperationError(errorMessages.join('; '))
    return rehearsalOutput
  },
}

async function runAcrossReconnect(
  action: ActionOf<'rehearse-node'>,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<string> {
  const { node } = action
  const name = getNodeStepName(ctx, node, stepContext)
  const script = buildRehearsalScript(action.script)
  const cannotRunStepsReason = await findWhyNodeCannotRunSteps(ctx, node)
  if (cannotRunStepsReason !== undefined) throw new OperationError(cannotRunStepsReason)
  await removeKilledRehearsal(await ctx.hosts.host(node))
  await withSeparateSshConnection(ctx, node, host => startNodeStep(host, { ...name, script, token: stepContext.token }))

  const host = await ctx.hosts.host(node)
  const { state: stepState } = await getNodeStepState(host, name)
  if (stepState !== 'running')
    throw new OperationError(`its step did not outlive the connection that started it (${stepState})`)
  await host.put(`${getStepFoldersAndUnit(name).folder}/${reconnectedMarkerFile}`, new Uint8Array(), {
    runAs: 'root',
    mode: 0o600,
  })

  const label = 'rehearsal script'
  const stepOutcome = await runOrReattachNodeScript(ctx, { node, script, label }, { ...stepContext, log: () => {} })
  // Remove duplicate output lines, because each retry of curl prints the same one.
  const output = [...new Set(stepOutcome.tail)].join('; ')
  if (stepOutcome.state === 'ended' && stepOutcome.exit === 0) return output
  throw new OperationError(stepOutcome.state === 'ended' && output ? output : describeScriptFailure(label, stepOutcome))
}

/**
 * Removes the step of a killed rehearsal. That is safe: this run holds the lock, so the process that the step waits for
 * is gone.
 */
async function removeKilledRehearsal(host: Host): Promise<void> {
  const runningStep = await findRunningStep(host)
  if (runningStep && isRehearsalStep(runningStep.part)) await removeNodeStep(host, runningStep)
}
