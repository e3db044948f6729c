// A script and its parser that collect facts about a node's host: clock, memory, disks, journal, certificates.
import { X509Certificate } from 'node:crypto'
import type { ScheduledReboot } from '../../plan/facts/scheduled-reboot.ts'
import { findCheckRunnerScript, parseDcosCheckResult } from './check-runner.ts'
import { parseKeyValues, printKeyValueShellFunction } from './key-values.ts'
import { dcosVersionFile } from './master-files.ts'
import { mesosWorkDirShellFunction } from './mesos-folders.ts'
import { detectInterruptedInstallScript, parseDcosVersionFile } from './node.ts'
import { detectScheduledRebootScript, parseScheduledReboots } from './scheduled-reboot.ts'
import { zookeeperTransactionsDir } from './service-data.ts'
import { dcosUnits } from './units.ts'

/** ZooKeeper's digest of `super:secret`, the default password of DC/OS Enterprise. */
const defaultSuperDigest = 'super:lK75jTNcA+U9vtVEw5vB51mj/w4='

const watchedUnits: readonly string[] = [
  dcosUnits.zookeeper,
  dcosUnits.mesosMaster,
  dcosUnits.marathon,
  dcosUnits.metronome,
]

/** The texts to search the systemd journals for (mesosphere/bun, checks/search_checks.yaml). */
const zookeeperLogPatterns = ['fsync-ing the write ahead log', 'Len error']
const kernelLogPatterns = [
  'invoked oom-killer',
  ' blocked for more than ',
  'SLUB: Unable to allocate memory on node -1',
]

/**
 * Turns CockroachDB's metrics into the value of `iamRanges`. Only the first live holder of a range counts it as lacking
 * copies. So a member that holds nothing reports 0, and without a majority, where nobody is live, all members do.
 */
export const summarizeIamMetricsCommand = `awk '
  /^ranges_(unavailable|underreplicated)/ { sum += $2; seen = 1 }
  /^liveness_livenodes[{ ]/ && $2 == 0 { alone = 1 }
  /^replicas[{ ]/ && $2 == 0 { empty = 1 }
  END { print (!seen ? "silent" : alone ? "no-majority" : empty ? "no-copies" : sum) }'`

/** Collects only the facts that an upgrade needs. It reads no journals, so it takes a second. */
export const hostFactsForUpgradeScript = `
${printKeyValueShellFunction}
${detectInterruptedInstallScript}
${detectScheduledRebootScript}
${mesosWorkDirShellFunction}
for folder in / /var/lib/dcos ${zookeeperTransactionsDir} /opt/mesosphere /var/log /var/lib/mesos /var/lib/docker \
  $([ ! -e /etc/mesosphere/roles/master ] && mesosFolder agent || mesosFolder master); do
  [ -d "$folder" ] && say "disk $folder" "$(timeout 5 df -Pk "$folder" 2>/dev/null | awk 'NR == 2 { print $2, $4, $6 }')"
done
[ -d /var/lib/dcos/cockroach ] && say iam "$(curl -fskLm 5 http://127.0.0.1:8090/_status/vars 2>/dev/null |
  ${summarizeIamMetricsCommand})"
say clock "$(timeout 5 timedatectl 2>/dev/null | sed -n 's/^.*synchronized: *//p')"
${findCheckRunnerScript}
say clock-check "$([ "$runner" = none ] || timeout 10 /opt/mesosphere/bin/dcos-shell "$runner" check node-poststart clock_sync 2>/dev/null)"
`

/**
 * Matches the journal entry that systemd writes when a unit has started (systemd sd-messages.h,
 * SD_MESSAGE_UNIT_STARTED).
 */
const unitStarted = 'MESSAGE_ID=39f53479d3a045ac8e11786248231fbf'

/**
 * Collects all host facts. The arguments are the addresses of the other masters. Reads each journal backwards for at
 * most 20 s, and prints only public certificates. Works with systemd 219 (EL7).
 */
export const allHostFactsScript = `${hostFactsForUpgradeScript}
# How often each of these texts (a|b) occurs in the last 24 hours, then how journalctl ended.
count() { texts=$1; shift
  { timeout 20 nice journalctl --quiet --no-pager --output=cat --reverse --since='24 hours ago' "$@" 2>/dev/null; echo "ended $?"; } |
    LC_ALL=C awk -v texts="$texts" 'BEGIN { n = split(texts, text, "|") }
      { for (i = 1; i <= n; i++) if (index($0, text[i])) found[i]++; last = $0 }
      END { for (i = 1; i <= n; i++) printf "%d ", found[i]; print last }'; }
processes() { grep -l "/$1.service" /proc/[0-9]*/cgroup 2>/dev/null | cut -d / -f 3; }
PATH=$PATH:/usr/sbin:/sbin
zookeeper=$(processes ${dcosUnits.zookeeper})
say systemd "$(timeout 5 systemctl show -p Version 2>/dev/null)"
say os "$(. /etc/os-release 2>/dev/null; echo "$ID")"
say version "$(cat /${dcosVersionFile} 2>/dev/null)"
say kernel "$(uname -r)"
say memory "$(awk '/^MemTotal:/ { print $2 }' /proc/meminfo)"
say swapped "$(for pid in $zookeeper $(processes ${dcosUnits.mesosMaster}); do
  cat "/proc/$pid/status" 2>/dev/null; done | awk '/^VmSwap:/ { sum += $2 } END { print sum + 0 }')"
say noexec "$(for folder in /tmp /var/lib/dcos /var/lib/mesos; do
  findmnt -no OPTIONS -T "$folder" 2>/dev/null | grep -qw noexec && echo "$folder"; done)"
say ipset "$(command -v ipset)"
say ipv6 "$(if grep -qsx 0 /proc/sys/net/ipv6/conf/all/disable_ipv6; then echo on
  elif grep -qs -e '^DCOS_NET_IPV6=true' -e '"enable_ipv6": *true' /opt/mesosphere/etc/dcos_net /opt/mesosphere/etc/overlay/config/*.json
  then echo missing; else echo unused; fi)"
[ -e /etc/mesosphere/roles/master ] && say zookeeper-journal "$(count '${zookeeperLogPatterns.join('|')}' --unit=${dcosUnits.zookeeper})"
[ -e /etc/mesosphere/roles/master ] && say mesos-starts "$(timeout 5 journalctl --quiet --no-pager --output=cat --since='10 minutes ago' \
  ${unitStarted} UNIT=${dcosUnits.mesosMaster}.service 2>/dev/null | wc -l)"
say kernel-journal "$(count '${kernelLogPatterns.join('|')}' _TRANSPORT=kernel)"
say ca "$(head -c 65536 /run/dcos/pki/CA/ca-bundle.crt 2>/dev/null)"
say mode "$(sed -n 's/.*"security" *: *"\\([a-z]*\\)".*/\\1/p' /opt/mesosphere/etc/bootstrap-config.json 2>/dev/null)"
[ -n "$zookeeper" ] && say password "$(for pid in $zookeeper; do tr '\\0' '\\n' <"/proc/$pid/cmdline" 2>/dev/null; done |
  grep -qF 'superDigest=${defaultSuperDigest}' && echo usual || echo other)"
say updates "$(apt-config dump APT::Periodic::Unattended-Upgrade 2>/dev/null | grep -q '"[1-9]' && echo unattended-upgrades
  for unit in yum-cron.service dnf-automatic.timer dnf-automatic-install.timer update-engine.service locksmithd.service; do
    systemctl is-active "$unit" >/dev/null 2>&1 && echo "$unit"; done)"
say unwanted "$(for unit in firewalld dnsmasq nscd; do systemctl is-active $unit >/dev/null 2>&1 && echo $unit; done)"
say docker "$(timeout 5 docker --version 2>/dev/null | sed 's/^Docker version \\([^, ]*\\).*/\\1/')"
# Not apt-mark showhold: it writes the caches of apt.
if command -v apt-mark >/dev/null; then say docker-held "$(timeout 5 dpkg --get-selections 2>/dev/null | grep -q 'docker.*hold$' && echo yes || echo no)"
elif command -v yum >/dev/null; then say docker-held "$(grep -qs -e '^[^#!]*docker' /etc/yum/pluginconf.d/versionlock.list /etc/dnf/plugins/versionlock.list ||
  grep -qs -e '^ *exclude.*docker' /etc/yum.conf /etc/dnf/dnf.conf /etc/yum.repos.d/*.repo && echo yes || echo no)"; fi
command -v docker >/dev/null && say docker-answers "$(timeout 10 docker info >/dev/null 2>&1 && echo yes || echo no)"
# Not exhibitor-tls-artifacts: without its files, Exhibitor starts without TLS.
say readable "$(find /var/lib/dcos/exhibitor/zookeeper -maxdepth 0 -perm -o+r -perm -o+x 2>/dev/null)"
for address in "$@"; do
  trip=$(ping -nqc 3 -i 0.2 -W 2 "$address" 2>/dev/null | awk -F / '/^(rtt|round-trip)/ { print $5 }')
  # Where ping is not let through: how long Mesos' port takes to accept a connection.
  [ -n "$trip" ] || trip=$(curl -so /dev/null -m 2 -w '%{time_connect}' "http://$address:5050/version" | awk '$1 > 0 { print $1 * 1000 }')
  say "trip $address" "$trip"
done
for unit in ${watchedUnits.join(' ')}; do
  say "unit $unit" "$(systemctl show -p NRestarts -p ExecMainStartTimestampMonotonic $unit 2>/dev/null)"
done
`

interface Disk {
  readonly folder: string
  readonly kib: number
  readonly freeKib: number
  /** The mount point of the folder's file system. */
  readonly mount: string
}

/** The start history of one systemd unit. */
interface UnitStarts {
  /** The time of the last start, in microseconds since the host booted. */
  readonly last: number
  /** The number of automatic restarts. systemd reports it since version 235. */
  readonly restarts: number | undefined
}

/** Facts about a node's host. A field is undefined if the host could not report it. */
export interface HostFacts {
  readonly brokenSwap: string | undefined
  readonly reboots: readonly ScheduledReboot[]
  /** The installed DC/OS version. */
  readonly version: string | undefined
  readonly systemd: number | undefined
  /** The clock's sync status, from the kernel and from DC/OS' own check, which also measures the offset. */
  readonly clock: { readonly isInSync: boolean; readonly says: string } | undefined
  /** The `ID` from os-release, such as `centos`. */
  readonly os: string | undefined
  readonly memoryKib: number | undefined
  /** Memory of ZooKeeper and Mesos that is in swap space. */
  readonly swappedKib: number | undefined
  readonly disks: readonly Disk[]
  /** Folders from which nothing can be executed. */
  readonly noexec: readonly string[]
  readonly hasIpset: boolean
  readonly kernel: string | undefined
  readonly hasIpv6: boolean | undefined
  /** True if IPv6 is off in the kernel but on in config.yaml. */
  readonly lacksIpv6: boolean | undefined
  /** The number of Mesos master starts in the last 10 minutes. */
  readonly mesosStarts: number | undefined
  /** This field and the next four count warnings in the ZooKeeper and kernel journals in the last 24 hours. */
  readonly slowSyncs: number | undefined
  readonly tooLarge: number | undefined
  readonly outOfMemory: number | undefined
  readonly blocked: number | undefined
  readonly kernelMemory: number | undefined
  /** The certificates of the cluster's own certificate authority, which only DC/OS Enterprise has. */
  readonly authorities: readonly { readonly subject: string; readonly until: Date }[]
  /** Security mode of DC/OS Enterprise; undefined on open DC/OS. */
  readonly mode: string | undefined
  /** True if ZooKeeper uses the default superuser password; undefined if ZooKeeper is not running. */
  readonly hasUsualPassword: boolean | undefined
  /** Programs that install updates by themselves. */
  readonly updates: readonly string[]
  /** Running services that DC/OS requires to be off. */
  readonly unwanted: readonly string[]
  /** The Docker version, or undefined if Docker is not installed. */
  readonly docker: string | undefined
  /** True if the package manager pins the Docker version; undefined if Docker comes with the operating system. */
  readonly isDockerHeld: boolean | undefined
  readonly dockerAnswers: boolean | undefined
  /** Folders with secrets that every user of the host can read. */
  readonly readable: readonly string[]
  /** The number of ranges of the IAM database that lack replicas, or why this master can't count them; undefined if there is no such database. */
  readonly iamRanges: number | 'silent' | 'no-majority' | 'no-copies' | undefined
  /** The round-trip time to each other master in milliseconds, by address. */
  readonly trips: Readonly<Record<string, number>>
  readonly starts: Readonly<Record<string, UnitStarts>>
}

/** Parses the output of the host facts scripts. */
export function parseHostFacts(output: string): HostFacts {
  const answer = parseKeyValues(output)
  const { said, all, value, words } = answer
  const is = (key: string, word: string) => (value(key) === undefined ? undefined : value(key) === word)
  const number = (key: string) => parseInteger(all.get(key))
  const below = (key: string) =>
    said.flatMap(([name, value]) => (name.startsWith(`${key} `) ? [[name.slice(key.length + 1), value] as const] : []))
  const [slowSyncs, tooLarge] = parseCounts(all.get('zookeeper-journal'))
  const [outOfMemory, blocked, kernelMemory] = parseCounts(all.get('kernel-journal'))
  const iam = value('iam')
  return {
    brokenSwap: all.get('swap'),
    reboots: parseScheduledReboots(answer),
    version: parseDcosVersionFile(all.get('version')),
    systemd: parseInteger(/\d+/.exec(all.get('systemd') ?? '')?.[0]),
    clock: getClockStatus(is('clock', 'yes'), parseDcosCheckResult('clock_sync', all.get('clock-check') ?? '')),
    os: value('os'),
    kernel: value('kernel'),
    memoryKib: number('memory'),
    swappedKib: number('swapped'),
    disks: below('disk').flatMap(([folder, value]) => {
      const [, kib, free, mount] = /^(\d+) (\d+) (.+)$/.exec(value) ?? []
      return mount === undefined ? [] : [{ folder, kib: Number(kib), freeKib: Number(free), mount }]
    }),
    noexec: words('noexec'),
    hasIpset: value('ipset') !== undefined,
    hasIpv6: is('ipv6', 'on'),
    lacksIpv6: is('ipv6', 'missing'),
    mesosStarts: number('mesos-starts'),
    slowSyncs,
    tooLarge,
    outOfMemory,
    blocked,
    kernelMemory,
    authorities: parseCertificateBundle(all.get('ca') ?? ''),
    mode: value('mode'),
    hasUsualPassword: is('password', 'usual'),
    updates: words('updates'),
    unwanted: words('unwanted'),
    docker: words('docker')[0],
    isDockerHeld: is('docker-held', 'yes'),
    dockerAnswers: is('docker-answers', 'yes'),
    readable: words('readable'),
    iamRanges:
      iam === undefined || iam === 'no-majority' || iam === 'no-copies' ? iam : (parseInteger(iam) ?? 'silent'),
    trips: Object.fromEntries(
      below('trip').flatMap(([address, value]) => (/^[\d.]+$/.test(value) ? [[address, Number(value)]] : [])),
    ),
    starts: Object.fromEntries(below('unit').flatMap(([unit, value]) => parseUnitStarts(unit, value))),
  }
}

/** Prefers DC/OS' own check to the kernel's flag, because the check also fails at an offset over 100 ms. */
function getClockStatus(
  isSynchronized: boolean | undefined,
  check: ReturnType<typeof parseDcosCheckResult>,
): HostFacts['clock'] {
  const isInSync = check?.passed ?? isSynchronized
  return isInSync === undefined ? undefined : { isInSync, says: check?.says || (isInSync ? 'in sync' : 'not in sync') }
}

/** Parses counts like `3 0 ended 0`. A count of zero is trusted only if the journal was read to its end. */
function parseCounts(text = ''): readonly (number | undefined)[] {
  const [, counts, exit] = /^((?:\d+ )+)ended (\d+)$/.exec(text) ?? []
  return (counts ?? '')
    .trim()
    .split(' ')
    .map(count => (exit === '0' || Number(count) > 0 ? parseInteger(count) : undefined))
}

const parseInteger = (text: string | undefined): number | undefined =>
  /^\d{1,15}$/.test(text ?? '') ? Number(text) : undefined

function parseUnitStarts(unit: string, value: string): readonly (readonly [string, UnitStarts])[] {
  if (!watchedUnits.includes(unit)) return []
  const last = parseInteger(/ExecMainStartTimestampMonotonic=(\d+)/.exec(value)?.[1])
  const restarts = parseInteger(/NRestarts=(\d+)/.exec(value)?.[1])
  return last ? [[unit, { last, restarts }]] : []
}

/** Parses a PEM bundle whose line breaks have become spaces. Skips anything that is not a valid certificate. */
export function parseCertificateBundle(bundle: string): HostFacts['authorities'] {
  return [...bundle.matchAll(/-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g)].flatMap(([, body]) => {
    try {
      const { subject, validToDate } = new X509Certificate(Buffer.from(body ?? '', 'base64'))
      return [{ subject: subject.replaceAll('\n', ', '), until: validToDate }]
    } catch {
      return []
    }
  })
}
