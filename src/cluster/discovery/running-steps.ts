// Finds steps that still run on nodes, whichever run started them.
import { because } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { listSome } from '../../base/text/list-some.ts'
import { sayRoughly } from '../../cli/progress/durations.ts'
import { findRunningStep } from '../../clients/ssh/node-step.ts'
import type { RunningStep } from '../../clients/ssh/step-state.ts'
import type { NodeName, Verdict } from '../../plan/types.ts'
import type { World } from '../context/world.ts'

export interface StepOnNode extends RunningStep {
  readonly node: NodeName
}

export interface RunningSteps {
  readonly steps: readonly StepOnNode[]
  /** Nodes that could not be asked. */
  readonly unknown: readonly { readonly node: NodeName; readonly reason: string }[]
}

export async function findRunningSteps(
  { hosts }: Pick<World, 'hosts'>,
  nodes: readonly NodeName[],
): Promise<RunningSteps> {
  const answers = await mapParallel(nodes, nodesAtOnce, async node => {
    try {
      const step = await findRunningStep(await hosts.host(node))
      return { steps: step ? [{ ...step, node }] : [], unknown: [] }
    } catch (error) {
      return { steps: [], unknown: [{ node, reason: because(error) }] }
    }
  })
  return { steps: answers.flatMap(({ steps }) => steps), unknown: answers.flatMap(({ unknown }) => unknown) }
}

export const seeRunningSteps = 'see how to wait for it or end it:  dcosctl status'

/** A step is reported as silent only after this long without output. */
export const minSilentSeconds = 60

/** Uses whole minutes, so that a waiting gate does not journal a new text on every poll. */
const formatMinutes = (seconds: number): string =>
  seconds < 60 ? 'less than a minute' : seconds < 120 ? '1 min' : sayRoughly(seconds)

export function formatRunningStep({ node, run, part, ageSeconds, silentSeconds = 0 }: StepOnNode): string {
  const age = ageSeconds === undefined ? '' : ` after ${formatMinutes(ageSeconds)}`
  const silence =
    silentSeconds < minSilentSeconds ? '' : `, and has printed nothing for ${formatMinutes(silentSeconds)}`
  return `${part} of run ${run} still runs on ${node}${age}${silence}`
}

/**
 * Returns a failing verdict if a step is running on one of these nodes, or else undefined.
 * @param ifUnknown the outcome if a node can't be asked; a restore must stay possible while a master is unreachable
 */
export async function objectToRunningSteps(
  world: Pick<World, 'hosts'>,
  nodes: readonly NodeName[],
  ifUnknown: 'fail' | 'pass',
): Promise<Verdict | undefined> {
  const { steps, unknown } = await findRunningSteps(world, nodes)
  const wanted = 'no step that still runs'
  if (steps.length > 0) {
    return { well: false, saw: listSome(steps.map(formatRunningStep), '; '), wanted, remedy: seeRunningSteps }
  }
  if (unknown.length === 0 || ifUnknown === 'pass') return undefined
  const reasons = unknown.map(({ node, reason }) => `can't tell whether a step runs on ${node}: ${reason}`)
  return { well: false, unknown: true, saw: listSome(reasons, '; '), wanted }
}
