// How the output of many nodes is printed: each line after the name of its node. Pure.
import { listSome } from '../../base/text/list-some.ts'
import { type Executed, hasFailed } from './exec.ts'

/** `m1: text` for each line. */
export const prefixed = (node: string, output: string): string =>
  output === ''
    ? ''
    : output
        .replace(/\n$/, '')
        .split('\n')
        .map(line => `${node}: ${line}\n`)
        .join('')

/** Undefined where none failed. */
export function sayFailed(all: readonly Executed[]): string | undefined {
  const failed = all.filter(hasFailed)
  if (failed.length === 0) return undefined
  return `Failed on ${failed.length} of ${all.length} nodes: ${listSome(failed.map(sayOne), '; ')}.`
}

function sayOne(executed: Executed): string {
  if ('error' in executed) return `${executed.node} (${executed.error})`
  return `${executed.node} (${executed.timedOut ? 'stopped at the time limit' : `exit ${executed.exit}`})`
}
