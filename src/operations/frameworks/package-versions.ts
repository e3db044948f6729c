// Compares package versions, finds upgrade paths, and knows which versions DC/OS requires.

import type { PackageRelease } from '../../cluster/discovery/components/cosmos.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'

const prereleasePattern = /-(alpha|beta|rc).*/i

const compareVersions = (a: string, b: string): number =>
  compareNamesNaturally(a.replace(prereleasePattern, ''), b.replace(prereleasePattern, '')) ||
  Number(prereleasePattern.test(b)) - Number(prereleasePattern.test(a)) ||
  compareNamesNaturally(a, b)

export const isOlderVersion = (version: string, other: string): boolean => compareVersions(version, other) < 0

/** The versions that a package could be upgraded to. Each list has the highest version first. */
export interface PackageUpgradeCandidates {
  /** The versions in `newer` that the package allows upgrading to in one step. */
  readonly upgradesTo: readonly string[]
  readonly newer: readonly string[]
  /** Versions that are higher but were released earlier, or lower but were released later. */
  readonly unclear: readonly string[]
}

/**
 * Finds the newer versions. Neither the version nor the release number alone decides that: packages have changed their
 * numbering (kibana went from 4.5.3 to 2.0.0-5.5.1), and old lines get late fixes (marathon 1.4.12 came after 1.6.490).
 * @param releaseNumbers release numbers by version
 * @param directTargets the versions that Cosmos allows in one step
 */
export function findPackageUpgrades(
  currentVersion: string,
  releaseNumbers: ReadonlyMap<string, number>,
  directTargets: readonly string[],
): PackageUpgradeCandidates {
  const currentReleaseNum = releaseNumbers.get(currentVersion)
  // A duplicate release number means several repositories, each with its own numbering.
  const hasOrder = currentReleaseNum !== undefined && new Set(releaseNumbers.values()).size === releaseNumbers.size
  const isAboveCurrent = (candidateVersion: string) => isOlderVersion(currentVersion, candidateVersion)
  const isLater = (version: string) =>
    hasOrder ? (releaseNumbers.get(version) ?? currentReleaseNum) > currentReleaseNum : isAboveCurrent(version)
  const isNewer = (version: string) => isAboveCurrent(version) && (isLater(version) || directTargets.includes(version))
  const versionsHighestFirst = [...releaseNumbers.keys()].toSorted((a, b) => compareVersions(b, a))
  const newerVersions = versionsHighestFirst.filter(isNewer)
  return {
    upgradesTo: newerVersions.filter(version => directTargets.includes(version)),
    newer: newerVersions,
    unclear: versionsHighestFirst.filter(version => !isNewer(version) && isAboveCurrent(version) !== isLater(version)),
  }
}

export const isVersionListedOrWildcard = (listedVersions: readonly string[], version: string): boolean =>
  listedVersions.includes('*') || listedVersions.includes(version)

/** Returns the shortest series of upgrades that ends at `toVersion`; empty if there is none. */
export function findUpgradePath(
  fromVersion: string,
  toVersion: string,
  releases: readonly Pick<PackageRelease, 'version' | 'upgradesFrom'>[],
): readonly string[] {
  const pathTo = new Map<string, readonly string[]>([[fromVersion, []]])
  // Breadth-first search: the loop also visits the entries that it adds.
  for (const [from, upgradePath] of pathTo)
    for (const { version, upgradesFrom } of releases)
      if (!pathTo.has(version) && isOlderVersion(from, version) && isVersionListedOrWildcard(upgradesFrom, from))
        pathTo.set(version, [...upgradePath, version])
  return pathTo.get(toVersion) ?? []
}

/** The oldest package versions that were tested with DC/OS 2.2 (mesosphere/dcos-docs-site, version-policy). */
const oldestTested = new Map([
  ['cassandra', '2.4'],
  ['confluent-kafka', '2.5'],
  ['confluent-zookeeper', '2.5'],
  ['datastax-dse', '2.4'],
  ['datastax-ops', '2.4'],
  ['edgelb', '1.2'],
  ['elastic', '2.7'],
  ['hdfs', '2.5'],
  ['jenkins', '3.5'],
  ['kafka', '2.4'],
  ['kafka-zookeeper', '2.6'],
  ['kibana', '2.7'],
  ['marathon', '1.6'],
  ['marathon-lb', '1.12'],
  ['spark', '2.11'],
  ['spark-history', '2.11'],
])

export type PackageUpgradeNeedForDcos =
  { readonly needsUpgrade: 'yes'; readonly atLeast: string } | { readonly needsUpgrade: 'no' | 'unknown' }

/**
 * Returns whether a DC/OS version needs a newer package. Cosmos can't tell: packages name only their oldest supported
 * DC/OS.
 */
export function getPackageUpgradeNeedForDcos(
  packageName: string,
  packageVersion: string,
  dcos: string | null,
  unclearVersions: PackageUpgradeCandidates['unclear'] = [],
): PackageUpgradeNeedForDcos {
  const minPackageVersion = oldestTested.get(packageName)
  const unprefixed = /^v?(\d.*)/.exec(packageVersion)?.[1]
  if (!minPackageVersion || !unprefixed || !dcos || !isOlderVersion(dcos, '2.3')) return { needsUpgrade: 'unknown' }
  // If a sufficient version came later with a lower number, the package may have changed its numbering.
  const isInDoubt = unclearVersions.some(
    other => isOlderVersion(other, unprefixed) && !isOlderVersion(other, minPackageVersion),
  )
  if (!isOlderVersion(unprefixed, minPackageVersion)) return { needsUpgrade: isInDoubt ? 'unknown' : 'no' }
  return isOlderVersion(dcos, '2.2') ? { needsUpgrade: 'unknown' } : { needsUpgrade: 'yes', atLeast: minPackageVersion }
}
