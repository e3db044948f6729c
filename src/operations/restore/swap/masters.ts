// Runs the scripts of a data swap on the masters.

import { because, Failed } from '../../../base/errors.ts'
import { endOfOutput, Fenced, ScriptFailed } from '../../../clients/ssh/errors.ts'
import { outputOf } from '../../../clients/ssh/output-of.ts'
import { quote } from '../../../clients/ssh/quote.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ReplacedData } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { stateFolderOf, swapFolderOf, swapTargetOn } from './places.ts'
import { fencedMessage, settledStateScript, settleScript, stateScript } from './scripts.ts'

/** Long enough for another script to finish first, and for systemd to kill a service after 90 s. */
const timeoutMs = 310_000

export interface SwapState {
  /** The description of the staged image; empty if there is no complete one. */
  readonly laid: string
  readonly mark: boolean
  /** True if this master has been prepared to commit since the last swap. */
  readonly ready: boolean
  /** True if the guard is installed that checks the data before the unit starts. */
  readonly guard: boolean
  readonly active: boolean
}

/** Returns the arguments that every swap script takes first. */
async function targetArgs(world: World, node: NodeName, what: ReplacedData, run: string): Promise<readonly string[]> {
  const target = await swapTargetOn(world, node, what)
  const { root, unit, port, waits, folders, owner = '' } = target
  const lines = folders.map(place => [place.at, place.name, place.root ?? []].flat().join(' ')).join('\n')
  return [
    root,
    swapFolderOf(what, run, target),
    stateFolderOf(what, run),
    unit,
    String(port),
    waits ? 'yes' : 'no',
    lines,
    owner,
  ]
}

/**
 * Runs a script of `scripts.ts` and returns its output. @throws NodeError with the script's message
 */
export async function runOnMaster(
  world: World,
  node: NodeName,
  what: ReplacedData,
  { run, token }: Pick<StepContext, 'run' | 'token'>,
  script: string,
  ...more: readonly string[]
): Promise<string> {
  const host = await world.hosts.host(node)
  const target = await targetArgs(world, node, what, run)
  const settle = `set -- ${target.map(quote).join(' ')}\n${settleScript}`
  const args = [...target, String(token), run, settle, ...more]
  const { exit, stdout, stderr, failedProgram } = await host.run(script, {
    purpose: 'restoring its data',
    as: 'root',
    args,
    timeoutMs,
  })
  if (exit === 0) return stdout
  if (stderr.includes(fencedMessage)) throw new Fenced(node, { what: `${node}: ${endOfOutput(stderr)}` })
  throw new ScriptFailed(node, exit, stderr, 'restoring its data', failedProgram)
}

/**
 * Runs `work` on all masters, even if one fails.
 * @throws Error naming each failure
 */
export async function onEachMaster(
  masters: readonly NodeName[],
  work: (node: NodeName) => Promise<unknown>,
): Promise<void> {
  const failed = await failuresOn(masters, work)
  if (failed.length > 0) throw new Failed(failed.join('; '))
}

/** Runs `work` on all masters, and returns a message for each one that failed. */
export async function failuresOn(
  masters: readonly NodeName[],
  work: (node: NodeName) => Promise<unknown>,
): Promise<readonly string[]> {
  const ended = await Promise.allSettled(masters.map(work))
  return ended.flatMap((one, at) => (one.status === 'rejected' ? [`${masters[at]}: ${because(one.reason)}`] : []))
}

/** Reads one master's swap state without changing anything. */
async function stateOf(world: World, node: NodeName, what: ReplacedData, run: string): Promise<SwapState> {
  const host = await world.hosts.host(node)
  const args = await targetArgs(world, node, what, run)
  return parseState(await outputOf(host, 'looking at its data', stateScript, { as: 'root', args, timeoutMs: 30_000 }))
}

/**
 * Reads the swap state after earlier scripts have ended, and locks out earlier runs, so it stays valid until we change
 * it.
 * @throws NodeError, also if a script does not end in time
 */
export const settledStateOf = async (
  world: World,
  node: NodeName,
  what: ReplacedData,
  context: Pick<StepContext, 'run' | 'token'>,
): Promise<SwapState> => parseState(await runOnMaster(world, node, what, context, settledStateScript))

function parseState(stdout: string): SwapState {
  const said = new Map(stdout.split('\n').map(line => [line.replace(/=.*/, ''), line.replace(/^[^=]*=/, '')]))
  return {
    laid: said.get('laid') ?? '',
    mark: said.get('mark') === 'yes',
    ready: said.get('ready') === 'yes',
    guard: said.get('guard') === 'yes',
    active: said.get('active') === 'active',
  }
}

export const statesOf = (
  world: World,
  masters: readonly NodeName[],
  what: ReplacedData,
  run: string,
): Promise<readonly SwapState[]> => Promise.all(masters.map(node => stateOf(world, node, what, run)))
