// The steps that run the operator's command on a node of DC/OS, and that reboot any node.

import { readFile } from 'node:fs/promises'
import { DcosctlError, errorMessage, OperationError } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { getNodeStepState, removeNodeStep, startNodeStep } from '../../clients/ssh/node-step.ts'
import { type ActionHandler, type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { noteCommandStart } from '../../cluster/context/command-start.ts'
import {
  getNodeStepName,
  hasScriptStarted,
  probeNodeScript,
  probeNodeScriptState,
  runOrReattachNodeScript,
} from '../../cluster/context/node-script.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import { fetchBootFacts } from '../../cluster/discovery/nodes/boot.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import { isConnectionFailure } from '../../cluster/discovery/outage.ts'
import { doesAgentAnswer } from '../../cluster/gates/mesos/agent-registered.ts'
import type { StepContext } from '../../engine/ports.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { getCommandVariables } from '../members/server-scripts.ts'
import { createCommandError, sendCommandSecrets } from '../members/steps.ts'
import { noteMachineState } from './same-machine-gate.ts'

/** The whole rollout waits for these cheap questions, so they are asked four times a second at first. */
const eagerly = { intervalMs: (attempt: number) => (attempt < 40 ? 250 : 1000) }

const runCommandScript = readScript(import.meta, 'scripts/run-command.sh')
const rebootScript = readScript(import.meta, 'scripts/reboot.sh')

export const runCommandHandler: ActionHandler<'run-command'> = {
  probe: probeNodeScript,
  async perform(action, ctx, stepContext) {
    const { node } = action
    const maskSecrets = await sendCommandSecrets(ctx, node, stepContext)
    const zookeeperUnitName = listMasterNames(ctx).includes(node) ? dcosUnits.zookeeper : ''
    if (!zookeeperUnitName && !(await hasScriptStarted(ctx, node, stepContext)))
      await noteCommandStart(ctx, node, stepContext)
    const script = withVariables(runCommandScript, { ...getCommandVariables(action), unit: zookeeperUnitName })
    const log: StepContext['log'] = (outputLine, logLevel) => stepContext.log(maskSecrets(String(outputLine)), logLevel)
    const result = await runOrReattachNodeScript(ctx, { node, script, label: 'command' }, { ...stepContext, log })
    if (result.state === 'ended' && result.exit === 0) return 'the command has ended with exit 0'
    throw createCommandError(ctx, { node, label: 'command' }, result, stepContext, maskSecrets)
  },
}

const bootIdFile = '/proc/sys/kernel/random/boot_id'

/** Each boot of a kernel has a random id, which a container on that host shares. */
export const isControlHost = async (bootId: string): Promise<boolean> =>
  (await readFile(bootIdFile, 'utf8').catch(() => '')).trim() === bootId

async function refuseControlHost(node: NodeName, bootId: string): Promise<void> {
  if (await isControlHost(bootId)) throw new OperationError(`dcosctl runs on ${node}, and never reboots its own host`)
}

async function fetchBootId(ctx: ClusterContext, node: NodeName): Promise<string> {
  const bootIdOutput = await runAsRootOnNode(ctx, node, `cat ${bootIdFile}`, {
    purpose: 'reading its boot id',
    timeoutMs: 15_000,
  })
  if (bootIdOutput.trim() === '') throw new OperationError(`${node} did not say its boot id`)
  return bootIdOutput.trim()
}

/** An agent that takes longer is left to the gates. */
const agentStartSeconds = 120

/** The exit of `fail`. Any other end of the script is the shutdown's doing. */
const refusedExit = 4

/** The id of the old boot is journaled first. So whoever continues the step sees whether the reboot has happened. */
export const rebootNodeHandler: ActionHandler<'reboot-node'> = {
  async probe({ node, timeLimit }, ctx, stepContext) {
    const oldBootId = stepContext.nameOf(stepContext.part)
    const probeOnce = async () => {
      const rebootStepState = await probeNodeScriptState(ctx, node, stepContext)
      if (rebootStepState.state === 'unclear') return rebootStepState
      const isRebootOrdered = rebootStepState.state !== 'absent' && rebootStepState.state !== 'claimed'
      return oldBootId && (isRebootOrdered || (await fetchBootId(ctx, node)) !== oldBootId) ? 'under-way' : 'absent'
    }
    if (oldBootId === undefined || stepContext.attempt > 1) return probeOnce()
    // It may be booting right now, and no attempt has waited for that yet.
    stepContext.log('looking whether it has booted')
    const probeIfUp = () => probeOnce().catch(() => undefined)
    return (
      (await pollUntil(timeLimit, probeIfUp, state => state !== undefined || stepContext.signal.aborted)) ?? probeOnce()
    )
  },

  async perform(action, ctx, stepContext) {
    const { node, timeLimit } = action
    const oldBootId = stepContext.nameOf(stepContext.part) ?? (await recordBootIfDue(action, ctx, stepContext))
    if (oldBootId === undefined) return 'it needs no reboot'
    // The run may have moved to another host since the id was journaled.
    await refuseControlHost(node, oldBootId)
    const stepName = getNodeStepName(ctx, node, stepContext)
    const script = withVariables(rebootScript, { bootId: oldBootId, timeLimit })
    try {
      await startNodeStep(await ctx.hosts.host(node), { ...stepName, script, token: stepContext.token })
    } catch (error) {
      if (!isConnectionFailure(error)) throw error
    }
    stepContext.log('waiting for its boot')
    await waitForBoot(action, oldBootId, ctx, stepContext)
    // Mesos may not have noticed the boot, so a run that is stopped here would leave an agent down unseen.
    if (!listMasterNames(ctx).includes(node))
      await pollUntil(
        agentStartSeconds,
        () => doesAgentAnswer(ctx, node),
        hasAnswered => hasAnswered || stepContext.signal.aborted,
        eagerly,
      )
    return 'it has rebooted'
  },
}

/** Returns the id of the boot that is to end, or undefined if the node needs no reboot. */
async function recordBootIfDue(
  { node, onlyIfNeeded }: ActionOf<'reboot-node'>,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<string | undefined> {
  if (onlyIfNeeded) {
    const { needsReboot } = await fetchBootFacts(ctx, node)
    if (needsReboot === undefined) throw new OperationError(`\`needs-restarting -r\` gives no answer on ${node}`)
    if (!needsReboot) return undefined
  }
  const currentBootId = await fetchBootId(ctx, node)
  await refuseControlHost(node, currentBootId)
  await noteMachineState(ctx, node, stepContext)
  await stepContext.recordName(currentBootId)
  return currentBootId
}

async function waitForBoot(
  { node, timeLimit }: ActionOf<'reboot-node'>,
  oldBootId: string,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<void> {
  const stepName = getNodeStepName(ctx, node, stepContext)
  const checkBoot = async (): Promise<{ readonly problem?: string; readonly isFinal: boolean }> => {
    const host = await ctx.hosts.host(node)
    if ((await fetchBootId(ctx, node)) !== oldBootId) {
      // The step has no end on the node, and would look like one that was cut off.
      await removeNodeStep(host, stepName)
      return { isFinal: true }
    }
    const rebootStepState = await getNodeStepState(host, stepName)
    if (rebootStepState.state === 'absent') return { problem: `The order did not reach ${node}.`, isFinal: true }
    if (rebootStepState.state === 'ended' && rebootStepState.exit === refusedExit)
      return { problem: 'systemd has refused it.', isFinal: true }
    return { problem: 'It has not gone down.', isFinal: false }
  }
  const { problem, isFinal: isConclusive } = await pollUntil(
    timeLimit,
    () => checkBoot().catch(error => ({ problem: errorMessage(error), isFinal: false })),
    ({ isFinal }) => isFinal || stepContext.signal.aborted,
    eagerly,
  )
  if (problem === undefined) return
  throw new DcosctlError('FAILED', {
    what: isConclusive ? problem : `${node} is not back after ${formatDuration(timeLimit)}. ${problem}`,
    next: [`look at the console of ${node}, and boot it. It is not rebooted a second time`],
  })
}
