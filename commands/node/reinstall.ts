// `dcosctl node reinstall`: installs DC/OS again on a node with a new disk or broken packages.

import { Flags } from '@oclif/core'
import { stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'
import {
  buildAcceptRiskFlags,
  buildAgeIdentityFlag,
  planAndRunFlags,
  runExitCodesHelp,
  serviceRisks,
  withIdentity,
} from '../../src/cli/run-flags.ts'
import { DiagnosingCommand } from '../../src/health/diagnosing-command.ts'

export default class NodeReinstall extends DiagnosingCommand {
  static override needs = 'dcos' as const
  static override summary = 'Install DC/OS again on a node with a new disk or broken packages.'
  static override description =
    `Installs the version that the masters run, from the bootstrap host. Nothing is deleted: the old programs are moved aside, and data below /var/lib stays in use.
A master is reinstalled only while all others are healthy. An agent that still runs is drained first. If the node has a new host key, use \`dcosctl node trust\` before.

${runExitCodesHelp}`
  static override examples = [
    {
      description: 'Show the steps, and what does not come back:',
      command: '<%= config.bin %> node reinstall a1 --plan',
    },
    "<%= config.bin %> node reinstall m2 --accept empty-machine --reason 'new disk'",
  ]
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of the node', required: true }),
  }
  static override flags = {
    ...planAndRunFlags,
    accept: buildAcceptRiskFlags(['empty-machine', ...serviceRisks, 'lose-volumes']).accept,
    reason: Flags.string({ description: 'why; recorded in the plan and the journal' }),
    agent: Flags.option({
      options: ['private', 'public'] as const,
      description: 'which kind of agent an empty machine was',
    })(),
    'script-url': Flags.string({
      description: 'where dcos_install.sh is served (default: where the masters were installed from)',
      helpValue: 'URL',
    }),
    ...buildAgeIdentityFlag("age key, to read Exhibitor's TLS files or an agent's old id from encrypted backups"),
  }

  async run() {
    const { args, flags } = await this.parse(NodeReinstall)
    const { runNodeReinstall } = await import('../../src/entry/change-nodes.ts')
    return runNodeReinstall(this, args.node, withIdentity(flags))
  }
}
