// Gives a systemd unit to a server that was started by hand, so that a restore can stop and start it like any other.
// The unit waits for the running process and passes a stop on to it. If there is none, it starts the same command again.

import { shellQuote } from '../../base/text/shell-quote.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { switchUserShellFunctions } from '../../clients/ssh/other-user.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { EnsembleMember } from '../config/schema.ts'
import { getStandInUnitName, zookeeperPidsShellFunction } from './processes.ts'

/**
 * Returns the path of the script that starts a member's server. Only the server's user writes, reads and runs it,
 * because the command and its variables may hold passwords.
 */
export const getMemberStartScriptPath = ({ dataDir }: EnsembleMember): string => `${dataDir}/.dcosctl-start`

/**
 * The first part of the start script: if the server already runs, waits for it to end. Otherwise updates the pid file,
 * which zkServer.sh uses to find its server. Needs `$config` and `$dataDir`.
 */
const waitOrStartScript = `${zookeeperPidsShellFunction}
for pid in $(servers); do
  (cd /proc/$pid/cwd && [ "$(tr '\\0' '\\n' </proc/$pid/cmdline | tail -n 1)" -ef "$config" ]) 2>/dev/null || continue
  trap 'kill $pid' TERM
  while [ -e /proc/$pid/cwd ]; do sleep 1; done
  exit 0
done
[ ! -e "$dataDir/zookeeper_server.pid" ] || printf %s $$ >"$dataDir/zookeeper_server.pid"`

/**
 * Writes the start script and the systemd unit for a server that has none. Arguments: `$1` unit, `$2` user, `$3`
 * dataDir, `$4` start file, `$5` the start file's first part, `$6` pid (optional), `$7` start command (optional).
 */
const installUnitScript = `${switchUserShellFunctions}
set -eu
unit=$1 file=$4 pid=$6 start=$7
asOwner "$unit" "$3" "$2"
quoted() { sed -z "s/'/'\\\\\\\\''/g; s/^/'/; s/\\$/'/" | tr '\\0' ' '; }
if [ -n "$start" ]; then start="exec /bin/sh -c $(printf %s "$start" | quoted)"
elif [ -n "$pid" ]; then
  start="cd $(readlink -z /proc/$pid/cwd | quoted)
umask $(awk '/^Umask:/ { mask = $2 } END { print mask ? mask : "022" }' /proc/$pid/status)
command export $(grep -z '^[A-Za-z_][A-Za-z0-9_]*=' /proc/$pid/environ | quoted)
exec $(quoted </proc/$pid/cmdline)"
  [ -e /proc/$pid/cwd ] || refuse "ZooKeeper has just ended"
fi
[ -z "$start" ] || printf '%s\\n' "$5" "$start" | $as /bin/sh -c 'umask 077 && cat >"$1.new" && sync && mv -f "$1.new" "$1"' dcosctl "$file"
$as test -s "$file" || refuse "ZooKeeper does not run, and the cluster file does not say how to start it"
umask 022
cat >"/etc/systemd/system/$unit" <<END
[Unit]
Description=ZooKeeper, as started by dcosctl
[Service]
User=$2
ExecStart=/bin/sh $file
LimitNOFILE=524288
SuccessExitStatus=143
END
sync
systemctl daemon-reload
[ -z "$pid" ] || systemctl start "$unit"`

/**
 * Installs the unit without stopping the server. Safe to repeat.
 * @throws ScriptFailedError
 */
export async function installUnitForHandStartedServer(
  host: Host,
  member: EnsembleMember,
  config: string,
  pid: number | undefined,
): Promise<void> {
  const { clientPort, runAs, dataDir, start = '' } = member
  const beginning = `config=${shellQuote(config)} dataDir=${shellQuote(dataDir)}${waitOrStartScript}`
  const args = [
    getStandInUnitName(clientPort),
    runAs,
    dataDir,
    getMemberStartScriptPath(member),
    beginning,
    String(pid ?? ''),
    start,
  ]
  await runScriptOrThrow(host, 'writing a unit for ZooKeeper', installUnitScript, {
    as: 'root',
    args,
    timeoutMs: 120_000,
  })
}
