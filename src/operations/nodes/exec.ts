// Runs one command on many nodes in parallel.

import { errorMessage } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { readScript } from '../../base/shell/script.ts'
import type { HostPool } from '../../clients/ssh/host.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { NodeName } from '../../plan/types.ts'

export interface NodeExecRequest {
  /** The command to run. A single element is a shell command line; several are a program and its arguments. */
  readonly command: readonly string[]
  readonly runAs: 'login' | 'root'
  /** The time after which the node itself kills the command. */
  readonly timeoutSeconds: number
  readonly stdin?: Uint8Array | undefined
}

export type NodeExecResult = { readonly node: NodeName } & (
  | { readonly exit: number; readonly stdout: string; readonly stderr: string; readonly timedOut: boolean }
  /** The node was unreachable, or its response was lost. The command may still have run. */
  | { readonly error: string }
)

const execScript = readScript(import.meta, 'scripts/exec.sh')

/** The exit codes of coreutils' `timeout`; 137 means that the command had to be killed. */
const timeoutExitCodes: readonly number[] = [124, 137]

/** Extra time for the node to kill the command and report back. */
const graceMs = 15_000

/** Runs the command on all nodes. `onNodeResult` is called for each node as soon as it is done. */
export async function execOnNodes(
  { hosts: hostPool }: Pick<ClusterContext, 'hosts'>,
  nodes: readonly NodeName[],
  request: NodeExecRequest,
  onNodeResult: (nodeExecResult: NodeExecResult) => void,
): Promise<readonly NodeExecResult[]> {
  return mapParallel(nodes, maxParallelNodes, async node => {
    const nodeExecResult = await execOn(hostPool, node, request)
    onNodeResult(nodeExecResult)
    return nodeExecResult
  })
}

async function execOn(
  hostPool: HostPool,
  node: NodeName,
  { command: commandWords, runAs, timeoutSeconds, stdin }: NodeExecRequest,
): Promise<NodeExecResult> {
  try {
    const host = await hostPool.host(node)
    const startedAtMs = performance.now()
    const result = await host.run(execScript, {
      purpose: 'running your command',
      runAs,
      variables: { timeoutSeconds },
      args: commandWords,
      ...(stdin && { stdin }),
      timeoutMs: timeoutSeconds * 1000 + graceMs,
    })
    const timedOut = timeoutExitCodes.includes(result.exit) && performance.now() - startedAtMs >= timeoutSeconds * 1000
    return { node, ...result, timedOut }
  } catch (error) {
    return { node, error: errorMessage(error) }
  }
}

export const hasExecFailed = (execResult: NodeExecResult): boolean => 'error' in execResult || execResult.exit !== 0

/**
 * Returns the exit code: 0, or 200 plus the number of failed nodes (at most 254). No other dcosctl error or signal uses
 * these codes.
 */
export const exitCodeForFailedNodes = (failed: number): number => (failed === 0 ? 0 : 200 + Math.min(failed, 54))
