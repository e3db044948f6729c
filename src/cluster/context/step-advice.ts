// Suggests commands for a step that is still running on a node. dcosctl itself never kills a vendor's script.

import { type ShellCommand, type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { getStepFoldersAndUnit, type StepName } from '../../clients/ssh/step-name.ts'
import type { NodeName } from '../../plan/types.ts'
import { buildSudoExecCommand } from '../dcos/units.ts'
import { bootstrapHostName } from './cluster-context.ts'

/** Returns two suggestions: how to watch the step until it ends, and how to stop it. */
export function suggestForRunningStep(runningStep: StepName & { readonly node: NodeName }): readonly Suggestion[] {
  const { node } = runningStep
  const { folder, unit } = getStepFoldersAndUnit(runningStep)
  const toNodeCommand = (remoteCommand: ShellCommand) =>
    node === bootstrapHostName ? shell`sudo ${remoteCommand}` : buildSudoExecCommand([node], remoteCommand)
  const bootstrapHostSuffix = node === bootstrapHostName ? ', on the bootstrap host' : ''
  const harmOfStoppingText = describeDamage(runningStep)
  return [
    suggest`wait until it ends; see what it does${bootstrapHostSuffix}:  ${toNodeCommand(shell`tail ${`${folder}/output`}`)}`,
    suggest`or end it${bootstrapHostSuffix}; ${harmOfStoppingText}:  ${toNodeCommand(shell`systemctl stop ${unit}.service`)}`,
  ]
}

/** For an operator's command that has failed. Its reason is seldom in the last lines, which a pause quotes. */
export function suggestForFailedCommand(failedStep: StepName & { readonly node: NodeName }): Suggestion {
  const { folder } = getStepFoldersAndUnit(failedStep)
  const showOutput = buildSudoExecCommand([failedStep.node], shell`cat ${`${folder}/output`}`)
  return suggest`make the command work on ${failedStep.node}, and a resume runs it again; for another command, abandon this run. See its whole output:  ${showOutput}`
}

/** Describes the harm of stopping the step, judging by its id, which names its purpose. */
function describeDamage({ node, part }: StepName & { readonly node: NodeName }): string {
  if (node === bootstrapHostName) return 'what is served stays as it is'
  if (isRehearsalStep(part) || part.startsWith('archives/')) return 'that is harmless'
  if (part.startsWith('members/'))
    return `ZooKeeper on ${node} is stopped until then, and starts with whatever is installed`
  return /\/(restart|copy)(\/try-\d+)?$/.test(part)
    ? `that can leave services on ${node} stopped`
    : `while it replaces packages, that leaves DC/OS on ${node} stopped and half installed`
}

export const isRehearsalStep = (partId: string): boolean => /^nodes\/[^/]+\/rehearse$/.test(partId)
