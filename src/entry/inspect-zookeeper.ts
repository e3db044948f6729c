// `inspect zookeeper`.

import { type InspectZookeeperFlags, inspectZookeeper } from '../backup/inspect/zookeeper.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'

export async function runInspectZookeeper(command: BaseCommand, flags: InspectZookeeperFlags & ConfigFlag) {
  const openStore = async () => (await import('../cli/load-config.ts')).loadStoreContext({ config: flags.config })
  const { error, json } = await inspectZookeeper(flags, process.stdout, openStore)
  if (error) command.showFailure(error)
  return json
}
