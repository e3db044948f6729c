// The line that cron runs keeps up with the command.
import { expect, test } from 'vitest'
import Backup from '../../../commands/backup/index.ts'
import { getScheduledBackupFlags } from '../../../src/schedule/command-line.ts'

test('src/schedule/command-line.ts says of every flag of `backup` whether the nightly backup gets it', () => {
  const decided = getScheduledBackupFlags({
    launcherPath: '',
    configPath: '',
    maxStartDelay: undefined,
    waitIfBusy: undefined,
  })

  expect(Object.keys(decided).toSorted()).toEqual(Object.keys({ ...Backup.baseFlags, ...Backup.flags }).toSorted())
})
