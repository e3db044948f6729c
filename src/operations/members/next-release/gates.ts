// The gates that keep a rollout from giving a member a release that its plan has not shown.

import { suggest } from '../../../base/text/suggestion.ts'
import { fetchZookeeperState } from '../../../cluster/discovery/zookeeper-server.ts'
import { isOlder } from '../../../cluster/ensemble/releases.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { gateOverrideCommandTemplate } from '../../../plan/override.ts'
import type { CheckVerdict } from '../../../plan/types.ts'
import { isDown, sortMembersByRole } from '../order.ts'
import {
  findReleaseChange,
  formatReleaseChange,
  needsAcceptance,
  putReleaseBackAdvice,
  type ReleaseChange,
} from './release-change.ts'

function failFor(changes: readonly ReleaseChange[], wanted: string): CheckVerdict {
  const differences = changes.map(formatReleaseChange)
  const remedy = suggest`${putReleaseBackAdvice}; or go on as it is:  ${gateOverrideCommandTemplate}`
  return { well: false, saw: differences.join('; '), wanted, remedy, differences, isFinal: true }
}

export const keepsReleaseCheck: GateCheck<'keeps-release'> = async ({ node, accepted }, ctx) => {
  const wanted = 'the release that runs, or a newer patch release'
  const change = await findReleaseChange(ctx, node)
  if (!change) return { well: true, saw: 'nothing has changed', wanted }

  const isAccepted = accepted !== undefined && change.nextRelease === accepted
  if (isAccepted || change.kind === 'patch') return { well: true, saw: change.text, wanted }
  if (needsAcceptance(change)) return failFor([change], wanted)
  return { well: true, saw: change.text, wanted, warning: change.text }
}

export const upgradeLastsCheck: GateCheck<'upgrade-lasts'> = async ({ members, version, onlyReports }, ctx) => {
  const running = (await sortMembersByRole(ctx, members)).filter(member => !isDown(member))
  // A leader with leaderServes=no tells no version, and may have been upgraded.
  const upgraded = running.filter(member => (member.version ?? version) === version)
  const changes = await Promise.all(upgraded.map(({ node }) => findReleaseChange(ctx, node)))
  const undoing = changes.filter(change => change !== undefined).filter(({ nextRelease }) => nextRelease !== version)

  const wanted = `${version} at the next start too`
  const failures = undoing.filter(needsAcceptance)
  if (failures.length > 0 && !onlyReports) return failFor(failures, wanted)
  if (undoing.length === 0) return { well: true, saw: 'nothing has changed', wanted }
  // The screen puts the member whose turn it is before a warning.
  const warning = undoing.map(({ node, text }) => `on ${node}, ${text}`).join('; ')
  return { well: true, saw: warning, wanted, warning }
}

export const notDowngradedCheck: GateCheck<'not-downgraded'> = async ({ node, version }, ctx) => {
  const wanted = `${version} or newer`
  const { version: runningVersion } = await fetchZookeeperState(ctx, node)
  if (runningVersion === undefined) return { well: true, saw: `${node} leads, and does not tell its release`, wanted }
  if (!isOlder(runningVersion, version)) return { well: true, saw: runningVersion, wanted }
  return {
    well: false,
    saw: `${node} ran ${version}, and runs ${runningVersion} now`,
    wanted,
    remedy: suggest`${putReleaseBackAdvice}, and restart ${node} by hand; or accept it for all members:  ${gateOverrideCommandTemplate}`,
    differences: [`a member goes back to ${runningVersion}`],
    isFinal: true,
  }
}
