// Formats the output of `node exec`, with the node's name in front of each line.
import { formatShortList } from '../../base/text/format.ts'
import { hasExecFailed, type NodeExecResult } from './exec.ts'

/** Prefixes each line with the node's name, as in `m1: text`. */
export const prefixLinesWithNode = (node: string, commandOutput: string): string =>
  commandOutput === ''
    ? ''
    : commandOutput
        .replace(/\n$/, '')
        .split('\n')
        .map(line => `${node}: ${line}\n`)
        .join('')

/** Summarizes the nodes where the command failed; undefined if there are none. */
export function formatExecFailures(execResults: readonly NodeExecResult[]): string | undefined {
  const failedResults = execResults.filter(hasExecFailed)
  if (failedResults.length === 0) return undefined
  return `Failed on ${failedResults.length} of ${execResults.length} nodes: ${formatShortList(failedResults.map(formatFailure), '; ')}.`
}

function formatFailure(execResult: NodeExecResult): string {
  if ('error' in execResult) return `${execResult.node} (${execResult.error})`
  return `${execResult.node} (${execResult.timedOut ? 'stopped at the time limit' : `exit ${execResult.exit}`})`
}
