// Stands in for the backups of an upgrade. The second one fails now and then.
import { Failed } from '../../../src/base/errors.ts'
import { performers } from '../../../src/runs/actions.ts'
import { checkers } from '../../../src/runs/checks.ts'
import { directoryStore } from '../../../src/store/directory.ts'
import type { Store } from '../../../src/store/store.ts'
import { sleep } from './virtual-time.ts'

export const emptyStore: Store = { ...directoryStore('/backups'), check: async () => [], async *list() {} }

export function installFakeBackup(): void {
  const look = async () => 'absent'
  Object.assign(performers, {
    'take-backup': { look, perform: () => sleep(30_000, 'taken') },
    'take-second-backup': {
      look,
      async perform() {
        await sleep(30_000)
        if (Math.floor(Date.now() / 1000) % 3 === 0) throw new Failed('the store is full')
        return 'taken'
      },
    },
  })
  Object.assign(checkers, { 'backup-fresh': async () => ({ well: true, saw: 'a backup', wanted: 'a backup' }) })
}
