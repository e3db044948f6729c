// Releases of ZooKeeper that are known to lose data, from its issue tracker and release notes. Pure.

interface KnownBug {
  readonly issueId: number
  readonly effect: string
  /** Each range runs from the first affected release up to, but not including, the one with the fix. */
  readonly ranges: readonly (readonly [from: string, fixed: string])[]
}

/** ZooKeeper's known data-loss bugs, worst first. */
const knownBugs: readonly KnownBug[] = [
  { issueId: 4925, effect: 'loses committed data if a stale follower comes to lead', ranges: [['3.9.3', '3.9.4']] },
  {
    issueId: 4785,
    effect: 'can lose transactions while a follower syncs',
    ranges: [
      ['3.5.10', '3.8.5'],
      ['3.9.0', '3.9.2'],
    ],
  },
  {
    issueId: 4846,
    effect: "can write data that it can't load again",
    ranges: [
      ['3.5.10', '3.8.5'],
      ['3.9.0', '3.9.4'],
    ],
  },
  { issueId: 3701, effect: 'can have two leaders if the disk of its log is full', ranges: [['3.5.0', '3.5.7']] },
  {
    issueId: 3911,
    effect: 'loses committed writes if all crash during a sync',
    ranges: [
      ['3.5.0', '3.5.10'],
      ['3.6.0', '3.6.3'],
    ],
  },
  { issueId: 2960, effect: 'swaps dataDir and dataLogDir', ranges: [['3.4.11', '3.4.12']] },
]

/** The last release of each series, or the newest known. An upgrade stops at one of them, even if it has a known bug. */
export const lastReleases: readonly string[] = ['3.4.14', '3.5.10', '3.6.4', '3.7.2', '3.8.6', '3.9.6']

export const isOlder = (version: string, b: string): boolean => version.localeCompare(b, 'en', { numeric: true }) < 0

const listBugs = (version: string): readonly KnownBug[] =>
  knownBugs.filter(({ ranges }) => ranges.some(([since, fixed]) => !isOlder(version, since) && isOlder(version, fixed)))

function describeBug(version: string, bug: KnownBug | undefined): string | undefined {
  const goodRelease = lastReleases.find(release => isOlder(version, release) && bug && !listBugs(release).includes(bug))
  return bug && `${version} ${bug.effect} (ZOOKEEPER-${bug.issueId}); go to ${goodRelease}`
}

/** Describes a known data-loss bug of this version, or returns undefined if there is none. */
export const describeKnownDataLossBug = (zookeeperVersion: string): string | undefined =>
  describeBug(zookeeperVersion, listBugs(zookeeperVersion)[0])

/** Describes a known data-loss bug that an upgrade would bring, unless its series has no better release. */
export function describeNewDataLossBug(fromVersion: string, toVersion: string): string | undefined {
  if (lastReleases.includes(toVersion)) return undefined
  const newBug = listBugs(toVersion).find(targetVersionBug => !listBugs(fromVersion).includes(targetVersionBug))
  return describeBug(toVersion, newBug)
}

/** Other releases skip a logged multi with such a create, and say so only at DEBUG (ZOOKEEPER-4026). */
export const knowsCreate2InMulti = (zookeeperVersion: string): boolean =>
  !isOlder(zookeeperVersion, '3.8.2') || (!isOlder(zookeeperVersion, '3.7.2') && isOlder(zookeeperVersion, '3.8.0'))

/** Its leader counts the acknowledgement of a follower that is not in its list (QuorumMaj.containsQuorum). */
export const countsUnlistedFollowers = (zookeeperVersion: string): boolean => isOlder(zookeeperVersion, '3.5.0')

/** Early releases of 3.5 and 3.6 end up with a leader that can't commit (ZOOKEEPER-3829). */
export const canChangeListByRestarts = (zookeeperVersion: string): boolean =>
  ['3.4.14', '3.5.9', '3.5.10'].includes(zookeeperVersion) || !isOlder(zookeeperVersion, '3.6.2')
