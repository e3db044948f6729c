// Proves that a server still runs with the port and folders of the cluster file, after its settings were edited.
import { readScript } from '../../base/shell/script.ts'
import type { ScriptHost } from '../../clients/ssh/host.ts'
import type { EnsembleMember } from '../config/schema.ts'
import type { ZookeeperProcess } from './processes.ts'

export const runsAsBeforeScript = readScript(import.meta, 'scripts/runs-as-before.sh')

/**
 * True if the settings have changed since the process started, it listens on the member's port, and it writes to the
 * member's folders.
 * @param diskSetup what the settings say now, as far as they can be read
 */
export async function runsAsBeforeEdit(
  host: ScriptHost,
  inspectionUser: 'root' | 'login',
  { pid, config: cfgPath }: ZookeeperProcess,
  { clientPort, dataDir, dataLogDir = dataDir }: EnsembleMember,
  diskSetup: { readonly dynamicConfig?: string | undefined; readonly dataDir?: string; readonly dataLogDir?: string },
): Promise<boolean> {
  const foldersToProve = [
    ...(diskSetup.dataDir === dataDir ? [] : [dataDir]),
    ...(diskSetup.dataLogDir === dataLogDir ? [] : [dataLogDir]),
  ]
  const { stdout } = await host.run(runsAsBeforeScript, {
    purpose: 'looking at what ZooKeeper has open',
    runAs: inspectionUser === 'root' ? 'root-if-allowed' : inspectionUser,
    variables: { pid, clientPort, dataLogDir, config: cfgPath, dynamicConfig: diskSetup.dynamicConfig ?? cfgPath },
    args: foldersToProve,
    timeoutMs: 30_000,
  })
  return stdout.trim() === 'yes'
}
