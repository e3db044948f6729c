// The known faults of ZooKeeper's releases, from its issue tracker, release notes and security page. Pure.

import { formatAdvisedRelease, isOlder, maintainedReleases, newestOfEachLine } from './releases.ts'

interface ReleaseFault {
  readonly id: string
  /** Follows the release's number in a sentence. */
  readonly effect: string
  /** Each range runs from the first affected release up to, but not including, the one with the fix. */
  readonly ranges: readonly (readonly [from: string, fixed: string])[]
}

interface SecurityFault extends ReleaseFault {
  /** By Apache's own rating. */
  readonly isCritical: boolean
  /** The flag of zoo.cfg without which a server is not affected. */
  readonly needsFlag?: string
}

/** Worst first. */
const dataLossBugs: readonly ReleaseFault[] = [
  {
    id: 'ZOOKEEPER-4925',
    effect: 'loses committed data if a stale follower comes to lead',
    ranges: [['3.9.3', '3.9.4']],
  },
  {
    id: 'ZOOKEEPER-4785',
    effect: 'can lose transactions while a follower syncs',
    ranges: [
      ['3.5.10', '3.8.5'],
      ['3.9.0', '3.9.2'],
    ],
  },
  {
    id: 'ZOOKEEPER-4846',
    effect: "can write data that it can't load again",
    ranges: [
      ['3.5.10', '3.8.5'],
      ['3.9.0', '3.9.4'],
    ],
  },
  { id: 'ZOOKEEPER-3701', effect: 'can have two leaders if the disk of its log is full', ranges: [['3.5.0', '3.5.7']] },
  {
    id: 'ZOOKEEPER-3911',
    effect: 'loses committed writes if all crash during a sync',
    ranges: [
      ['3.5.0', '3.5.10'],
      ['3.6.0', '3.6.3'],
    ],
  },
  { id: 'ZOOKEEPER-2960', effect: 'swaps dataDir and dataLogDir', ranges: [['3.4.11', '3.4.12']] },
]

/** Worst first. Of several that the same releases have fixed, only the worst is listed. */
const securityFaults: readonly SecurityFault[] = [
  {
    id: 'CVE-2026-79993',
    effect: 'lets any client delete empty znodes, whatever their ACL',
    isCritical: true,
    // Apache names only its maintained lines. PrepRequestProcessor.java of 3.5 to 3.7 lacks the same check.
    ranges: [
      ['3.5.1', '3.8.7'],
      ['3.9.0', '3.9.6'],
    ],
  },
  {
    id: 'CVE-2024-23944',
    effect: 'shows any client the paths that an ACL hides',
    isCritical: true,
    ranges: [
      ['3.6.0', '3.8.4'],
      ['3.9.0', '3.9.2'],
    ],
  },
  {
    id: 'CVE-2019-0201',
    effect: 'shows any client the password hashes in ACLs',
    isCritical: true,
    ranges: [
      ['3.0.0', '3.4.14'],
      ['3.5.0', '3.5.5'],
    ],
  },
  {
    id: 'CVE-2023-44981',
    effect: 'lets any Kerberos user pass the login between members',
    isCritical: true,
    needsFlag: 'quorum.auth.enableSasl',
    ranges: [
      ['3.4.10', '3.7.2'],
      ['3.8.0', '3.8.3'],
      ['3.9.0', '3.9.1'],
    ],
  },
  {
    id: 'CVE-2026-115448',
    effect: "lets any client write a tree from which the server can't start",
    isCritical: false,
    ranges: [
      ['3.8.0', '3.8.8'],
      ['3.9.0', '3.9.7'],
    ],
  },
]

const hasFault = (version: string, { ranges }: ReleaseFault): boolean =>
  ranges.some(([since, fixed]) => !isOlder(version, since) && isOlder(version, fixed))

/** A release that is older than the fault does not have its fix: it may have the fault under another name. */
const hasFix = (version: string, fault: ReleaseFault): boolean =>
  !hasFault(version, fault) && fault.ranges.some(([, fixed]) => !isOlder(version, fixed))

const hasKnownFault = (version: string): boolean =>
  [...dataLossBugs, ...securityFaults].some(fault => hasFault(version, fault))

function describeFault(version: string, { id, effect }: ReleaseFault): string {
  const goodRelease = maintainedReleases.find(release => isOlder(version, release) && !hasKnownFault(release))
  const advice = goodRelease === undefined ? '' : `; go to ${formatAdvisedRelease(goodRelease)}`
  return `${version} ${effect} (${id})${advice}`
}

/** Describes a known data-loss bug of this version, or returns undefined if there is none. */
export function describeKnownDataLossBug(version: string): string | undefined {
  const bug = dataLossBugs.find(candidate => hasFault(version, candidate))
  return bug && describeFault(version, bug)
}

/** Describes the worst critical security fault of Apache's build of this version, or returns undefined. */
export function describeCriticalSecurityFault(version: string, isFlagOn: (key: string) => boolean): string | undefined {
  const fault = securityFaults
    .filter(({ isCritical, needsFlag }) => isCritical && (needsFlag === undefined || isFlagOn(needsFlag)))
    .find(candidate => hasFault(version, candidate))
  return fault && describeFault(version, fault)
}

/** Describes the worst fault of this version that every server has, whatever its settings. */
export function describeKnownFault(version: string): string | undefined {
  const generalFaults = [...dataLossBugs, ...securityFaults.filter(({ needsFlag }) => needsFlag === undefined)]
  const fault = generalFaults.find(candidate => hasFault(version, candidate))
  return fault && describeFault(version, fault)
}

/** Describes a known fault that an upgrade would bring, unless its line has no better release. */
export function describeNewFault(from: string, to: string): string | undefined {
  if (newestOfEachLine.includes(to)) return undefined
  const newBug = dataLossBugs.find(bug => hasFault(to, bug) && !hasFault(from, bug))
  const lostFix = securityFaults.find(fault => hasFault(to, fault) && hasFix(from, fault))
  const fault = newBug ?? lostFix
  return fault && describeFault(to, fault)
}

/**
 * True if `srvr` shows one of Apache's builds: the version, and then its commit or its revision in Subversion. A
 * distribution has its own text there, and adds fixes without raising the number.
 */
export const isApacheBuild = (build: string): boolean =>
  /^\d+\.\d+\.\d+(-alpha|-beta)?--?([\da-f]{40}|\d{7})(,|$)/.test(build)
