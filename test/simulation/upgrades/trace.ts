// What has happened in one seed, and which invariants were broken.
import { nowInSeconds } from './virtual-time.ts'

export type Invariant =
  | 'one master at a time'
  | 'no more agents down than allowed'
  | 'one script on a node'
  | 'only gone agents leave a run'
  | 'the end tells the truth'
  | 'the advice finishes the run'
  | 'one reboot'
  | 'no reboot after a failed command'
  | 'drained before a reboot'
  | 'nobody stays drained unnoticed'
  | 'one zone at a time'
  | 'hooks around each node'
  | 'no node starts after the window'
  | 'a window never splits the masters'
  | 'a window ends with all in service'
  | 'a workload lacks one turn at most'
  | 'no drain that cannot end'
  | 'no internal error'

export class Trace {
  readonly lines: string[] = []
  readonly violations: { readonly invariant: Invariant; readonly details: string }[] = []
  /** The kinds of things that happened, to show that the seeds reach them. */
  readonly reached = new Set<string>()

  log(text: string): void {
    this.lines.push(`${new Date(nowInSeconds() * 1000).toISOString().slice(11, 21)}  ${text}`)
  }

  note(node: string, kind: string): void {
    this.reached.add(kind)
    this.log(`${node}: ${kind}`)
  }

  violate(invariant: Invariant, details: string): void {
    this.violations.push({ invariant, details })
    this.log(`BROKEN: ${invariant}: ${details}`)
  }
}
