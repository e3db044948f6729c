// A quick script and its parser that find out why a node's services don't run.

import { fullDisksShellFunction } from '../dcos/full-disks.ts'
import { parseCertificateBundle } from '../dcos/host-facts.ts'
import { type KeyValues, parseKeyValues, printKeyValueShellFunction } from '../dcos/key-values.ts'
import { detectRecoveryHoldScript } from '../dcos/recovery-hold.ts'
import { dcosDataDir, zookeeperDataLocation } from '../dcos/service-data.ts'
import { isListeningShellFunction } from './listening-port.ts'
import { type FailingUnit, otherUnitsScript, parseFailingUnits } from './other-units.ts'
import { type DiagnosedServiceName, diagnosedServices, useServiceShellFunction } from './service-layout.ts'
import { exitWindowSeconds, type ProcessExit, parseUnitJournal, unitJournalShellFunction } from './unit-journal.ts'

const certificates = ['root', 'client'].map(name => `${dcosDataDir}/exhibitor-tls-artifacts/${name}-cert.pem`)

/** "Foreign" files are stray files beside ZooKeeper's data, and dumps and archives beside the data of other DC/OS services. */
const fullDisksScript = `
fullDisks \${workDir:+"$workDir"} \${dataDir:+"$dataDir" "$logDir"} | while read -r lacking mount; do
  say "full $mount" "$lacking"
  for folder in \${dataDir:+"$dataDir" "$logDir"}; do
    [ "$(df -P "$folder" 2>/dev/null | awk 'NR == 2 { print $6 }')" = "$mount" ] || continue
    say "zookeeper $mount" yes
    case $mount in ${dcosDataDir}/*) from=$mount ;; *) from=${dcosDataDir} ;; esac
    timeout 3 find "$from/" -xdev \\( -name 'version-2*' -o -name '*dcosctl*' -o -name '*[![:print:]]*' \\) -prune -o -type f -size +1024k \\
      \\( -path '${zookeeperDataLocation.root}/*' ! -name 'log.*' ! -name 'snapshot.*' -o -name '*.hprof' -o -name core -o -name 'core.[0-9]*' -o -name '*.tar' -o -name '*.tgz' -o -name '*.tar.*' \\) \\
      -printf '%s %u %p\\n' 2>/dev/null | sort -rn | head -n 10 | while read -r file; do say "foreign $mount" "$file"; done
    say room "$(df -Pk /root | awk 'NR == 2 { print $4 }')"
    break
  done
done`

/** Reads the journal only of a service that does not listen on its port, or that may have just been restarted. */
const servicesScript = `${useServiceShellFunction}
${isListeningShellFunction}
frozen=$(grep -ls '^State:.[Tt]' /proc/[0-9]*/status)
for each in $services; do
  useService $each
  say "service $service" "$port $unit"
  listens=$pid
  [ -n "$pid" ] || ! isListening $port || listens=yes
  if [ -n "$unit" ] && [ -e "/proc/$pid/cgroup" ] && ! isInUnit $pid; then
    say "taken $service" "$port $pid $(cat /proc/$pid/comm)"
    listens=
  fi
  say "listens $service" "$listens"
  shown=
  [ -z "$unit" ] || shown=$(timeout 3 systemctl show -p User,ActiveState,SubState,NRestarts,ExecMainStartTimestampMonotonic,InactiveEnterTimestampMonotonic "$unit" 2>/dev/null)
  echo "unit $service="$shown
  for status in $frozen; do
    [ "$status" != "/proc/$listens/status" ] && ! grep -qs "/$unit.service" "\${status%/*}/cgroup" || say "frozen $service" yes
  done
  if [ $service = zookeeper ] && [ -z "$listens" ]; then
    user=\${owner:-$(echo "$shown" | sed -n 's/^User=//p')}
    say user "$user"
    say folder "$dataDir"
    say folder "$logDir"
    # The slashes make find follow a link to another disk.
    [ -z "$user" ] || say owner "$(timeout 3 find "$dataDir/" "$logDir/" \\( -name lost+found -o -name '*dcosctl*' \\) -prune -o ! -user "$user" \\( -path '*/version-2' -o -path '*/version-2/*' -o ! -perm -004 -o -type d \\) -printf %u -quit 2>/dev/null)"
  fi
  [ -n "$unit" ] || continue
  [ -z "$listens" ] || for property in $shown; do
    case $property in
      NRestarts=0) continue 2 ;;
      ExecMainStart*=[0-9]*) [ $((\${up%.*} - \${property#*=} / 1000000)) -le ${exitWindowSeconds} ] || continue 2 ;;
    esac
  done
  journal "$unit" "journal $service"
done`

/**
 * Returns a read-only script that reports a node's full disks, service states, journals and certificates.
 * @param layout see `service-layout.ts`
 * @param skipsServices leaves out ZooKeeper, Mesos and Marathon, which take most of its time
 */
export const buildNodeDiagnosticsScript = (layout: string, skipsServices = false): string => `${layout}
${detectRecoveryHoldScript}
${printKeyValueShellFunction}
${fullDisksShellFunction}
${unitJournalShellFunction}
export LC_ALL=C
echo "now=$(date +%s)"
read -r up rest </proc/uptime
echo "uptime=$up"
case $services in *mesosMaster*)
  # LevelDB creates its other files when Mesos starts. These get their first byte when the log joins the others.
  data=$(find "$workDir/replicated_log/" -maxdepth 1 \\( -name '*.log' -o -name '*.ldb' -o -name '*.sst' \\) ! -empty 2>&1)
  case $data in '' | *'No such file or directory') say empty_log yes ;; esac
esac
${fullDisksScript}
${skipsServices ? '' : servicesScript}
${otherUnitsScript}
for file in /run/dcos/pki/CA/ca-bundle.crt ${certificates.join(' ')}; do
  [ ! -f $file ] || say "certificate $file" "$(head -c 65536 $file)"
done
`

export interface FullDisk {
  readonly mount: string
  /** Set if it has free space, but no file can be created. */
  readonly lacksInodes?: true
  readonly hasZookeeper: boolean
  /** The largest files on ZooKeeper's disk that no service needs. */
  readonly foreign: readonly { readonly path: string; readonly bytes: number; readonly owner: string }[]
}

export interface SystemdUnitDiagnostics {
  readonly service: DiagnosedServiceName
  /** The unit's name without `.service`. Undefined for a server that was started by hand. */
  readonly unit: string | undefined
  /** `restarting` means that the service exited or failed to start, and systemd is retrying. */
  readonly is: 'running' | 'frozen' | 'restarting' | 'stopped'
  /** The time since the service started or stopped. */
  readonly seconds: number | undefined
  /** The last words of the process that ended, or else an error of a running one that does not listen. */
  readonly log: string | undefined
  readonly exit?: ProcessExit | undefined
  /** The service's port, if it does not listen there. */
  readonly closedPort?: number | undefined
  /** Another process that is listening on the service's port. */
  readonly takenBy?: { readonly port: number; readonly pid: number; readonly name: string } | undefined
  /** Set if some files in the service's `folders` don't belong to the user that it runs as. */
  readonly owners?: { readonly found: string; readonly wanted: string; readonly folders: readonly string[] } | undefined
}

export interface NodeDiagnostics {
  /** The node's clock, in seconds since the epoch. */
  readonly now: number | undefined
  /** Set if a recovery keeps services of this master stopped. */
  readonly isHeld?: true
  /** Set if this master's replicated log is missing or holds nothing, as after an installation. */
  readonly hasEmptyReplicatedLog?: true
  readonly full: readonly FullDisk[]
  /** Free bytes in /root, if ZooKeeper's disk is full. */
  readonly room: number
  readonly units: readonly SystemdUnitDiagnostics[]
  /** The units besides `units` that should run, and don't. */
  readonly failingUnits?: readonly FailingUnit[]
  /** The expiry time of the longest-lived certificate in each file, in ISO 8601. */
  readonly certificates: readonly { readonly path: string; readonly until: string }[]
}

/**
 * Parses the script's output, and leaves out whatever the node could not report.
 * @param redact removes secrets from the lines of a log
 */
export function parseNodeDiagnostics(output: string, redact: (text: string) => string): NodeDiagnostics {
  const answer = parseKeyValues(output)
  const { said: lines, value } = answer
  const namesBelow = (key: string) =>
    lines.flatMap(([name]) => (name.startsWith(`${key} /`) ? [name.slice(key.length + 1)] : []))
  return {
    now: parsePositive(value('now')),
    ...(value('held') !== undefined && { isHeld: true }),
    ...(value('empty_log') !== undefined && { hasEmptyReplicatedLog: true }),
    room: (parsePositive(value('room')) ?? 0) * 1024,
    full: namesBelow('full').map(mount => ({
      mount,
      ...(value(`full ${mount}`) === 'inodes' && { lacksInodes: true }),
      hasZookeeper: value(`zookeeper ${mount}`) !== undefined,
      foreign: lines.flatMap(([name, text]) => {
        const [, bytes, owner, path] = (name === `foreign ${mount}` && /^(\d{1,15}) (\S+) (\/.*)$/.exec(text)) || []
        return owner && path ? [{ path, owner, bytes: Number(bytes) }] : []
      }),
    })),
    units: diagnosedServices.flatMap(service => parseUnitEvidence(service, answer, redact) ?? []),
    failingUnits: parseFailingUnits(answer, parsePositive(value('uptime')) ?? 0, redact),
    certificates: namesBelow('certificate').flatMap(path => {
      const until = parseCertificateBundle(value(`certificate ${path}`) ?? '')
        .map(each => each.until.toISOString())
        .toSorted()
        .at(-1)
      return until === undefined ? [] : [{ path, until }]
    }),
  }
}

const parsePositive = (text = ''): number | undefined => (/^\d{1,15}(\.\d+)?$/.test(text) && Number(text)) || undefined

function parseUnitEvidence(
  service: DiagnosedServiceName,
  { value, values }: KeyValues,
  redact: (text: string) => string,
): SystemdUnitDiagnostics | undefined {
  const [, ownPort, unit] = /^(\d{1,5})(?: ([\w.@-]{1,200}))?$/.exec(value(`service ${service}`) ?? '') ?? []
  const property = (name: string) => new RegExp(`\\b${name}=(\\S*)`).exec(value(`unit ${service}`) ?? '')?.[1]
  const uptime = parsePositive(value('uptime'))
  const since = (name: string): number | undefined => {
    const then = parsePositive(property(`${name}TimestampMonotonic`))
    return uptime === undefined || then === undefined ? undefined : Math.max(0, uptime - then / 1e6)
  }
  const listens = value(`listens ${service}`) !== undefined
  const state = unit === undefined ? (listens ? 'active' : 'inactive') : property('ActiveState')
  if (ownPort === undefined || state === undefined) return undefined

  const { exit, complaint } = parseUnitJournal(values(`journal ${service}`), uptime ?? 0, redact)
  const [, port, pid, name] = /^(\d{1,5}) ([1-9]\d{1,8}) (.{1,64})$/.exec(value(`taken ${service}`) ?? '') ?? []
  const [found, wanted] = service === 'zookeeper' ? [value('owner'), value('user')] : []
  const isStopped = state === 'inactive' || state === 'failed'
  const isRestarting = /^(auto-restart|start-pre)/.test(property('SubState') ?? '')
  return {
    service,
    unit,
    is: isStopped ? 'stopped' : value(`frozen ${service}`) ? 'frozen' : isRestarting ? 'restarting' : 'running',
    seconds: since(isStopped ? 'InactiveEnter' : 'ExecMainStart'),
    log: exit ? exit.quote : listens || isStopped ? undefined : complaint,
    exit,
    closedPort: listens ? undefined : Number(ownPort),
    takenBy: name ? { port: Number(port), pid: Number(pid), name } : undefined,
    owners: found && wanted ? { found, wanted, folders: [...new Set(values('folder'))] } : undefined,
  }
}
