// The releases of ZooKeeper that dcosctl knows, and what each can do. Pure.

import { formatCount } from '../../base/text/format.ts'

/** The day on which the releases here, and the faults in `release-faults.ts`, were compared with Apache's website. */
const releaseListDate = '2027-01-09'

/** The last release of each line that Apache has ended. */
const finalReleases: readonly string[] = ['3.4.14', '3.5.10', '3.6.4', '3.7.2']

/** The newest known release of each line that still gets fixes. */
export const maintainedReleases: readonly string[] = ['3.8.8', '3.9.7', '3.10.0']

/** The newest known release of each line, oldest line first. */
export const newestOfEachLine: readonly string[] = [...finalReleases, ...maintainedReleases]

export const isOlder = (version: string, b: string): boolean => version.localeCompare(b, 'en', { numeric: true }) < 0

/** Returns 3.9 for 3.9.7. */
export const getReleaseLine = (version: string): string => version.slice(0, version.lastIndexOf('.'))

/** Names a release in advice. A maintained line will get better ones than dcosctl knows, so it is named with a minimum. */
export function formatAdvisedRelease(release: string): string {
  if (!maintainedReleases.includes(release)) return release
  return `the newest ${getReleaseLine(release)}, at least ${release}`
}

export function isNewerThanReleaseList(version: string): boolean {
  const newestOfItsLine = newestOfEachLine.find(release => getReleaseLine(release) === getReleaseLine(version))
  if (newestOfItsLine !== undefined) return isOlder(newestOfItsLine, version)
  return newestOfEachLine.every(release => isOlder(release, version))
}

const dayMs = 24 * 60 * 60 * 1000

/** Returns undefined for a release that dcosctl knows. */
export function describeUntestedRelease(version: string, nowMs: number): string | undefined {
  if (!isNewerThanReleaseList(version)) return undefined
  const ageDays = Math.max(0, Math.floor((nowMs - Date.parse(releaseListDate)) / dayMs))
  return `${version} is untested: dcosctl's list of releases is from ${releaseListDate}, and ${formatCount(ageDays, 'day')} old`
}

/** Other releases skip a logged multi with such a create, and say so only at DEBUG (ZOOKEEPER-4026). */
export const knowsCreate2InMulti = (zookeeperVersion: string): boolean =>
  !isOlder(zookeeperVersion, '3.8.2') || (!isOlder(zookeeperVersion, '3.7.2') && isOlder(zookeeperVersion, '3.8.0'))

/** Its leader counts the acknowledgement of a follower that is not in its list (QuorumMaj.containsQuorum). */
export const countsUnlistedFollowers = (zookeeperVersion: string): boolean => isOlder(zookeeperVersion, '3.5.0')

/** Early releases of 3.5 and 3.6 end up with a leader that can't commit (ZOOKEEPER-3829). */
export const canChangeListByRestarts = (zookeeperVersion: string): boolean =>
  ['3.4.14', '3.5.9', '3.5.10'].includes(zookeeperVersion) || !isOlder(zookeeperVersion, '3.6.2')

/** From 3.10 on, a server's line may name its TLS port, and `autopurge.purgeInterval` may have a unit. */
export const readsSettingsOf310 = (zookeeperVersion: string): boolean => !isOlder(zookeeperVersion, '3.10.0')
