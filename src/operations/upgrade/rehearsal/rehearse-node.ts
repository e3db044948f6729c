// Runs a harmless step on one node as an upgrade would: starts it, loses the connection, finds it again.
import { because, Failed } from '../../../base/errors.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import { findRunningStep, lookAtStep, removeStep, startStep } from '../../../clients/ssh/node-step.ts'
import { stepPaths } from '../../../clients/ssh/step-name.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { sayEnd, scriptEnd, stepNameOf } from '../../../cluster/context/node-script.ts'
import { withSeparateLogin } from '../../../cluster/context/separate-login.ts'
import { isRehearsalStep } from '../../../cluster/context/step-advice.ts'
import type { World } from '../../../cluster/context/world.ts'
import { askNode } from '../../../cluster/discovery/node.ts'
import { findStepProblem } from '../../../cluster/discovery/node-host.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { reconnectedFile, rehearsalScript } from './script.ts'

export const rehearseNode: Does<'rehearse-node'> = {
  /** A rehearsal leaves no trace on the node, so it can never be found already done. */
  look: async () => 'absent',

  async perform(action, world, context) {
    const { node, script } = action
    const { version = 'an unknown version' } = await askNode(world, node)
    const problems: string[] = []
    const note = (error: unknown): undefined => void problems.push(because(error))
    if (version !== script.from && version !== script.to)
      problems.push(`it runs ${version}, and the script upgrades from ${script.from}`)
    const evidence = await runAcrossReconnect(action, world, context).catch(note)
    const host = await world.hosts.host(node)
    // Don't report a cleanup error after a failure: it usually has the same cause.
    await removeStep(host, stepNameOf(world, node, context)).catch(error => evidence !== undefined && note(error))
    if (evidence === undefined || problems.length > 0) throw new Failed(problems.join('; '))
    return evidence
  },
}

async function runAcrossReconnect(
  action: ActionOf<'rehearse-node'>,
  world: World,
  context: StepContext,
): Promise<string> {
  const { node } = action
  const name = stepNameOf(world, node, context)
  const script = rehearsalScript(action.script)
  const problem = await findStepProblem(world, node)
  if (problem !== undefined) throw new Failed(problem)
  await removeKilledRehearsal(await world.hosts.host(node))
  await withSeparateLogin(world, node, host => startStep(host, { ...name, script, token: context.token }))

  const host = await world.hosts.host(node)
  const { state } = await lookAtStep(host, name)
  if (state !== 'running') throw new Failed(`its step did not outlive the connection that started it (${state})`)
  await host.put(`${stepPaths(name).folder}/${reconnectedFile}`, new Uint8Array(), { as: 'root', mode: 0o600 })

  const says = 'rehearsal script'
  const ended = await scriptEnd(world, { node, script, says }, { ...context, say: () => {} })
  // Each retry of curl prints the same line.
  const output = [...new Set(ended.tail)].join('; ')
  if (ended.state === 'ended' && ended.exit === 0) return output
  throw new Failed(ended.state === 'ended' && output ? output : sayEnd(says, ended))
}

/**
 * Removes the step of a killed rehearsal. That is safe: this run holds the lock, so the process that the step waits for
 * is gone.
 */
async function removeKilledRehearsal(host: Host): Promise<void> {
  const step = await findRunningStep(host)
  if (step && isRehearsalStep(step.part)) await removeStep(host, step)
}
