// The settings of the cluster file that say which tasks count, and from when.

import { isWithinGroup } from '../../../clients/marathon/ids.ts'
import type { LedgerRules } from '../../../plan/facts/task-ledger.ts'
import type { ClusterFile } from '../../config/schema.ts'
import { durationToSeconds } from '../../config/time-limits.ts'

export interface LedgerSettings extends Pick<LedgerRules, 'getSetting' | 'isIgnored'> {
  /** How long a replacement must run before it counts, if nothing checks it. */
  getReadyAfterSeconds(appId: string): number
}

const defaultReadyAfter = '30s'

export function getLedgerSettings({ upgrade }: ClusterFile): LedgerSettings {
  const { frameworks = {}, ignoredGroups = [], readyAfter = {} } = upgrade
  const narrowestFirst = Object.entries(readyAfter).toSorted(([a], [b]) => b.length - a.length)
  return {
    getSetting: name => (Object.hasOwn(frameworks, name) ? frameworks[name] : undefined),
    isIgnored: appId => ignoredGroups.some(group => isWithinGroup(appId, group)),
    getReadyAfterSeconds(appId) {
      const [, duration = defaultReadyAfter] = narrowestFirst.find(([group]) => isWithinGroup(appId, group)) ?? []
      return durationToSeconds(duration)
    },
  }
}
