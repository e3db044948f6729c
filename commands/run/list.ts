// `dcosctl run list`: lists the runs started on this host, and the run that holds the lock.

import { BaseCommand } from '../../src/cli/base-command.ts'

export default class RunList extends BaseCommand {
  static override summary = 'List the runs that were started on this host, and the run that holds the lock.'
  static override examples = ['<%= config.bin %> run list']

  async run() {
    const { flags } = await this.parse(RunList)
    const { printRunList } = await import('../../src/entry/read-runs.ts')
    return printRunList(this, flags)
  }
}
