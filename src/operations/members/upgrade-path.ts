// Which steps from one version of ZooKeeper to another need an acceptance, and which way is better. Pure.

import { refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { describeNewFault } from '../../cluster/ensemble/release-faults.ts'
import {
  formatAdvisedRelease,
  getReleaseLine,
  isNewerThanReleaseList,
  isOlder,
  newestOfEachLine,
} from '../../cluster/ensemble/releases.ts'
import type { Risk } from '../../plan/risks.ts'

/** The risk of a release with a known fault. Users of packages can't always choose another. */
export const knownBugRisk = 'known-bug'

const knownLines = newestOfEachLine.map(getReleaseLine)

/** ZooKeeper documents the step from each line to the next. */
function isDocumented(from: string, to: string): boolean {
  const [oldLine, newLine] = [getReleaseLine(from), getReleaseLine(to)]
  if (oldLine === newLine) return true
  // Before 3.4.6, a server can't follow 3.5's elections.
  if (isOlder(from, '3.4.6')) return false
  // Confluent documents this step.
  if (from === '3.5.10' && newLine === '3.8') return true
  return knownLines.includes(oldLine) && knownLines[knownLines.indexOf(oldLine) + 1] === newLine
}

/** Returns the releases between the two, so that as many steps as possible are documented. */
function listStops(from: string, to: string): readonly string[] {
  if (isDocumented(from, to)) return []
  const nextStop = newestOfEachLine.findLast(
    release => isOlder(from, release) && isOlder(release, to) && isDocumented(from, release),
  )
  return nextStop === undefined ? [] : [nextStop, ...listStops(nextStop, to)]
}

function findPathRisk(from: string, to: string): Risk | undefined {
  if (isDocumented(from, to)) return undefined

  const isLineUnknown = isNewerThanReleaseList(to) && !knownLines.includes(getReleaseLine(to))
  const description = isLineUnknown
    ? `${getReleaseLine(to)} is not known to this dcosctl, nor what the step from ${from} needs.`
    : `${from} to ${to} is not a documented upgrade.`

  const stops = listStops(from, to).map(formatAdvisedRelease)
  const ways: string[] = []
  if (stops.length > 0) ways.push(`first upgrade to ${stops.join('; then to ')}`)
  if (isLineUnknown) ways.push('update dcosctl, or read the release notes yourself')
  return { name: 'undocumented-path', extent: [`${from} to ${to}`], description, ways }
}

function findFaultRisk(from: string, to: string): Risk | undefined {
  const fault = describeNewFault(from, to)
  if (fault === undefined) return undefined
  return { name: knownBugRisk, extent: [to], description: `ZooKeeper ${fault}.` }
}

/** @throws DcosctlError REFUSED for a downgrade */
export function checkVersionStep(from: string, to: string): readonly Risk[] {
  if (isOlder(to, from))
    throw refusedError(
      `${to} is older than ${from}.`,
      suggest`to undo an upgrade from an archive:  dcosctl run rollback`,
    )
  return [findFaultRisk(from, to), findPathRisk(from, to)].filter(risk => risk !== undefined)
}
