// The rules that every command keeps, whatever happens to the cluster meanwhile. Pure: an ending goes in, what is wrong with it comes out.
import type { Ended } from '../../lab/command.ts'
import { withoutBeginningsAndWaits } from '../../utils/screen.ts'

export interface Told extends Ended {
  readonly args: readonly string[]
  /** Seconds that it took, and might take. */
  readonly took: number
  readonly within: number
}

/** Done, an answer that isn't well, a failed or skipped backup, refused, locked. Nothing else ends what only reads. */
const endings = [0, 3, 4, 5, 10, 11]
/** An upgrade pauses as well, or is interrupted. */
const endingsOfRuns = [...endings, 20, 21, 22, 23, 24, 130]

const drivesRun = ([command, second]: readonly string[]): boolean =>
  (command === 'upgrade' && second !== '--plan') || (command === 'run' && /resume|abandon/.test(second ?? ''))

/** What is wrong with an ending, a reason each; none where all rules were kept. `nodes`: those of the cluster. */
export function broken(told: Told, nodes: readonly string[]): readonly string[] {
  const { args, exit, stdout, stderr, took, within } = told
  const wrong: string[] = []
  if (/Internal error|A fault of dcosctl|Code: BUG/.test(stdout + stderr)) wrong.push('an internal error')
  if (/^\s+at .*[:(]|node:internal/m.test(stderr)) wrong.push('a stack trace')
  if (/^\(node:\d+\)|^\w+(Warning|Error): /m.test(stderr)) wrong.push('a warning of Node')
  if (!(drivesRun(args) ? endingsOfRuns : endings).includes(exit)) wrong.push(`exit ${exit}`)
  if (took > within) wrong.push(`it took ${Math.round(took)} s and may take ${within} s`)
  if (args.includes('--json') && !isJson(stdout)) wrong.push('what it printed is not JSON')
  if (![0, 5, 130].includes(exit)) wrong.push(...missing(stderr, nodes))
  return wrong
}

const services = /ZooKeeper|Mesos|Marathon|Metronome|Exhibitor|checks failed|lock on this cluster/
/** Not every refusal is about a node: a backup may be of an older version, or still running. */
const runOrBackup = /\b\d{4}-\d\d-\d\dT\d{6}Z-[0-9a-f]{4}\b/

function missing(stderr: string, nodes: readonly string[]): readonly string[] {
  const [what = '', next = ''] = withoutBeginningsAndWaits(stderr).split('Try this:')
  const namesNode = nodes.some(node => new RegExp(`\\b${node}\\b`).test(what))
  return [
    ...(namesNode || services.test(what) || runOrBackup.test(what) ? [] : ['it names no node, service, run or backup']),
    ...(/^ {2}\* \S/m.test(next) ? [] : ['it names no next step']),
  ]
}

/** One document, or one on each line. */
function isJson(text: string): boolean {
  const parses = (part: string) => {
    try {
      JSON.parse(part)
      return true
    } catch {
      return false
    }
  }
  return parses(text) || (text.trim() !== '' && text.trim().split('\n').every(parses))
}
