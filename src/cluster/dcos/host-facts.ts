// A script and its parser that collect facts about a node's host: clock, memory, disks, journal, certificates.

import { X509Certificate } from 'node:crypto'
import { readScript, withVariables } from '../../base/shell/script.ts'
import type { ScheduledReboot } from '../../plan/facts/scheduled-reboot.ts'
import { parseDcosCheckResult } from './check-runner.ts'
import { parseKeyValues } from './key-values.ts'
import { parseDcosVersionFile } from './node.ts'
import { parseScheduledReboots } from './scheduled-reboot.ts'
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
 * Matches the journal entry that systemd writes when a unit has started (systemd sd-messages.h,
 * SD_MESSAGE_UNIT_STARTED).
 */
const unitStarted = 'MESSAGE_ID=39f53479d3a045ac8e11786248231fbf'

interface Disk {
  readonly folder: string
  readonly totalKib: number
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
  readonly interruptedPackageSwap: string | undefined
  readonly scheduledReboots: readonly ScheduledReboot[]
  /** The installed DC/OS version. */
  readonly version: string | undefined
  readonly systemd: number | undefined
  /** The clock's sync status, from the kernel and from DC/OS' own check, which also measures the offset. */
  readonly clock: { readonly isInSync: boolean; readonly text: string } | undefined
  /** True with `check_time: false`, which sites set whose clocks are kept by something that the kernel does not see. */
  readonly startsWithUnsyncedClock?: true
  /** The `ID` from os-release, such as `centos`. */
  readonly osReleaseId: string | undefined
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
  readonly lacksNeededIpv6: boolean | undefined
  /** The number of Mesos master starts in the last 10 minutes. */
  readonly mesosStarts: number | undefined
  /** This field and the next four count warnings in the ZooKeeper and kernel journals in the last 24 hours. */
  readonly slowFsyncs: number | undefined
  readonly lenErrorCount: number | undefined
  readonly oomKillCount: number | undefined
  readonly hungTasks: number | undefined
  readonly kernelAllocFailures: number | undefined
  /** The certificates of the cluster's own certificate authority, which only DC/OS Enterprise has. */
  readonly caCertificates: readonly { readonly subject: string; readonly expiresAt: Date }[]
  /** Security mode of DC/OS Enterprise; undefined on open DC/OS. */
  readonly mode: string | undefined
  /** True if ZooKeeper uses the default superuser password; undefined if ZooKeeper is not running. */
  readonly hasDefaultPassword: boolean | undefined
  /** Programs that install updates by themselves. */
  readonly autoUpdaters: readonly string[]
  /** Running services that DC/OS requires to be off. */
  readonly unwantedUnits: readonly string[]
  /** The Docker version, or undefined if Docker is not installed. */
  readonly docker: string | undefined
  /** True if the package manager pins the Docker version; undefined if Docker comes with the operating system. */
  readonly isDockerHeld: boolean | undefined
  readonly isDockerResponsive: boolean | undefined
  /** Folders with secrets that every user of the host can read. */
  readonly readable: readonly string[]
  /** The number of ranges of the IAM database that lack replicas, or why this master can't count them; undefined if there is no such database. */
  readonly iamRanges: number | 'silent' | 'no-majority' | 'no-copies' | undefined
  /** The round-trip time to each other master in milliseconds, by address. */
  readonly rttMsByMaster: Readonly<Record<string, number>>
  readonly starts: Readonly<Record<string, UnitStarts>>
}

/** Parses the output of the host facts scripts. */
export function parseHostFacts(hostFactsStdout: string): HostFacts {
  const keyValues = parseKeyValues(hostFactsStdout)
  const { said, all, getValue, words: getWords } = keyValues
  const valueIs = (key: string, expected: string) =>
    getValue(key) === undefined ? undefined : getValue(key) === expected
  const readInteger = (factKey: string) => parseInteger(all.get(factKey))
  const withPrefix = (key: string) =>
    said.flatMap(([name, value]) => (name.startsWith(`${key} `) ? [[name.slice(key.length + 1), value] as const] : []))
  const [slowFsyncCount, zkLenErrorCount] = parseCounts(all.get('zookeeper-journal'))
  const [oomKillCount, hungTaskCount, kernelAllocFailCount] = parseCounts(all.get('kernel-journal'))
  const iam = getValue('iam')
  return {
    interruptedPackageSwap: all.get('swap'),
    scheduledReboots: parseScheduledReboots(keyValues),
    version: parseDcosVersionFile(all.get('version')),
    systemd: parseInteger(/\d+/.exec(all.get('systemd') ?? '')?.[0]),
    clock: getClockStatus(valueIs('clock', 'yes'), parseDcosCheckResult('clock_sync', all.get('clock-check') ?? '')),
    ...(getValue('check-time') === 'false' && { startsWithUnsyncedClock: true }),
    osReleaseId: getValue('os'),
    kernel: getValue('kernel'),
    memoryKib: readInteger('memory'),
    swappedKib: readInteger('swapped'),
    disks: withPrefix('disk').flatMap(([folder, totalFreeMountText]) => {
      const [, totalKibText, freeKib, mount] = /^(\d+) (\d+) (.+)$/.exec(totalFreeMountText) ?? []
      return mount === undefined ? [] : [{ folder, totalKib: Number(totalKibText), freeKib: Number(freeKib), mount }]
    }),
    noexec: getWords('noexec'),
    hasIpset: getValue('ipset') !== undefined,
    hasIpv6: valueIs('ipv6', 'on'),
    lacksNeededIpv6: valueIs('ipv6', 'missing'),
    mesosStarts: readInteger('mesos-starts'),
    slowFsyncs: slowFsyncCount,
    lenErrorCount: zkLenErrorCount,
    oomKillCount,
    hungTasks: hungTaskCount,
    kernelAllocFailures: kernelAllocFailCount,
    caCertificates: parseCertificateBundle(all.get('ca') ?? ''),
    mode: getValue('mode'),
    hasDefaultPassword: valueIs('password', 'usual'),
    autoUpdaters: getWords('updates'),
    unwantedUnits: getWords('unwanted'),
    docker: getWords('docker')[0],
    isDockerHeld: valueIs('docker-held', 'yes'),
    isDockerResponsive: valueIs('docker-answers', 'yes'),
    readable: getWords('readable'),
    iamRanges:
      iam === undefined || iam === 'no-majority' || iam === 'no-copies' ? iam : (parseInteger(iam) ?? 'silent'),
    rttMsByMaster: Object.fromEntries(
      withPrefix('trip').flatMap(([masterIp, rttMs]) => (/^[\d.]+$/.test(rttMs) ? [[masterIp, Number(rttMs)]] : [])),
    ),
    starts: Object.fromEntries(withPrefix('unit').flatMap(([unit, unitProps]) => parseUnitStarts(unit, unitProps))),
  }
}

/** Prefers DC/OS' own check to the kernel's flag, because the check also fails at an offset over 100 ms. */
function getClockStatus(
  isSyncedPerKernel: boolean | undefined,
  check: ReturnType<typeof parseDcosCheckResult>,
): HostFacts['clock'] {
  const isInSync = check?.hasPassed ?? isSyncedPerKernel
  return isInSync === undefined ? undefined : { isInSync, text: check?.text || (isInSync ? 'in sync' : 'not in sync') }
}

/** Parses counts like `3 0 ended 0`. A count of zero is trusted only if the journal was read to its end. */
function parseCounts(countsAndExitText = ''): readonly (number | undefined)[] {
  const [, countsText, journalctlExitText] = /^((?:\d+ )+)ended (\d+)$/.exec(countsAndExitText) ?? []
  return (countsText ?? '')
    .trim()
    .split(' ')
    .map(countText => (journalctlExitText === '0' || Number(countText) > 0 ? parseInteger(countText) : undefined))
}

const parseInteger = (text: string | undefined): number | undefined =>
  /^\d{1,15}$/.test(text ?? '') ? Number(text) : undefined

function parseUnitStarts(unitName: string, systemctlShowText: string): readonly (readonly [string, UnitStarts])[] {
  if (!watchedUnits.includes(unitName)) return []
  const lastStartMicros = parseInteger(/ExecMainStartTimestampMonotonic=(\d+)/.exec(systemctlShowText)?.[1])
  const restartCount = parseInteger(/NRestarts=(\d+)/.exec(systemctlShowText)?.[1])
  return lastStartMicros ? [[unitName, { last: lastStartMicros, restarts: restartCount }]] : []
}

/** Parses a PEM bundle whose line breaks have become spaces. Skips anything that is not a valid certificate. */
export function parseCertificateBundle(pemBundle: string): HostFacts['caCertificates'] {
  return [...pemBundle.matchAll(/-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g)].flatMap(([, body]) => {
    try {
      const { subject, validToDate } = new X509Certificate(Buffer.from(body ?? '', 'base64'))
      return [{ subject: subject.replaceAll('\n', ', '), expiresAt: validToDate }]
    } catch {
      return []
    }
  })
}

const hostFactsScript = withVariables(readScript(import.meta, 'scripts/host-facts.sh'), {
  zookeeperPatterns: zookeeperLogPatterns.join('|'),
  kernelPatterns: kernelLogPatterns.join('|'),
  unitStarted,
  defaultSuperDigest,
  watchedUnits: watchedUnits.join(' '),
})
export const hostFactsForUpgradeScript = withVariables(hostFactsScript, { all: '' })
export const allHostFactsScript = withVariables(hostFactsScript, { all: 'yes' })
