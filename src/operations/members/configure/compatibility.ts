// Says whether members with different settings can work together, which a trial start on one host can't show. Pure.

import { refusedError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { getTickMs, isZooFlagOn, type ZooSettings } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { SettingChange } from '../../../plan/actions/member.ts'

interface PeerRule {
  canFollow(followerSettings: ZooSettings, leaderSettings: ZooSettings): boolean
  readonly disputedTopic: string
  readonly suggestion: string
}

const isOn = (settings: ZooSettings, settingKey: string): boolean => isZooFlagOn(settings.get(settingKey))

const peerRules: readonly PeerRule[] = [
  {
    disputedTopic: 'TLS',
    canFollow: (followerSettings, leaderConfig) =>
      isOn(leaderConfig, 'portUnification') || isOn(followerSettings, 'sslQuorum') === isOn(leaderConfig, 'sslQuorum'),
    suggestion: 'take three runs on all members: set portUnification=true, change sslQuorum, unset portUnification',
  },
  {
    disputedTopic: 'SASL',
    canFollow: (followerSettings, leaderSettings) =>
      isOn(followerSettings, 'quorum.auth.learnerRequireSasl')
        ? isOn(leaderSettings, 'quorum.auth.enableSasl')
        : !isOn(leaderSettings, 'quorum.auth.serverRequireSasl'),
    suggestion:
      'take one run on all members for each of quorum.auth.enableSasl, .learnerRequireSasl and .serverRequireSasl, and the reverse order to turn them off',
  },
  {
    disputedTopic: 'the election',
    canFollow: (followerCfg, leader) => (followerCfg.get('electionAlg') ?? '3') === (leader.get('electionAlg') ?? '3'),
    suggestion: 'to change electionAlg, stop all members and edit their files',
  },
  {
    disputedTopic: 'local sessions',
    // A leader without them takes one for expired (LeaderSessionTracker.java).
    canFollow: (follower, leader) => !isOn(follower, 'localSessionsEnabled') || isOn(leader, 'localSessionsEnabled'),
    suggestion:
      'to change localSessionsEnabled, stop all members and edit their files. Ephemeral znodes need localSessionsUpgradingEnabled=true with it',
  },
  {
    disputedTopic: 'time limits',
    // A leader pings twice a tick, and a follower gives up after syncLimit of its own ticks.
    canFollow: (follower, leaderSettings) =>
      getTickMs(leaderSettings) <= getTickMs(follower) * Number(follower.get('syncLimit') ?? Number.POSITIVE_INFINITY),
    suggestion: 'change tickTime in smaller steps, or raise syncLimit first',
  },
]

export interface MemberSettings {
  readonly settings: ZooSettings
  readonly changes: readonly SettingChange[]
  readonly isServing: boolean
}

export const reverseChange = ({ key, from, to }: SettingChange): SettingChange => ({ key, from: to, to: from })

export function applyChanges({ settings, changes }: Omit<MemberSettings, 'isServing'>): ZooSettings {
  const changedSettings = new Map(settings)
  for (const { key, to } of changes) {
    if (to === null) changedSettings.delete(key)
    else changedSettings.set(key, to)
  }
  return changedSettings
}

/**
 * Returns the rules that two members would break at some point of a rolling restart, in whichever order it goes. Two
 * that break a rule now may be repaired, so only their end counts. A peer that is down and stays as it is does not count.
 */
function listBrokenPeerRules(memberSettings: readonly MemberSettings[]): readonly PeerRule[] {
  const involvedMembers = memberSettings.filter(({ changes, isServing }) => isServing || changes.length > 0)
  const memberPairs = involvedMembers
    .filter(({ changes }) => changes.length > 0)
    .flatMap(member => involvedMembers.filter(otherMember => otherMember !== member).map(peer => ({ member, peer })))
  return peerRules.filter(({ canFollow }) => {
    const areCompatible = (one: ZooSettings, peerCfg: ZooSettings) => canFollow(one, peerCfg) && canFollow(peerCfg, one)
    return memberPairs.some(
      ({ member, peer }) =>
        !areCompatible(applyChanges(member), applyChanges(peer)) ||
        (peer.isServing &&
          areCompatible(member.settings, peer.settings) &&
          !areCompatible(applyChanges(member), peer.settings)),
    )
  })
}

/** @throws DcosctlError REFUSED, with the phases in which such a change works */
export function assertPeersCanFollow(
  memberSettings: readonly MemberSettings[],
  ...firstSuggestions: readonly string[]
): void {
  const brokenRules = listBrokenPeerRules(memberSettings)
  if (brokenRules.length > 0)
    throw refusedError(
      `Changed and unchanged members would disagree on ${formatFullList(brokenRules.map(({ disputedTopic }) => disputedTopic))}, and could not work together.`,
      ...firstSuggestions,
      ...brokenRules.map(({ suggestion }) => suggestion),
    )
}
