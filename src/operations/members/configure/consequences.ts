// What a change of settings does that neither a trial start nor a gate can show. Pure.

import { refusedError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { isZooFlagOn, type ZooSettings } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { SettingChange } from '../../../plan/actions/member.ts'
import { changeNote, type KeyNote, uncomparedLossNote, wayBackNote } from '../../../plan/notes.ts'
import { listSettingsTooNewFor } from '../old-version-settings.ts'
import type { MemberWithRole } from '../order.ts'
import { applyChanges } from './compatibility.ts'

const ttlKeys: readonly string[] = ['extendedTypesEnabled', 'emulate353TTLNodes']

/** Each pattern matches `KEY=NEW_VALUE`. A removed key has no value. */
const consequences: readonly (readonly [RegExp, KeyNote])[] = [
  [/^forceSync=no/, uncomparedLossNote('A power cut can then lose writes that were acknowledged.')],
  [/^autopurge\.\w+=[1-9]/, uncomparedLossNote('Purging deletes old snapshots and logs, from the restart on.')],
  [/^reconfigEnabled=true/i, uncomparedLossNote('ZooKeeper then rewrites zoo.cfg, without its comments.')],
  [new RegExp(`^(${ttlKeys.join('|')})=true`, 'i'), wayBackNote('No rollback turns znodes with a TTL off again.')],
  [/^localSessionsUpgradingEnabled=(false)?$/i, changeNote('A local session can then create no ephemeral znode.')],
  [/^skipACL=yes/, changeNote('Every client may then read and change every znode.')],
  [/^skipACL=(no)?$/, changeNote("ACLs then apply. The trial can't show which clients they lock out.")],
  [/^observerMasterPort=./, changeNote('An observer needs that port on the voters, so configure those first.')],
]

/**
 * @param finalSettings those of every member after the run
 * @throws DcosctlError REFUSED for a change after which a server would delete znodes
 */
export function listConsequences(
  changes: readonly SettingChange[],
  finalSettings: readonly ZooSettings[],
): readonly KeyNote[] {
  for (const { key, from, to } of changes.filter(change => ttlKeys.includes(change.key))) {
    if (isZooFlagOn(from) && !isZooFlagOn(to))
      throw refusedError(
        `Without ${key}, ZooKeeper deletes znodes that have a TTL, as if their session had ended.`,
        'if you have none, edit zoo.cfg yourself, and use `dcosctl node restart --members`',
      )
    if (isZooFlagOn(to) && !finalSettings.every(settings => isZooFlagOn(settings.get(key))))
      throw refusedError(`Members would disagree on ${key}.`, suggest`set it on all of them:  --members`)
  }
  return consequences.flatMap(([settingPattern, consequenceNote]) =>
    changes.some(({ key, to }) => settingPattern.test(`${key}=${to ?? ''}`)) ? consequenceNote : [],
  )
}

/** @throws DcosctlError REFUSED for a value that only a newer ZooKeeper takes */
export function assertVersionReadsChanges({ node, version }: MemberWithRole, changes: readonly SettingChange[]): void {
  if (version === undefined) return
  const [problem] = listSettingsTooNewFor(version, {
    settings: applyChanges({ settings: new Map(), changes }),
    servers: [],
  })
  if (problem !== undefined) throw refusedError(`On ${node}, ZooKeeper ${problem}.`)
}
