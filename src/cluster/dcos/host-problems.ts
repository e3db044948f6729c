// Finds problems with a node's host. Health checks and upgrades share these rules.
import { type NodeCheckProblem, notMeasuredWarning } from '../../base/findings.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { HostFacts } from './host-facts.ts'
import { zookeeperTransactionsDir } from './service-data.ts'

export function findClockSyncProblem({ clock, startsWithUnsyncedClock }: HostFacts): NodeCheckProblem {
  if (!clock) return notMeasuredWarning('if it is in sync')
  if (clock.isInSync) return undefined
  return startsWithUnsyncedClock
    ? { message: `${clock.text}, which check_time allows`, severity: 'warning' }
    : clock.text
}

/** The minimum free disk space in percent. This limit is our own, not one from DC/OS. */
export const freeDiskSpaceLimit = { id: 'disk-space', usual: 20 }

const minZookeeperFreeKib = 2 * 1024 * 1024

const isFullForZookeeper = ({ folder: folderPath, freeKib }: HostFacts['disks'][number]): boolean =>
  folderPath === zookeeperTransactionsDir && freeKib < minZookeeperFreeKib

const gibibytes = (kib: number): string => `${(kib / 1024 / 1024).toFixed(1)} GB`

/**
 * Reports disks that are low on space. Less than `minFreePercent` percent free is a warning. Less than half of that, or under 2
 * GB for ZooKeeper, is an error.
 */
export function findLowDiskSpaceProblem({ disks }: HostFacts, minFreePercent: number): NodeCheckProblem {
  if (disks.length === 0) return notMeasuredWarning('how full its disks are')
  const full = disks.filter(disk => disk.freeKib * 100 < disk.totalKib * minFreePercent || isFullForZookeeper(disk))
  const isCritical = full.some(disk => disk.freeKib * 200 < disk.totalKib * minFreePercent || isFullForZookeeper(disk))
  // Each folder is measured by itself, so those of one mount may differ.
  const freeKibByMount = new Map(full.map(({ mount, freeKib }) => [mount, freeKib]))
  const message = [...freeKibByMount].map(([mount, freeKib]) => `${gibibytes(freeKib)} free on ${mount}`).join(' and ')
  if (full.length === 0) return undefined
  return isCritical ? message : { message, severity: 'warning' }
}

export const findInterruptedPackageSwap = ({ interruptedPackageSwap }: HostFacts): NodeCheckProblem =>
  interruptedPackageSwap && `interrupted while packages were replaced (${interruptedPackageSwap})`

export function findIamReplicationProblem({ iamRanges }: HostFacts): NodeCheckProblem {
  if (iamRanges === 'silent') return notMeasuredWarning('if copies are missing: the database does not answer')
  if (iamRanges === 'no-majority') return 'no contact with a majority of its members'
  if (iamRanges === 'no-copies') return 'no copies on this master yet'
  return iamRanges ? `${iamRanges} ranges without enough copies` : undefined
}

export const minSystemdVersion = 218

/**
 * The first release of each series that executes nothing in /tmp (dcos/dcos, DCOS-53077). No release from 2.0 on does.
 */
const noexecTmpSince: Readonly<Record<string, string>> = { '1.11': '1.11.11', '1.12': '1.12.4', '1.13': '1.13.1' }

function supportsNoexecTmp(dcosVersion: string): boolean {
  const majorMinorVersion = dcosVersion.split('.', 2).join('.')
  return compareNamesNaturally(dcosVersion, noexecTmpSince[majorMinorVersion] ?? '2.0') >= 0
}

/**
 * Lists the requirements that the host fails: executable folders, ipset and a recent systemd. `version` is the DC/OS
 * version that will run on it.
 */
export function listMissingHostRequirements(hostFacts: HostFacts, version = hostFacts.version): readonly string[] {
  const { hasIpset, systemd } = hostFacts
  const noexecFolders = hostFacts.noexec.filter(folder => folder !== '/tmp' || !supportsNoexecTmp(version ?? '1.10'))
  return [
    ...(noexecFolders.length > 0 ? [`nothing can be executed in ${noexecFolders.join(' and ')}`] : []),
    ...(hasIpset ? [] : ['no ipset']),
    ...(systemd !== undefined && systemd < minSystemdVersion ? [`systemd ${systemd}`] : []),
  ]
}
