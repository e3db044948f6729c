// A backup that is far smaller than the last one is taken, with a warning.
import { expect, test } from 'vitest'
import { site } from '../../backup/copy/nights.ts'
import { takeBackupAt } from '../../store/history.ts'

test.each([
  ['warns', 9, {}, 1],
  ['is quiet about half', 2, {}, 0],
  ['keeps to the limit of the cluster file', 9, { checks: { limits: { 'backup-shrunk': 95 } } }, 0],
])('a backup with one app %s', async (_, had, more, warnings) => {
  const { night, ctx, complaints } = site({ hasCopy: false, more })
  const apps = Array.from({ length: had }, (_, at) => ({ id: `/app${at}`, cmd: 'true' }))
  const before = await takeBackupAt(await ctx.store(), ctx.file.cluster, '2026-11-19T02', { apps })

  expect(await night(20)).toMatchObject({ exit: 0 })

  expect(complaints.map(String).filter(line => line.includes('far smaller'))).toEqual(
    Array(warnings).fill(expect.stringContaining(`1 apps, ${had} in ${before}`)),
  )
})
