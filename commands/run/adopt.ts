// `dcosctl run adopt`: continues a run that was started on another host.

import { stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import { progressAndConfirmFlags, windowFlag } from '../../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../../src/health/diagnosing-command.ts'

export default class RunAdopt extends DiagnosingCommand {
  static override summary = 'Take over a run that was started on another host.'
  static override description =
    `First copy the run's folder from the other host to the same place on this one. Once you have taken over the run, the nodes refuse its commands from the other host.
If the folder is lost, release the lock instead:  dcosctl run abandon RUN --lost --reason …`
  static override examples = [
    {
      description: 'Copy the journal, then continue the run:',
      command:
        'scp -r old-laptop:.local/state/dcosctl/orchard/runs/2026-11-20T020000Z-7f3a ~/.local/state/dcosctl/orchard/runs/',
    },
    '<%= config.bin %> run adopt 2026-11-20T020000Z-7f3a',
  ]
  static override args = { run: stringArgumentWithoutStdin({ description: 'name of the run', required: true }) }
  static override flags = { ...windowFlag, ...progressAndConfirmFlags }

  async run() {
    const { args, flags } = await this.parse(RunAdopt)
    const { runAdopt } = await import('../../src/entry/change-runs.ts')
    return runAdopt(this, args.run, flags)
  }
}
