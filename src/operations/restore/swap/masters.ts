// Runs the scripts of a swap on the masters.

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

/** systemd kills a service after 90 s, and another script may have to end first. */
const timeoutMs = 310_000

export interface SwapState {
  /** Empty without a complete image. */
  readonly laid: string
  readonly mark: boolean
  /** Whether it has prepared for the mark since the last swap. */
  readonly ready: boolean
  /** Whether the unit checks its data before it starts. */
  readonly guard: boolean
  readonly active: boolean
}

/** The first arguments of every script of a swap. */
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

/** Tries all masters, even if one fails. @throws Error naming each failure */
export async function onEachMaster(
  masters: readonly NodeName[],
  work: (node: NodeName) => Promise<unknown>,
): Promise<void> {
  const failed = await failuresOn(masters, work)
  if (failed.length > 0) throw new Failed(failed.join('; '))
}

/** Empty if nothing failed. */
export async function failuresOn(
  masters: readonly NodeName[],
  work: (node: NodeName) => Promise<unknown>,
): Promise<readonly string[]> {
  const ended = await Promise.allSettled(masters.map(work))
  return ended.flatMap((one, at) => (one.status === 'rejected' ? [`${masters[at]}: ${because(one.reason)}`] : []))
}

/** Changes nothing. */
async function stateOf(world: World, node: NodeName, what: ReplacedData, run: string): Promise<SwapState> {
  const host = await world.hosts.host(node)
  const args = await targetArgs(world, node, what, run)
  return parseState(await outputOf(host, 'looking at its data', stateScript, { as: 'root', args, timeoutMs: 30_000 }))
}

/**
 * Waits for earlier scripts to end, and locks out earlier runs: the answer stays true until we
 * change it.
 * @throws NodeError also if a script does not end in time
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
