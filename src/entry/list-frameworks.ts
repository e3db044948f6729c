// `frameworks list`.

import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { discoverFrameworks } from '../operations/frameworks/discover-frameworks.ts'
import { formatFrameworkList } from '../operations/frameworks/list-text.ts'

export async function runFrameworksList(command: BaseCommand, flags: ConfigFlag) {
  const discoveredFrameworks = await withCluster(flags, discoverFrameworks)
  command.printResult(formatFrameworkList(discoveredFrameworks, command.hasColours()))
  const { frameworks, unowned, agentsAway, znodes } = discoveredFrameworks
  return { frameworks, unowned, agentsAway, unreadable: znodes.unreadable }
}
