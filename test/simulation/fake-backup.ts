// Stands in for the backup that an upgrade takes first.
import { performers } from '../../src/runs/actions.ts'
import { checkers } from '../../src/runs/checks.ts'
import { directoryStore } from '../../src/store/directory.ts'
import type { Store } from '../../src/store/store.ts'
import { sleep } from './virtual-time.ts'

export const emptyStore: Store = { ...directoryStore('/backups'), check: async () => [], async *list() {} }

export function installFakeBackup(): void {
  Object.assign(performers, { 'take-backup': { look: async () => 'absent', perform: () => sleep(30_000, 'taken') } })
  Object.assign(checkers, { 'backup-fresh': async () => ({ well: true, saw: 'a backup', wanted: 'a backup' }) })
}
