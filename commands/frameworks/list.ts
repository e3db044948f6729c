// `dcosctl frameworks list`: lists frameworks, and the reservations, volumes and znodes that removed ones left behind.
import { BaseCommand } from '../../src/cli/base-command.ts'

export default class FrameworksList extends BaseCommand {
  static override needs = 'mesos' as const
  static override summary = 'List frameworks, and what removed ones left behind.'
  static override description =
    `Shows the resources and persistent volumes that are reserved on agents for each framework, and what it keeps in ZooKeeper under \`/dcos-service-*\`.
Mesos forgets removed frameworks when its leader changes. What they left behind is listed all the same, with the state \`unknown\`.`
  static override examples = [
    '<%= config.bin %> frameworks list',
    {
      description: 'Print what is reserved on which agent:',
      command: "<%= config.bin %> frameworks list --json | jq '.frameworks[].reservations'",
    },
  ]

  async run() {
    const { flags } = await this.parse(FrameworksList)
    const { runFrameworksList } = await import('../../src/entry/list-frameworks.ts')
    return runFrameworksList(this, flags)
  }
}
