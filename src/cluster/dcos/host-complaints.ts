// Finds problems with a node's host. Health checks and upgrades share these rules.
import { type Complaint, notMeasured } from '../../base/complaint.ts'
import { compareNames } from '../../plan/facts/ranks.ts'
import type { NodeHost } from './node-host.ts'
import { zookeeperTransactions } from './service-data.ts'

export const complainOfClock = ({ clock }: NodeHost): Complaint =>
  clock ? (clock.isInSync ? undefined : clock.says) : notMeasured('if it is in sync')

/** The minimum free disk space in percent. This limit is our own, not one from DC/OS. */
export const freeSpace = { id: 'disk-space', usual: 20 }

const leastForZookeeper = 2 * 1024 * 1024

const isFullForZookeeper = ({ folder, freeKib }: NodeHost['disks'][number]): boolean =>
  folder === zookeeperTransactions && freeKib < leastForZookeeper

const gibibytes = (kib: number): string => `${(kib / 1024 / 1024).toFixed(1)} GB`

/** Less than `limit` percent free is a warning. Less than half of that, or under 2 GB for ZooKeeper, is an error. */
export function complainOfDisks({ disks }: NodeHost, limit: number): Complaint {
  if (disks.length === 0) return notMeasured('how full its disks are')
  const full = disks.filter(disk => disk.freeKib * 100 < disk.kib * limit || isFullForZookeeper(disk))
  const isBad = full.some(disk => disk.freeKib * 200 < disk.kib * limit || isFullForZookeeper(disk))
  const says = [...new Set(full.map(({ mount, freeKib }) => `${gibibytes(freeKib)} free on ${mount}`))].join(' and ')
  if (full.length === 0) return undefined
  return isBad ? says : { says, severity: 'warning' }
}

export const complainOfPackages = ({ brokenSwap }: NodeHost): Complaint =>
  brokenSwap && `interrupted while packages were replaced (${brokenSwap})`

export function complainOfIam({ iamRanges }: NodeHost): Complaint {
  if (iamRanges === 'silent') return notMeasured('if copies are missing: the database does not answer')
  return iamRanges ? `${iamRanges} ranges without enough copies` : undefined
}

export const leastSystemd = 218

/**
 * The first release of each series that executes nothing in /tmp (dcos/dcos, DCOS-53077). No release from 2.0 on does.
 */
const noexecTmpSince: Readonly<Record<string, string>> = { '1.11': '1.11.11', '1.12': '1.12.4', '1.13': '1.13.1' }

function supportsNoexecTmp(version: string): boolean {
  const line = version.split('.', 2).join('.')
  return compareNames(version, noexecTmpSince[line] ?? '2.0') >= 0
}

/** `version` is the DC/OS version that will run on the host. */
export function missingRequirements(host: NodeHost, version = host.version): readonly string[] {
  const { hasIpset, systemd } = host
  const noexec = host.noexec.filter(folder => folder !== '/tmp' || !supportsNoexecTmp(version ?? '1.10'))
  return [
    ...(noexec.length > 0 ? [`nothing can be executed in ${noexec.join(' and ')}`] : []),
    ...(hasIpset ? [] : ['no ipset']),
    ...(systemd !== undefined && systemd < leastSystemd ? [`systemd ${systemd}`] : []),
  ]
}
