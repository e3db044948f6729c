// The operator's commands for a rollout, which run on the control host.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { DcosctlError, errorMessage, OperationError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { durationToSeconds, getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../cluster/context/kind.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import type { Action, ActionOf } from '../../plan/actions.ts'
import { gate, step } from '../../plan/builders.ts'
import { getCheckTraits } from '../../plan/check-traits.ts'
import type { Check } from '../../plan/checks.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes, changeNote, stopNote } from '../../plan/notes.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import {
  type CheckVerdict,
  type HookName,
  hookNames,
  type NodeName,
  type RollingPart,
  type Step,
} from '../../plan/types.ts'

/** The first hook stands before the lane's gates, since a resume repeats only those directly before a step. */
export function addHooks(rollingPart: RollingPart<Action, Check>, { hooks }: ClusterFile): RollingPart<Action, Check> {
  const lanesWithHooks = rollingPart.lanes.map(({ node, parts }) => {
    const toHookStep = (hook: ActionOf<'run-hook'>['hook']): Step<Action> => ({
      ...step(`${rollingPart.id}/${node}/${hook}`, `Run hooks.${hook} for ${node}`, { do: 'run-hook', node, hook }),
      isHook: true,
    })
    const peersGates = [
      parts.find(part => part.kind === 'gate' && getCheckTraits(part.check).asksOtherNodes),
      parts.find(part => 'guardsRollout' in part),
    ].flatMap(part => (part ? { ...part, id: `${part.id}-for-hook` } : []))
    const prelude = [...peersGates, toHookStep('beforeNode')]
    return {
      node,
      parts: [...(hooks?.beforeNode ? prelude : []), ...parts, ...(hooks?.afterNode ? [toHookStep('afterNode')] : [])],
    }
  })
  return { ...rollingPart, lanes: lanesWithHooks }
}

/** Matches no substitution, whose end is hard to find. */
const assignmentPattern = /\w+=(?:[\w$%+,./:=@~-]|\\.|'[^']*'|"[^"\\`({]*")*/
const wrapperPattern = /(?:sudo|env)(?:\s+-[EHin]+|\s+-u\s+[\w-]+)*/
const beforeProgramPattern = new RegExp(
  `^(?:(?:${assignmentPattern.source}|${wrapperPattern.source})\\s+(?=[\\w./~]))*`,
)

/** Records and shows only the program, since its arguments may hold a token, and a plan is kept. */
export function recordHooks(plan: DcosPlan, { hooks }: ClusterFile, names: readonly HookName[]): DcosPlan {
  const planned = names.flatMap(name => {
    const [word, ...args] = hooks?.[name]?.trim().replace(beforeProgramPattern, '').split(/\s+/) ?? []
    if (!word) return []
    const program = word.replace(/=.*/, '=')
    const text = `hooks.${name} runs \`${program}${args.length > 0 ? ' …' : ''}\` on this host, for up to ${hooks?.timeLimit}.`
    return { name, program, note: name === 'check' ? stopNote(text) : changeNote(text) }
  })
  if (planned.length === 0) return plan
  const programs = Object.fromEntries(planned.map(({ name, program }) => [name, program]))
  return addNotes(
    { ...plan, hooks: { ...plan.hooks, ...programs } },
    planned.map(({ note }) => note),
  )
}

/** A repair may begin with a node that is down, so it first asks the hook where it knows that: at the node's turn. */
export function addCheckHook(plan: DcosPlan, file: ClusterFile): DcosPlan {
  const { hasRolloutGates, repairsNodes } = getRunbookTraits(plan)
  const [first, ...laterStages] = plan.stages
  if (!hasRolloutGates || file.hooks?.check === undefined || !first) return plan
  const timing = { ...getGateTimeouts(file).cluster, steady: 0 }
  const gates = repairsNodes
    ? []
    : [gate(`${first.id}/hooks.check`, 'hooks.check passes', { ask: 'hook-passes' }, timing)]
  const stages = [{ ...first, parts: [...first.parts, ...gates] }, ...laterStages]
  return recordHooks({ ...plan, stages }, file, ['check'])
}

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
): Promise<string | undefined> {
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
  return `${howHookEndedText}.${lastLine && ` Its last output: ${lastLine}`}`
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
    const isPutBack = () => planned?.().some(action => 'hook' in action && action.hook === 'afterNode')
    const missing = [...new Set([hookName, 'afterNode' as const])]
      .filter(name => ctx.file.hooks?.[name] === undefined && !isAccepted?.(`hooks.${name}`))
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
      what: `it ${failure}`,
      next: [`repair hooks.${hookName}; a resume runs it as the cluster file has it then`],
    })
  },
}

/** Dates, times of day and durations change while the cause stays. A count or an address may be a new alarm. */
const timePattern = /\b(\d{4}-\d\d-\d\d(T[\d:.]+)?|\d\d?:\d\d(:\d\d(\.\d+)?)?\b|\d+(\.\d+)? ?(ms|s|m|min|h)\b)/g

export async function askCheckHook(
  ctx: ClusterContext,
  signal: AbortSignal,
  turn: Required<Parameters<typeof runHook>[2]>,
  { plan, accepted }: Pick<GateRunInfo, 'plan' | 'accepted'> = {},
): Promise<CheckVerdict> {
  const wanted = 'exit 0'
  const command = ctx.file.hooks?.check
  if (command === undefined) {
    if (accepted?.has('hooks.check')) return { well: true, saw: 'hooks.check was waived', wanted }
    const missing = hookNames.filter(name => name === 'check' || (plan?.hooks?.[name] && !ctx.file.hooks?.[name]))
    const names = missing.map(name => `hooks.${name}`)
    return {
      well: false,
      saw: describeMissing(names),
      wanted,
      remedy: suggestForMissing(names),
      differences: ['hooks.check'],
    }
  }
  const failure = await runHook(ctx, command, turn, signal)
  if (failure === undefined) return { well: true, saw: wanted, wanted }
  const saw = `hooks.check ${failure.replace(/\.$/, '')}`
  const remedy = 'repair what it reports, or the hook; a resume runs it as the cluster file has it then'
  return { well: false, saw, wanted, remedy, differences: [saw.replaceAll(timePattern, '')] }
}

const keptOutputLength = 400

/** It gets a process group of its own: Ctrl-C lets it finish, and `signal` ends its children too. */
async function runInShell(shellCommand: string, extraEnv: NodeJS.ProcessEnv, signal: AbortSignal) {
  const env = { ...process.env, ...extraEnv }
  const child = spawn('/bin/sh', ['-c', shellCommand], { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true })
  const outputStreams = [child.stdout, child.stderr]
  let outputTail = ''
  for (const outputStream of outputStreams)
    outputStream.on('data', outputChunk => {
      outputTail = `${outputTail}${outputChunk}`.slice(-keptOutputLength)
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
  return { exit: exitCodeOrSignal, lastLine: toPrintableLine(outputTail.trimEnd().split('\n').at(-1) ?? '') }
}
