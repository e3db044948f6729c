// Gives a systemd unit to a server that was started by hand, so that a restore can stop and start it like any other.
// The unit waits for the running process and passes a stop on to it. If there is none, it starts the same command again.

import { readScript, withVariables } from '../../base/shell/script.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { EnsembleMember } from '../config/schema.ts'
import { getStandInUnitName } from './processes.ts'

/**
 * Returns the path of the script that starts a member's server. Only the server's user writes, reads and runs it,
 * because the command and its variables may hold passwords.
 */
export const getMemberStartScriptPath = ({ dataDir }: EnsembleMember): string => `${dataDir}/.dcosctl-start`

const waitOrStartScript = readScript(import.meta, 'scripts/wait-or-start.sh')
const installUnitScript = readScript(import.meta, 'scripts/install-unit.sh')

/**
 * Installs the unit without stopping the server. Safe to repeat.
 * @throws ScriptFailedError
 */
export async function installUnitForHandStartedServer(
  host: Host,
  member: EnsembleMember,
  zooCfgPath: string,
  runningServerPid: number | undefined,
): Promise<void> {
  const { runAs, dataDir, start: startCommand = '' } = member
  const scriptVariables = {
    unit: getStandInUnitName(member),
    user: runAs,
    dataDir,
    file: getMemberStartScriptPath(member),
    beginning: withVariables(waitOrStartScript, { config: zooCfgPath, dataDir }),
    pid: runningServerPid ?? '',
    start: startCommand,
  }
  await runScriptOrThrow(host, 'writing a unit for ZooKeeper', installUnitScript, {
    runAs: 'root',
    variables: scriptVariables,
    timeoutMs: 120_000,
  })
}
