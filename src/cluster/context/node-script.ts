// A long script on a node: begun once, found again, and followed to its end through dropped connections.

import { because } from '../../base/errors.ts'
import { sayRoughly } from '../../cli/progress/durations.ts'
import { describeRunningStep, Fenced, ScriptFailed, StepBusy } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { type EndedStep, followStep, lookAtStep, lookAtStepAndOthers, startStep } from '../../clients/ssh/node-step.ts'
import { escapeName, nodeBase, partOfTry, type StepName } from '../../clients/ssh/step-name.ts'
import type { RunningStep, StepState } from '../../clients/ssh/step-state.ts'
import { InDoubt, StillRunning } from '../../engine/errors.ts'
import type { Look, StepContext } from '../../engine/ports.ts'
import type { NodeName } from '../../plan/types.ts'
import { seconds } from '../config/time-limits.ts'
import { adviceOnRunningStep } from './step-advice.ts'
import { bootstrapName, type World } from './world.ts'

/** Milliseconds without reaching the node after which following pauses the run; the node goes on by itself. */
const giveUpAfterMs = 5 * 60_000

/** Each try has a memory of its own on the node, so that the result of an earlier one is not taken for it. */
export const stepNameOf = ({ file }: World, node: NodeName, { run, part, attempt }: StepContext): StepName => ({
  run,
  part: partOfTry(part, attempt),
  // Several clusters may share a bootstrap host, and each counts its own tokens.
  ...(file.bootstrap && node === bootstrapName && { base: `${nodeBase}/cluster-${escapeName(file.cluster.id)}` }),
})

/** What the node knows of this try. `unclear`: it works on something else, beside which nothing is started. */
export async function lookAtScript(
  world: World,
  node: NodeName,
  context: StepContext,
): Promise<StepState | ({ readonly state: 'unclear' } & Exclude<Look, string>)> {
  const host = await world.hosts.host(node)
  const name = stepNameOf(world, node, context)
  const { step, other } = await lookAtStepAndOthers(host, name)
  return other ? { state: 'unclear', ...beside(node, name, other) } : step
}

interface NodeScript {
  readonly node: NodeName
  readonly script: string
  /** `upgrade script`. */
  readonly says: string
}

/**
 * Begins the script, or finds it again, and follows it to its end.
 * @throws InDoubt while nobody can say what became of it: it may be at work, so that this is no failed try, after which another one would begin;
 * and while the script of another try or run is at work on the node, beside which none is started
 * @throws StillRunning if it has been silent for too long; Fenced; ScriptFailed if the node could not start it, for example because its disk is full
 */
export async function scriptEnd(
  world: World,
  { node, script, says }: NodeScript,
  context: StepContext,
): Promise<EndedStep> {
  const { token, signal, say } = context
  const reach = () => world.hosts.host(node)
  const name = stepNameOf(world, node, context)
  try {
    const { start, step } = await startStep(await reach(), { ...name, script, token })
    say(
      start === 'begun'
        ? 'the script is running'
        : `the script ${step.state === 'running' ? 'is still running' : 'has ended meanwhile'}`,
    )
    const unreachable = (why: string) =>
      say(
        `lost the connection to ${node}; its script may still run. Trying for ${sayRoughly(giveUpAfterMs / 1000)}: ${why}`,
      )
    const silent = watchSilence(world, node, says, name, say)
    return await followStep(reach, name, { say, signal, unreachable, silent, giveUpAfterMs })
  } catch (error) {
    if (error instanceof Fenced || error instanceof StillRunning || signal.aborted) throw error
    if (error instanceof StepBusy) {
      const { unclear, stillRuns } = beside(node, name, error.atWork)
      throw new InDoubt(unclear, { stillRuns, cause: error })
    }
    if (error instanceof ScriptFailed && !(await hasStarted(await reach(), name))) throw error
    const what = `${node} can't be reached, and its ${says} may still be running there: ${because(error)}`
    throw new InDoubt(`${what}. \`dcosctl run resume\` checks again`, { cause: error })
  }
}

/** Says each minute how long the script has been silent, and gives up at the limit. After a resume it waits that long again. */
function watchSilence({ file }: World, node: NodeName, says: string, name: StepName, say: StepContext['say']) {
  const limitSeconds = seconds(file.patience.silence)
  let saidMinutes = 0
  return (totalSeconds: number, followedSeconds: number): void => {
    const silence = `has printed nothing for ${sayRoughly(totalSeconds)}`
    if (followedSeconds >= limitSeconds) {
      const step = { ...name, node }
      throw new StillRunning(`the ${says} on ${node} ${silence}. dcosctl has not ended it`, adviceOnRunningStep(step))
    }
    const minutes = Math.floor(totalSeconds / 60)
    if (minutes > 0 && minutes !== saidMinutes) say(`the ${says} ${silence}`)
    saidMinutes = minutes
  }
}

const hasStarted = async (host: Host, name: StepName): Promise<boolean> =>
  !['absent', 'claimed'].includes((await lookAtStep(host, name)).state)

/** An earlier try, whose start or node went out of touch, or a run that was abandoned while its script went on. */
const beside = (node: NodeName, own: StepName, other: RunningStep) => ({
  unclear:
    `${describeRunningStep(node, other)}. No second script was started. ` +
    `Wait until ${other.unit}.service has finished on ${node}, then run \`dcosctl run resume\``,
  stillRuns: adviceOnRunningStep({ ...own, ...other, node }),
})

/** How a script ended that did not end well, with its last output. */
export function sayEnd(says: string, ended: EndedStep): string {
  const how = ended.state === 'ended' ? `ended with exit ${ended.exit}` : `did not end normally (${ended.state})`
  return `the ${says} ${how}`
}

export const lastLines = ({ tail }: EndedStep): string =>
  tail.length > 0 ? ` Its last output: ${tail.slice(-3).join(' / ')}` : ''
