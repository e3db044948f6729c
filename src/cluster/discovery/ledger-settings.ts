// The settings of the cluster file that say which tasks count.

import { isWithinGroup } from '../../clients/marathon/ids.ts'
import type { LedgerRules } from '../../plan/facts/task-ledger.ts'
import type { ClusterFile } from '../config/schema.ts'

export type LedgerSettings = Pick<LedgerRules, 'getSetting' | 'isIgnored'>

export const getLedgerSettings = ({
  upgrade: { frameworks = {}, ignoredGroups = [] },
}: ClusterFile): LedgerSettings => ({
  getSetting: name => (Object.hasOwn(frameworks, name) ? frameworks[name] : undefined),
  isIgnored: appId => ignoredGroups.some(group => isWithinGroup(appId, group)),
})
