// Appends the supported kinds of clusters to the help of each command.
import { type Command, Help } from '@oclif/core'
import type { ClusterFeature } from '../plan/facts/cluster-kind.ts'
import { formatClusterKindsWithFeature } from './cluster-kinds.ts'

export default class HelpWithClusterKinds extends Help {
  protected override formatCommand(command: Command.Loadable): string {
    const kinds = `For ${formatClusterKindsWithFeature(command.needs as ClusterFeature | undefined)}.`
    return `${super.formatCommand(command).replace(/^ {2}\$ .*(?:\n {4}.*)*/m, usage => this.#fit(usage))}\n\n${kinds}`
  }

  /** Rewraps the usage line. oclif wraps it before inserting the command's name, so a long name overflows. */
  #fit(usage: string): string {
    const [first = '', ...rest] = usage.split('\n')
    if (first.length <= this.opts.maxWidth) return usage
    const end = first.lastIndexOf(' [', this.opts.maxWidth)
    const others = [first.slice(end), ...rest].map(line => line.trim()).join(' ')
    return `${first.slice(0, end)}\n${this.indent(this.wrap(others, 4), 4)}`
  }
}
