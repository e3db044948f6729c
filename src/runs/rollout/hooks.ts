// The operator's commands for a rollout, which run on the control host.

import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { DcosctlError, errorMessage, OperationError } from '../../base/errors.ts'
import { quoteCommandOutput } from '../../base/text/command-output.ts'
import { formatFullList } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { durationToSeconds } from '../../cluster/config/time-limits.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../cluster/context/kind.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { type CheckVerdict, hookNames, type NodeName } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'

/** Returns how the hook has failed, or undefined if it has ended with 0. */
async function runHook(
  ctx: ClusterContext,
  command: string,
  {
    run,
    node,
    nodesOut,
  }: { readonly run: string | undefined; readonly node: NodeName | undefined; readonly nodesOut?: readonly NodeName[] },
  signal: AbortSignal,
): Promise<{ readonly text: string; readonly wholeText: string } | undefined> {
  const { hooks: { timeLimit = '5m' } = {}, cluster } = ctx.file
  const { address, role } = ctx.nodes.get(node ?? '') ?? {}
  const hookEnvironment = {
    DCOSCTL_CLUSTER: cluster.name,
    DCOSCTL_RUN: run,
    DCOSCTL_NODE: node,
    DCOSCTL_NODE_ADDRESS: address,
    DCOSCTL_NODE_ROLE: node && (role === 'agent' ? role : getMasterOrMemberNoun(ctx)),
    DCOSCTL_NODES_OUT: nodesOut?.join(' '),
  }
  const timeoutSignal = AbortSignal.timeout(Math.ceil(durationToSeconds(timeLimit) * 1000))
  const { exit, lastLine } = await runInShell(command, hookEnvironment, AbortSignal.any([signal, timeoutSignal]))
  if (exit === 0) return undefined
  const howHookEndedText = timeoutSignal.aborted
    ? `was ended after ${timeLimit} (hooks.timeLimit)`
    : `has ended with exit ${exit}`
  const describe = (line: string): string => `${howHookEndedText}.${quoteCommandOutput(line)}`
  const shownLine = lastLine.length > shownLineLength ? `${lastLine.slice(0, shownLineLength)}…` : lastLine
  return { text: describe(shownLine), wholeText: describe(lastLine) }
}

const describeMissing = (names: readonly string[]): string =>
  `the plan has ${formatFullList(names)}, but the cluster file has no such command`

const suggestForMissing = (names: readonly string[]): Suggestion =>
  suggest`add it to the cluster file, or do without it for the rest of the run:  dcosctl run resume ${names.map(name => shell`--override ${name}`)} --reason '…'`

export const runHookHandler: ActionHandler<'run-hook'> = {
  /** Nothing shows whether it has run, so it runs again after a crash. */
  probe: async () => 'absent',
  async perform({ node, hook: hookName }, ctx, { run, signal, log, planned, isAccepted }) {
    // No node is taken out that could not be put back. `planned` walks the whole plan, so it is asked last.
    const isPutBack = () => planned().some(action => 'hook' in action && action.hook === 'afterNode')
    const missing = [...new Set([hookName, 'afterNode' as const])]
      .filter(name => ctx.file.hooks?.[name] === undefined && !isAccepted(`hooks.${name}`))
      .filter(name => name === hookName || isPutBack())
      .map(name => `hooks.${name}`)
    if (missing.length > 0)
      throw new DcosctlError('FAILED', { what: describeMissing(missing), next: [suggestForMissing(missing)] })
    const hookCommand = ctx.file.hooks?.[hookName]
    if (hookCommand === undefined) {
      log(`hooks.${hookName} has not run, because it was waived`, 'warning')
      return 'the hook was waived'
    }
    const failure = await runHook(ctx, hookCommand, { run, node }, signal)
    if (failure === undefined) return 'the hook has ended with exit 0'
    throw new DcosctlError('FAILED', {
      what: `it ${failure.text}`,
      next: [`repair hooks.${hookName}; a resume runs it as the cluster file has it then`],
    })
  },
}

/** Dates, times of day and durations. A port, as in `10.0.0.5:22`, is none of these. */
const timePattern =
  /(?<![\w.:-])(\d{4}-\d\d-\d\d(T[\d:.]+(Z|[+-][\d:]+)?)?|[0-2]?\d:[0-5]\d(:\d\d(\.\d+)?)?Z?|(\d+(\.\d+)? ?(ms|s|m|min|h))+)(?![\w:-])/g

const nameWithAnyTimes = (difference: string): string => `${difference.replaceAll(timePattern, '…')}, with any times`

export async function askCheckHook(
  ctx: ClusterContext,
  signal: AbortSignal,
  turn: Required<Parameters<typeof runHook>[2]>,
  { plan, accepted }: Pick<GateRunInfo, 'plan' | 'accepted'>,
): Promise<CheckVerdict> {
  const expected = 'exit 0'
  const command = ctx.file.hooks?.check
  if (command === undefined) {
    if (accepted?.has('hooks.check')) return passVerdict('hooks.check was waived', expected)
    const missing = hookNames.filter(name => name === 'check' || (plan?.hooks?.[name] && !ctx.file.hooks?.[name]))
    const names = missing.map(name => `hooks.${name}`)
    return {
      passed: false,
      observed: describeMissing(names),
      expected,
      suggestion: suggestForMissing(names),
      differences: ['hooks.check'],
    }
  }
  const failure = await runHook(ctx, command, turn, signal)
  if (failure === undefined) return passVerdict(expected, expected)
  const observed = `hooks.check ${failure.text.replace(/\.$/, '')}`
  const exactly = `hooks.check ${failure.wholeText}`
  const withAnyTimes = nameWithAnyTimes(exactly)
  const isOnlyNewInTimes =
    !accepted?.has(exactly) &&
    [...(accepted ?? [])].some(name => name.startsWith('hooks.check ') && nameWithAnyTimes(name) === withAnyTimes)
  if (!isOnlyNewInTimes) {
    const suggestion = 'repair what it reports, or the hook; a resume runs it as the cluster file has it then'
    return { passed: false, observed, expected, suggestion, differences: [exactly] }
  }
  return {
    passed: false,
    observed: `${observed}. Only its times or durations differ from what you have accepted`,
    expected,
    suggestion: suggest`repair what it reports; or accept that line with any times and durations:  ${gateOverrideCommandTemplate}`,
    differences: [withAnyTimes],
  }
}

const shownLineLength = 400
const keptLineLength = 16_000

/** It gets a process group of its own: Ctrl-C lets it finish, and `signal` ends its children too. */
async function runInShell(shellCommand: string, extraEnv: NodeJS.ProcessEnv, signal: AbortSignal) {
  const env = { ...process.env, ...extraEnv }
  const child = spawn('/bin/sh', ['-c', shellCommand], { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true })
  const outputStreams = [child.stdout, child.stderr]
  let outputTail = ''
  const digest = createHash('sha256')
  for (const outputStream of outputStreams)
    outputStream.setEncoding('utf8').on('data', (outputChunk: string) => {
      digest.update(outputChunk)
      outputTail = `${outputTail}${outputChunk}`.slice(-keptLineLength)
    })
  const killGroup = (): void => {
    try {
      if (child.pid) process.kill(-child.pid, 'SIGKILL')
    } catch (error) {
      // Below sudo, it belongs to root.
      child.unref()
      for (const outputStream of outputStreams) outputStream.destroy()
      child.emit(
        'error',
        new OperationError(`it still runs as process ${child.pid}, and can't be ended: ${errorMessage(error)}`),
      )
    }
  }
  const pipesClosedPromise = new Promise(resolve => child.once('close', resolve))
  signal.addEventListener('abort', killGroup)
  const [exitCode, exitSignal] = await once(child, 'exit').finally(() => signal.removeEventListener('abort', killGroup))
  // What it has left running in the background may keep the pipes open.
  await Promise.race([pipesClosedPromise, pause(200)])
  for (const outputStream of outputStreams) outputStream.destroy()
  const exitCodeOrSignal: number | string = exitCode ?? exitSignal
  const lines = outputTail.trimEnd().split('\n')
  // What is cut off a line must still tell it from another.
  const cutMark = lines.length === 1 && outputTail.length === keptLineLength ? `[${digest.digest('hex')}]…` : ''
  return { exit: exitCodeOrSignal, lastLine: toPrintableLine(`${cutMark}${lines.at(-1)}`) }
}
