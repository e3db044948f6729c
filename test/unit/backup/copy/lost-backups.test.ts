// A store that has lost the newest backup of this host is reported. A backup that was deleted on purpose is not.
// @module-tag heavy
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { buildOnlineBackupPlan } from '../../../../runbooks/backup.ts'
import { copyMissingBackups } from '../../../../src/backup/copy/copy.ts'
import { findAndDescribeLostBackups, findLostBackup } from '../../../../src/backup/copy/lost-backups.ts'
import { createJournal } from '../../../../src/engine/journal-file.ts'
import { systemClock } from '../../../../src/engine/system-clock.ts'
import { factsOf } from '../../runbooks/facts.ts'
import { nameOn, site, unmount } from './nights.ts'

const isMissed = `Backup ${nameOn(20)}, which this host wrote, is no longer in`
const flat = (text: string) => text.replaceAll(/\s+/g, ' ')

test('a share that is not mounted is reported at once, and after nights on the empty mount point', async () => {
  const { night, main, type, ctx, metric } = site({ hasCopy: false })
  await night(20)
  const mount = unmount(main)

  for (const line of ['status', 'check backup-present', 'backup schedule show']) {
    const { stdout, stderr } = type(line)
    expect(flat(stdout + stderr), line).toContain(`${isMissed} ${main}. Is it mounted?`)
  }
  for (const day of [21, 22]) expect(await night(day)).toEqual({ exit: 3, message: expect.stringContaining(isMissed) })
  expect(type('check backup-present').status).toBe(3)
  expect(metric('lost_backup', 'main')).toBe(1)

  mount()
  expect(await findLostBackup(ctx)).toEqual({ backup: nameOn(22), isHiddenByMount: true })
  expect(await night(23)).toMatchObject({ exit: 0 })
  expect(await findLostBackup(ctx)).toBeUndefined()
})

test('so is one backup that was deleted by hand, until somebody says that it is gone for good', async () => {
  const { night, main, type } = site({ hasCopy: false })
  for (const day of [19, 20]) await night(day)
  rmSync(join(main, 'lab', nameOn(20)), { recursive: true })
  expect(await night(21)).toEqual({ exit: 3, message: expect.stringContaining(`backup remove ${nameOn(20)}`) })

  expect(type(`backup remove ${nameOn(20)} --reason test --confirm lab`)).toMatchObject({ status: 0 })

  expect(await night(22)).toMatchObject({ exit: 0 })
})

test('a second store that is not mounted is reported, too', async () => {
  const { night, offsite } = site()
  await night(20)
  unmount(offsite)

  for (const day of [21, 22])
    expect(await night(day)).toEqual({ exit: 3, message: expect.stringContaining(`${isMissed} store offsite`) })
})

test('only a person fills a main store that has lost its backups, which ends the alarm', async () => {
  const { night, main, names, ctx } = site({ more: { retention: { keep: { last: 1 } } } })
  await night(20)
  unmount(main)
  expect(flat((await copyMissingBackups(ctx, { plan: false, quiet: false })).text)).toContain(isMissed)
  expect(await names('main')).toEqual([])
  expect(await night(21)).toMatchObject({ exit: 3 })

  await copyMissingBackups(ctx, { from: 'offsite', plan: false, quiet: false })

  expect(await findAndDescribeLostBackups(ctx)).toEqual([])
})

test('what another host has pruned or removed is no alarm', async () => {
  const { night, host, names, ctx } = site({ hasCopy: false, more: { retention: { keep: { last: 1 } } } })
  const other = host('other')
  await night(20)
  await other.night(21)
  expect(other.type('backup prune')).toMatchObject({ status: 0 })
  expect(await names('main')).toEqual([nameOn(21)])
  expect(await findLostBackup(ctx)).toBeUndefined()

  expect(await night(22)).toMatchObject({ exit: 0 })
  expect(other.type(`backup remove ${nameOn(22)} --reason test --confirm lab`)).toMatchObject({ status: 0 })

  expect(await findLostBackup(ctx)).toBeUndefined()
  expect(await night(23)).toMatchObject({ exit: 0 })
})

test('the last backup of a released version is missed, but only in the store that its journal names', async () => {
  const { night, main, ctx } = site({ hasCopy: false })
  const state = ctx.stateFolder ?? ''
  await night(20)
  rmSync(join(state, 'written-backups.json'))
  unmount(main)
  expect(await findLostBackup(ctx)).toBeUndefined()
  const options = { store: main, encryption: 'none', method: 'files' } as const
  const plan = buildOnlineBackupPlan(factsOf({ masters: 1, agents: 0 }), options, { within: 1, every: 1, steady: 0 })
  const journal = await createJournal(join(state, 'runs', nameOn(20)), systemClock)
  await journal.append([
    { event: 'run-started', run: nameOn(20), plan, by: { user: 'a', host: 'b', pid: 1, token: 1 } },
  ])
  await journal.close()

  expect(await night(21)).toEqual({ exit: 3, message: expect.stringContaining(isMissed) })
})

test('a damaged record is an empty one', async () => {
  const { night, ctx } = site()
  await night(20)
  writeFileSync(join(ctx.stateFolder ?? '', 'written-backups.json'), '{"format')

  expect(await night(21)).toMatchObject({ exit: 0 })
})
