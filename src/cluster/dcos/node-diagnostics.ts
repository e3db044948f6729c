// A quick script and its parser that find out why a node's services don't run.
import { fullDisksShellFunction } from './full-disks.ts'
import { parseCertificateBundle } from './host-facts.ts'
import { parseKeyValues, printKeyValueShellFunction } from './key-values.ts'
import { mesosWorkDirShellFunction } from './mesos-folders.ts'
import { detectRecoveryHoldScript } from './recovery-hold.ts'
import { dcosDataDir, zookeeperDataLocation, zookeeperTransactionsDir } from './service-data.ts'
import { dcosUnits } from './units.ts'

const services = ['zookeeper', 'mesosMaster', 'marathon', 'agent', 'publicAgent'] as const
export type DiagnosedServiceName = (typeof services)[number]

const corruptionPattern =
  'Unable to load database|CRC check failed|Unreasonable length|Not able to find valid snapshots|Corruption:'

const noAccessPattern = 'Permission denied|Cannot write to (data|snap) directory'
const portInUsePattern = 'Address already in use|EADDRINUSE'
const hostFaultPattern = `No space left on device|Read-only file system|Input/output error|${noAccessPattern}|OutOfMemoryError|Time is not synchronized`

/**
 * Patterns for log lines that name a cause, the most informative first. Stack traces and follow-up errors are left out.
 */
const causePatterns = [
  hostFaultPattern,
  corruptionPattern,
  `${portInUsePattern}|Incompatible agent info|Migration is already in progress|EXIT with status|Check failed|Failed at step`,
  'FATAL|ERROR|Error|Exception|[Ff]ailed to',
]

/** ZooKeeper's data folders as arguments for `find`. The trailing slashes make it follow a symlink to another disk. */
const zookeeperFolders = `${zookeeperDataLocation.root}/snapshot/ ${zookeeperTransactionsDir}/`

const certificates = ['root', 'client'].map(name => `${dcosDataDir}/exhibitor-tls-artifacts/${name}-cert.pem`)

/**
 * A read-only script that reports a node's full disks, service states, error logs and certificates. Works with systemd
 * 219 (EL7). Reads the logs only of services that don't listen on their port. "Foreign" files are stray files beside
 * ZooKeeper's data, and dumps and archives beside other services' data.
 */
export const diagnoseNodeServicesScript = `
${detectRecoveryHoldScript}
${printKeyValueShellFunction}
${mesosWorkDirShellFunction}
${fullDisksShellFunction}
export LC_ALL=C
echo "now=$(date +%s)"
read -r up rest </proc/uptime
echo "uptime=$up"
if [ -e /etc/mesosphere/roles/master ]; then role=master; wanted='${dcosUnits.zookeeper}:0885 ${dcosUnits.mesosMaster}:13BA ${dcosUnits.marathon}:1F90'
elif [ -e /etc/mesosphere/roles/slave_public ]; then role=agent; wanted=${dcosUnits.publicAgent}:13BB
else role=agent; wanted=${dcosUnits.agent}:13BB; fi
if [ $role = master ]; then
  # LevelDB creates its other files when Mesos starts. These get their first byte when the log joins the others.
  data=$(find "$(mesosFolder master)/replicated_log/" -maxdepth 1 \\( -name '*.log' -o -name '*.ldb' -o -name '*.sst' \\) ! -empty 2>&1)
  case $data in '' | *'No such file or directory') say empty_log yes ;; esac
fi
fullDisks "$(mesosFolder $role)" | while read -r free mount; do
  say "full $mount" "$free"
  for folder in ${zookeeperDataLocation.root}/snapshot ${zookeeperTransactionsDir}; do
    [ "$(df -P $folder 2>/dev/null | awk 'NR == 2 { print $6 }')" = "$mount" ] || continue
    say "zookeeper $mount" yes
    case $mount in ${dcosDataDir}/*) from=$mount ;; *) from=${dcosDataDir} ;; esac
    timeout 3 find "$from/" -xdev \\( -name 'version-2*' -o -name '*dcosctl*' -o -name '*[![:print:]]*' \\) -prune -o -type f -size +1024k \\
      \\( -path '${zookeeperDataLocation.root}/*' ! -name 'log.*' ! -name 'snapshot.*' -o -name '*.hprof' -o -name core -o -name 'core.[0-9]*' -o -name '*.tar' -o -name '*.tgz' -o -name '*.tar.*' \\) \\
      -printf '%s %u %p\\n' 2>/dev/null | sort -rn | head -n 10 | while read -r file; do say "foreign $mount" "$file"; done
    say room "$(df -Pk /root | awk 'NR == 2 { print $4 }')"
    break
  done
done
frozen=$(grep -ls '^State:.[Tt]' /proc/[0-9]*/status)
listening=$(timeout 3 ss -ltnp 2>/dev/null)
for each in $wanted; do
  unit=\${each%:*}
  shown=$(timeout 3 systemctl show -p User,ActiveState,SubState,NRestarts,ExecMainStartTimestampMonotonic,InactiveEnterTimestampMonotonic "$unit" 2>/dev/null)
  echo "unit $unit="$shown
  for status in $frozen; do grep -qs "/$unit.service" "\${status%/*}/cgroup" && echo "frozen $unit=yes"; done
  if grep -qs ":\${each#*:} 0*:0000 0A" /proc/net/tcp /proc/net/tcp6; then
    port=$((0x\${each#*:}))
    pid=$(echo "$listening" | awk -v port=$port '$4 ~ ":" port "$"' | sed -nr 's/.*",(pid=)?([0-9]+),.*/\\2/p' | head -n 1)
    [ -n "$pid" ] && [ -e /proc/$pid/cgroup ] && ! grep -qs "/$unit.service" /proc/$pid/cgroup || continue
    say "taken $unit" "$port $pid $(cat /proc/$pid/comm)"
  fi
  if [ $unit = ${dcosUnits.zookeeper} ]; then
    user=$(echo "$shown" | sed -n 's/^User=//p')
    [ -z "$user" ] || say "owner $unit" "$(timeout 3 find ${zookeeperFolders} -name lost+found -prune -o ! -user "$user" -printf %u -quit 2>/dev/null)"
  fi
  # What an earlier Exhibitor has logged may be repaired by now.
  ago=180
  case $unit$shown in ${dcosUnits.zookeeper}*SubState=running* | ${dcosUnits.zookeeper}*SubState=start-post*)
    ago=$(echo "$shown" | awk -F = -v up="$up" '/^ExecMainStart/ { ago = int(up - $2 / 1e6) + 1; if (ago > 0 && ago < 180) print ago }') ;;
  esac
  log=$(timeout 3 journalctl --quiet --no-pager --output=cat --reverse --since="\${ago:-180} seconds ago" -u "$unit" 2>/dev/null | head -n 1000)
  for pattern in ${causePatterns.map(pattern => `'${pattern}'`).join(' ')}; do
    line=$(printf '%s\\n' "$log" | grep -v -e '^[[:space:]]' -e '^Failed to start' | grep -E -m 1 "$pattern") && say "log $unit" "$line" && break
  done
done
for file in /run/dcos/pki/CA/ca-bundle.crt ${certificates.join(' ')}; do
  [ ! -f $file ] || say "certificate $file" "$(head -c 65536 $file)"
done
`

export interface FullDisk {
  readonly mount: string
  readonly hasZookeeper: boolean
  /** The largest files on ZooKeeper's disk that no service needs. */
  readonly foreign: readonly { readonly path: string; readonly bytes: number; readonly owner: string }[]
}

export interface SystemdUnitDiagnostics {
  readonly service: DiagnosedServiceName
  /** `restarting` means that the service exited or failed to start, and systemd is retrying. */
  readonly is: 'running' | 'frozen' | 'restarting' | 'stopped'
  /** The time since the service started or stopped. */
  readonly seconds: number | undefined
  /** The most informative line of the service's log, if it is not listening. */
  readonly log: string | undefined
  /** Another process that is listening on the service's port. */
  readonly takenBy?: { readonly port: number; readonly pid: number; readonly name: string } | undefined
  /** Set if some of the service's files don't belong to the user that it runs as. */
  readonly owners?: { readonly found: string; readonly wanted: string } | undefined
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
  /** The expiry time of the longest-lived certificate in each file, in ISO 8601. */
  readonly certificates: readonly { readonly path: string; readonly until: string }[]
}

/** Parses the script's output, and leaves out whatever the node could not report. */
export function parseNodeDiagnostics(output: string): NodeDiagnostics {
  const { said: lines, value } = parseKeyValues(output)
  const namesBelow = (key: string) =>
    lines.flatMap(([name]) => (name.startsWith(`${key} /`) ? [name.slice(key.length + 1)] : []))
  return {
    now: parsePositive(value('now')),
    ...(value('held') !== undefined && { isHeld: true }),
    ...(value('empty_log') !== undefined && { hasEmptyReplicatedLog: true }),
    room: (parsePositive(value('room')) ?? 0) * 1024,
    full: namesBelow('full').map(mount => ({
      mount,
      hasZookeeper: value(`zookeeper ${mount}`) !== undefined,
      foreign: lines.flatMap(([name, text]) => {
        const [, bytes, owner, path] = (name === `foreign ${mount}` && /^(\d{1,15}) (\S+) (\/.*)$/.exec(text)) || []
        return owner && path ? [{ path, owner, bytes: Number(bytes) }] : []
      }),
    })),
    units: services.flatMap(service => parseUnitEvidence(service, value) ?? []),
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

/** A service that systemd restarted less than this long ago and that logs errors is expected to exit again. */
const minUptimeSeconds = 30

function parseUnitEvidence(
  service: DiagnosedServiceName,
  value: (name: string) => string | undefined,
): SystemdUnitDiagnostics | undefined {
  const unit = dcosUnits[service]
  const property = (name: string) => new RegExp(`\\b${name}=(\\S*)`).exec(value(`unit ${unit}`) ?? '')?.[1]
  const since = (name: string): number | undefined => {
    const [now, then] = [parsePositive(value('uptime')), parsePositive(property(`${name}TimestampMonotonic`))]
    return now === undefined || then === undefined ? undefined : Math.max(0, now - then / 1e6)
  }
  const [state, log] = [property('ActiveState'), value(`log ${unit}`)?.slice(0, 240)]
  if (state === undefined) return undefined
  if (state === 'inactive' || state === 'failed')
    return { service, is: 'stopped', seconds: since('InactiveEnter'), log }
  const seconds = since('ExecMainStart')
  const endsAgain = log !== undefined && property('NRestarts') !== '0' && (seconds ?? 0) < minUptimeSeconds
  const isRestarting = /^(auto-restart|start-pre)/.test(property('SubState') ?? '') || endsAgain
  const [, port, pid, name] = /^(\d{1,5}) ([1-9]\d{1,8}) (.{1,64})$/.exec(value(`taken ${unit}`) ?? '') ?? []
  const [found, wanted] = [value(`owner ${unit}`), property('User')]
  return {
    service,
    is: value(`frozen ${unit}`) ? 'frozen' : isRestarting ? 'restarting' : 'running',
    seconds,
    log,
    takenBy: name ? { port: Number(port), pid: Number(pid), name } : undefined,
    owners: found && wanted ? { found, wanted } : undefined,
  }
}

export const logShowsPermissionDenied = (log = ''): boolean => new RegExp(noAccessPattern).test(log)

export const logShowsPortInUse = (log = ''): boolean => new RegExp(portInUsePattern).test(log)

/** Returns true for errors that, unlike other startup errors, won't go away by waiting. */
export const logShowsPermanentFault = (log = ''): boolean =>
  new RegExp(`${hostFaultPattern}|${portInUsePattern}`).test(log)

export const logShowsCorruption = (log = ''): boolean => new RegExp(corruptionPattern).test(log)

/**
 * Returns true if the log says that the clock is not in sync, which keeps ZooKeeper's unit from starting
 * (dcos/dcos#3594).
 */
export const logShowsUnsyncedClock = (log = ''): boolean => log.includes('Time is not synchronized')
