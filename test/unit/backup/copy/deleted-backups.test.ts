// A bucket with versions whose keys were all deleted still has the backups, and every command says so.
// @module-tag slow
import { expect, test } from 'vitest'
import { buildBackupListReport } from '../../../../src/backup/copy/list.ts'
import { loadAssessedBackup } from '../../../../src/backup/read/find-backup.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { formatBackupStatus, getBackupStatus } from '../../../../src/health/status/backup-status.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { keys } from '../../store/conformance.ts'
import { doubleStore } from '../../store/double-store.ts'
import { takeBackupAt } from '../../store/history.ts'

test.for([true, false])('a bucket with Object Lock: %s', async lock => {
  const { store } = await doubleStore({ buckets: { backups: { lock } } })
  const { ctx } = fakeContext({ store, file: { masters: [{ name: 'm1', address: '127.0.0.1', port: 1 }] } })
  const backup = await takeBackupAt(store, ctx.file.cluster, '2026-11-20T02')
  await store.delete(await keys(store, ''))

  const answers = [
    (await buildBackupListReport(ctx, undefined)).text,
    await loadAssessedBackup(ctx, 'latest').catch(String),
    await loadAssessedBackup(ctx, backup).catch(String),
    formatBackupStatus(await getBackupStatus(ctx, Promise.resolve([])), new Date()).join(),
    (await runHealthChecks(ctx, selectHealthChecks('backup-fresh', false)))[0]?.observed,
  ]

  expect(answers.map(text => String(text).includes('may still be in the bucket'))).toEqual(Array(5).fill(lock))
})
