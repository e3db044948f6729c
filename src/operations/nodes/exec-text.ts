// Formats the output of `node exec`, with the node's name in front of each line.
import { formatShortList } from '../../base/text/format.ts'
import { hasExecFailed, type NodeExecResult } from './exec.ts'

/** Prefixes each line with the node's name, as in `m1: text`. */
export const prefixLinesWithNode = (node: string, output: string): string =>
  output === ''
    ? ''
    : output
        .replace(/\n$/, '')
        .split('\n')
        .map(line => `${node}: ${line}\n`)
        .join('')

/** Summarizes the nodes where the command failed; undefined if there are none. */
export function formatExecFailures(all: readonly NodeExecResult[]): string | undefined {
  const failed = all.filter(hasExecFailed)
  if (failed.length === 0) return undefined
  return `Failed on ${failed.length} of ${all.length} nodes: ${formatShortList(failed.map(formatFailure), '; ')}.`
}

function formatFailure(executed: NodeExecResult): string {
  if ('error' in executed) return `${executed.node} (${executed.error})`
  return `${executed.node} (${executed.timedOut ? 'stopped at the time limit' : `exit ${executed.exit}`})`
}
