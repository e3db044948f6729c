// Finds steps that still run on nodes, whichever run started them.

import { errorMessage } from '../../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { formatRoughDuration } from '../../../base/text/durations.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { findRunningStep } from '../../../clients/ssh/node-step.ts'
import type { RunningStep } from '../../../clients/ssh/step-state.ts'
import { atThisGate } from '../../../plan/override.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { unknownVerdict } from '../../../plan/verdict.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { listMastersWithShell } from '../../context/kind.ts'

export interface RunningStepWithNode extends RunningStep {
  readonly node: NodeName
}

export interface RunningStepSearchResult {
  readonly steps: readonly RunningStepWithNode[]
  /** Nodes that could not be asked. */
  readonly unknown: readonly { readonly node: NodeName; readonly reason: string }[]
}

export async function findRunningSteps(
  { hosts: hostPool }: Pick<ClusterContext, 'hosts'>,
  nodes: readonly NodeName[],
): Promise<RunningStepSearchResult> {
  const stepsPerNode = await mapParallel(nodes, maxParallelNodes, async node => {
    try {
      const runningStep = await findRunningStep(await hostPool.host(node))
      return { steps: runningStep ? [{ ...runningStep, node }] : [], unknown: [] }
    } catch (error) {
      return { steps: [], unknown: [{ node, reason: errorMessage(error) }] }
    }
  })
  return { steps: stepsPerNode.flatMap(({ steps }) => steps), unknown: stepsPerNode.flatMap(({ unknown }) => unknown) }
}

/** Returns the members of an ensemble on which a step can run, and be looked for. Both need a shell and sudo. */
export const listMembersThatRunSteps = (ctx: Pick<ClusterContext, 'file'>): readonly NodeName[] =>
  listMastersWithShell(ctx).filter(() => ctx.file.ssh.sudo !== false)

export const runningStepsSuggestion = suggest`see how to wait for it or end it:  dcosctl status`

/** A step is reported as silent only after this long without output. */
export const reportStepSilenceAfterSeconds = 60

/** Formats a duration in whole minutes, so that a waiting gate does not journal a new text on every poll. */
const formatMinutes = (seconds: number): string =>
  seconds < 60 ? 'less than a minute' : seconds < 120 ? '1 min' : formatRoughDuration(seconds)

export function formatRunningStep({ node, run, part, ageSeconds, silentSeconds = 0 }: RunningStepWithNode): string {
  const ageSuffix = ageSeconds === undefined ? '' : ` after ${formatMinutes(ageSeconds)}`
  const silenceSuffix =
    silentSeconds < reportStepSilenceAfterSeconds ? '' : `, and has printed nothing for ${formatMinutes(silentSeconds)}`
  return `${part} of run ${run} still runs on ${node}${ageSuffix}${silenceSuffix}`
}

/**
 * Returns a failing verdict if a step is running on one of these nodes, or else undefined.
 * @param outcomeIfUnreachable can be `pass`, because a restore must stay possible while a master is unreachable
 */
export async function checkNoRunningSteps(
  ctx: Pick<ClusterContext, 'hosts'>,
  nodes: readonly NodeName[],
  outcomeIfUnreachable: 'fail' | 'pass',
): Promise<CheckVerdict | undefined> {
  const { steps, unknown } = await findRunningSteps(ctx, nodes)
  const expectedText = 'no step that still runs'
  if (steps.length > 0) {
    const observedText = formatShortList(steps.map(formatRunningStep), '; ')
    const names = steps.map(({ node, run, part }) => `${part} of run ${run} still runs on ${node}`)
    return {
      passed: false,
      observed: observedText,
      expected: expectedText,
      suggestion: runningStepsSuggestion,
      ...atThisGate(names),
    }
  }
  if (unknown.length === 0 || outcomeIfUnreachable === 'pass') return undefined
  const unaskedNodeProblems = unknown.map(({ node, reason }) => ({
    node,
    message: `can't tell whether a step runs on ${node}: ${reason}`,
  }))
  return unknownVerdict(formatNodeProblems(unaskedNodeProblems), expectedText)
}
