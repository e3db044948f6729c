// `dcosctl backup remove`: deletes one backup by name.

import { Flags } from '@oclif/core'
import { textArgument } from '../../src/cli/argument.ts'
import { BaseCommand } from '../../src/cli/base-command.ts'
import { runFlags, storeFlag } from '../../src/cli/run-flags.ts'

export default class BackupRemove extends BaseCommand {
  static override summary = 'Delete one backup, after showing it to you.'
  static override description =
    `For backups that \`dcosctl backup prune\` never deletes: damaged ones, those with a wrong date, and those not signed by anyone you trust.
The store keeps a record of the removal, so that no host reports the backup as lost. That also works for a backup that is already gone.`
  static override examples = [
    "<%= config.bin %> backup remove 2027-11-20T020000Z-7f3a --reason 'the clock was wrong that night'",
  ]
  static override args = { backup: textArgument({ description: 'name of the backup, or "latest"', required: true }) }
  static override flags = {
    ...runFlags,
    reason: Flags.string({ description: 'why you delete it; recorded in the journal', required: true }),
    ...storeFlag('main'),
  }

  async run() {
    const { args, flags } = await this.parse(BackupRemove)
    const { withWorld } = await import('../../src/cluster/open.ts')
    const { planRemoveOrForget } = await import('../../src/backup/copy/remove.ts')
    const { confirm } = await import('../../src/runs/confirm.ts')
    const { startRun } = await import('../../src/runs/start.ts')
    const { reportRun } = await import('../../src/runs/report.ts')
    const { inStore } = await import('../../src/cluster/context/stores.ts')
    return withWorld(flags, async opened => {
      const world = inStore(opened, flags.store)
      const { plan, preview, warning } = await planRemoveOrForget(world, args.backup, flags.reason)
      await confirm(plan.cluster.name, plan.title, flags.confirm, `${preview}\n`, warning)
      return this.report(reportRun(await startRun(world, plan, flags)))
    })
  }
}
