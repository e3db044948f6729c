// Runs one command on many nodes side by side.
import { because } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import type { World } from '../../cluster/context/world.ts'
import type { NodeName } from '../../plan/types.ts'

export interface ExecOrder {
  /** A single word is a line for the shell; several are a program and its arguments. */
  readonly command: readonly string[]
  readonly as: 'login' | 'root'
  /** Seconds after which the node itself ends the command. */
  readonly timeoutSeconds: number
}

export type Executed = { readonly node: NodeName } & (
  | { readonly exit: number; readonly stdout: string; readonly stderr: string; readonly timedOut: boolean }
  /** The node could not be asked, or the answer was lost: then the command may have run. */
  | { readonly error: string }
)

/** $1 seconds, then the command. The node's own clock ends it, also if the connection is lost. */
const script = `
limit=$1
shift
[ "$#" -gt 1 ] || set -- /bin/sh -c "$1"
exec timeout -k 5 "$limit" "$@"`

/** What `timeout` exits with (coreutils): 137 where the command had to be killed. */
const timeoutExits: readonly number[] = [124, 137]

/** Milliseconds for the node to end the command and say so. */
const graceMs = 15_000

/** `told` hears of each node as soon as it is done. */
export async function execOnNodes(
  { hosts }: Pick<World, 'hosts'>,
  nodes: readonly NodeName[],
  order: ExecOrder,
  told: (executed: Executed) => void,
): Promise<readonly Executed[]> {
  return mapParallel(nodes, nodesAtOnce, async node => {
    const executed = await execOn({ hosts }, node, order)
    told(executed)
    return executed
  })
}

async function execOn(
  { hosts }: Pick<World, 'hosts'>,
  node: NodeName,
  { command, as, timeoutSeconds }: ExecOrder,
): Promise<Executed> {
  try {
    const host = await hosts.host(node)
    const begun = performance.now()
    const args = [String(timeoutSeconds), ...command]
    const ran = await host.run(script, {
      purpose: 'running your command',
      as,
      args,
      timeoutMs: timeoutSeconds * 1000 + graceMs,
    })
    const timedOut = timeoutExits.includes(ran.exit) && performance.now() - begun >= timeoutSeconds * 1000
    return { node, ...ran, timedOut }
  } catch (error) {
    return { node, error: because(error) }
  }
}

export const hasFailed = (executed: Executed): boolean => 'error' in executed || executed.exit !== 0

/** 0, or 200 and the number of nodes that failed; no other ending of dcosctl has such an exit code, nor has a signal. */
export const exitOfFailed = (failed: number): number => (failed === 0 ? 0 : 200 + Math.min(failed, 54))
