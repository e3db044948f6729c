// The gates that keep a rollout from giving a member a release that its plan has not shown.

import { suggest } from '../../../base/text/suggestion.ts'
import { fetchZookeeperState } from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { isOlder } from '../../../cluster/ensemble/releases.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { gateOverrideCommandTemplate } from '../../../plan/override.ts'
import type { CheckVerdict } from '../../../plan/types.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { isDown, sortMembersByRole } from '../order.ts'
import {
  findReleaseChange,
  formatReleaseChange,
  needsAcceptance,
  putReleaseBackAdvice,
  type ReleaseChange,
} from './release-change.ts'

function failFor(changes: readonly ReleaseChange[], expected: string): CheckVerdict {
  const differences = changes.map(formatReleaseChange)
  const suggestion = suggest`${putReleaseBackAdvice}; or go on as it is:  ${gateOverrideCommandTemplate}`
  return { passed: false, observed: differences.join('; '), expected, suggestion, differences, waiting: 'final' }
}

export const keepsReleaseCheck: GateCheck<'keeps-release'> = async ({ node, accepted }, ctx) => {
  const expected = 'the release that runs, or a newer patch release'
  const change = await findReleaseChange(ctx, node)
  if (!change) return passVerdict('nothing has changed', expected)

  const isAccepted = accepted !== undefined && change.nextRelease === accepted
  if (isAccepted || change.kind === 'patch') return passVerdict(change.text, expected)
  if (needsAcceptance(change)) return failFor([change], expected)
  return passVerdict(change.text, expected, change.text)
}

export const upgradeLastsCheck: GateCheck<'upgrade-lasts'> = async ({ members, version, onlyReports }, ctx) => {
  const running = (await sortMembersByRole(ctx, members)).filter(member => !isDown(member))
  // A leader with leaderServes=no tells no version, and may have been upgraded.
  const upgraded = running.filter(member => (member.version ?? version) === version)
  const changes = await Promise.all(upgraded.map(({ node }) => findReleaseChange(ctx, node)))
  const undoing = changes.filter(change => change !== undefined).filter(({ nextRelease }) => nextRelease !== version)

  const expected = `${version} at the next start too`
  const failures = undoing.filter(needsAcceptance)
  if (failures.length > 0 && !onlyReports) return failFor(failures, expected)
  if (undoing.length === 0) return passVerdict('nothing has changed', expected)
  // The screen puts the member whose turn it is before a warning.
  const warning = undoing.map(({ node, text }) => `on ${node}, ${text}`).join('; ')
  return passVerdict(warning, expected, warning)
}

export const notDowngradedCheck: GateCheck<'not-downgraded'> = async ({ node, version }, ctx) => {
  const expected = `${version} or newer`
  const { version: runningVersion } = await fetchZookeeperState(ctx, node)
  if (runningVersion === undefined) return passVerdict(`${node} leads, and does not tell its release`, expected)
  if (!isOlder(runningVersion, version)) return passVerdict(runningVersion, expected)
  return {
    passed: false,
    observed: `${node} ran ${version}, and runs ${runningVersion} now`,
    expected,
    suggestion: suggest`${putReleaseBackAdvice}, and restart ${node} by hand; or accept it for all members:  ${gateOverrideCommandTemplate}`,
    differences: [`a member goes back to ${runningVersion}`],
    waiting: 'final',
  }
}
