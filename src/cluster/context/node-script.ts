// Runs a long script on a node: starts it only once, reattaches to it, and follows it across dropped connections.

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

/** The run pauses if the node is unreachable for this long. The script keeps running on the node. */
const giveUpAfterMs = 5 * 60_000

/** Each attempt has its own record on the node, so that an earlier attempt's result is not mistaken for this one's. */
export const stepNameOf = ({ file }: World, node: NodeName, { run, part, attempt }: StepContext): StepName => ({
  run,
  part: partOfTry(part, attempt),
  // Several clusters may share a bootstrap host, and each has its own sequence of fencing tokens.
  ...(file.bootstrap && node === bootstrapName && { base: `${nodeBase}/cluster-${escapeName(file.cluster.id)}` }),
})

/**
 * Returns the state of this attempt on the node. `unclear` means that another script is running there, so ours can't
 * start.
 */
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
  /** The script's name in messages, such as `upgrade script`. */
  readonly says: string
}

/**
 * Starts the script or reattaches to it, and follows it until it ends.
 * @throws StepInDoubtError if the script may still be running, so that no new attempt starts; also if the script of
 * another attempt or run is running on the node
 * @throws StepStillRunningError if the script has been silent for too long
 * @throws Fenced
 * @throws ScriptFailed if the node could not start it, for example because its disk is full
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

/** Reports each minute how long the script has been silent, and gives up at the limit. A resume restarts the wait. */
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

/**
 * Describes another script that is still running: an earlier attempt that we lost contact with, or one from an
 * abandoned run.
 */
const beside = (node: NodeName, own: StepName, other: RunningStep) => ({
  unclear:
    `${describeRunningStep(node, other)}. No second script was started. ` +
    `Wait until ${other.unit}.service has finished on ${node}, then run \`dcosctl run resume\``,
  stillRuns: adviceOnRunningStep({ ...own, ...other, node }),
})

/** Describes how a failed script ended. */
export function sayEnd(says: string, ended: EndedStep): string {
  const how = ended.state === 'ended' ? `ended with exit ${ended.exit}` : `did not end normally (${ended.state})`
  return `the ${says} ${how}`
}

export const lastLines = ({ tail }: EndedStep): string =>
  tail.length > 0 ? ` Its last output: ${tail.slice(-3).join(' / ')}` : ''
