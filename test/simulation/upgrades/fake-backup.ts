// Stands in for the backups of an upgrade. The second one fails now and then.
import { OperationError } from '../../../src/base/errors.ts'
import { actionHandlers } from '../../../src/runs/actions.ts'
import { gateChecks } from '../../../src/runs/gates.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import type { Store } from '../../../src/store/store.ts'
import { sleep } from './virtual-time.ts'

export const emptyStore: Store = { ...createDirectoryStore('/backups'), check: async () => [], async *list() {} }

export function installFakeBackup(): void {
  const probe = async () => 'absent'
  Object.assign(actionHandlers, {
    'take-backup': { probe, perform: () => sleep(30_000, 'taken') },
    'take-second-backup': {
      probe,
      async perform() {
        await sleep(30_000)
        if (Math.floor(Date.now() / 1000) % 3 === 0) throw new OperationError('the store is full')
        return 'taken'
      },
    },
  })
  Object.assign(gateChecks, {
    'backup-fresh': async () => ({ passed: true, observed: 'a backup', expected: 'a backup' }),
  })
}
