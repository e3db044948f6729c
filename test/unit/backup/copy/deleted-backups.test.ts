// A bucket with versions whose keys were all deleted still has the backups, and every command says so.
// @module-tag slow
import { expect, test } from 'vitest'
import { backupList } from '../../../../src/backup/copy/list.ts'
import { assessedBackup } from '../../../../src/backup/read/find-backup.ts'
import { backupStatus, sayBackups } from '../../../../src/health/backup-status.ts'
import { runHealthChecks, selectChecks } from '../../../../src/health/check.ts'
import { fakeWorld } from '../../../utils/fake-world.ts'
import { keys } from '../../store/conformance.ts'
import { doubleStore } from '../../store/double-store.ts'
import { takeBackupAt } from '../../store/history.ts'

test.for([true, false])('a bucket with Object Lock: %s', async lock => {
  const { store } = await doubleStore({ buckets: { backups: { lock } } })
  const { world } = fakeWorld({ store, file: { masters: [{ name: 'm1', address: '127.0.0.1', port: 1 }] } })
  const backup = await takeBackupAt(store, world.file.cluster, '2026-11-20T02')
  await store.delete(await keys(store, ''))

  const answers = [
    (await backupList(world, undefined)).text,
    await assessedBackup(world, 'latest').catch(String),
    await assessedBackup(world, backup).catch(String),
    sayBackups(await backupStatus(world, Promise.resolve([])), new Date()).join(),
    (await runHealthChecks(world, selectChecks('backup-fresh', false)))[0]?.saw,
  ]

  expect(answers.map(text => String(text).includes('may still be in the bucket'))).toEqual(Array(5).fill(lock))
})
