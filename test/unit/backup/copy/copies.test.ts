// Backups in two stores: copied, listed and pruned, while either store fails or lies.
// @module-tag slow

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { copyMissingBackups } from '../../../../src/backup/copy/copy.ts'
import { buildBackupListReport } from '../../../../src/backup/copy/list.ts'
import { verifyBackupsInEveryStore } from '../../../../src/backup/verify/verify-backups.ts'
import { findClusterFileRuleViolations } from '../../../../src/cluster/config/rules.ts'
import { pruneStores } from '../../../../src/runs/backup-command/prune.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { copyBackup } from '../../../../src/store/copy-backup.ts'
import { recordBackupRemoval, wasBackupRemovedOnPurpose } from '../../../../src/store/removed.ts'
import type { Store } from '../../../../src/store/store.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { signingInTests } from '../../../utils/signing.ts'
import { keys } from '../../store/conformance.ts'
import { backupAt, takeBackupAt } from '../../store/history.ts'
import { listBackups } from '../../store/list-backups.ts'
import { cluster, freshStore, writeSample } from '../../store/sample-backup.ts'

const days = ['2026-11-20T02', '2026-11-21T02', '2026-11-22T02']
const [first = '', second = '', third = ''] = days.map(backupAt)

async function twoStores(last = 3) {
  const [main, offsite] = [freshStore(), freshStore()]
  const masters = [{ name: 'm1', address: '127.0.0.1', port: 1 }]
  const file = { masters, copies: { offsite: { directory: offsite.where } }, retention: { keep: { last } } }
  const { ctx } = fakeContext({ store: main, file })
  for (const day of days) await takeBackupAt(main, ctx.file.cluster, day)
  const copy = (flags = {}) => copyMissingBackups(ctx, { from: 'main', plan: false, quiet: false, ...flags })
  const names = async (store: Store) => (await listBackups(store, ctx.file.cluster)).whole.map(({ backup }) => backup)
  return { main, offsite, ctx, copy, names }
}

const contents = async (store: Store) =>
  (await keys(store, '')).map(key => [key, readFileSync(join(store.where, key), 'hex')])
const damage = (store: Store, backup: string) =>
  writeFileSync(join(store.where, 'orchard', backup, 'mesos/state.json.zst'), 'x'.repeat(15)) // as long as before

test('the list names what the second store lacks; copy brings the same bytes there, once', async () => {
  const { main, offsite, ctx, copy } = await twoStores()
  expect((await buildBackupListReport(ctx, undefined)).json.copies).toMatchObject([{ missing: [third, second, first] }])
  expect((await copy({ plan: true })).text).toContain(`Would copy ${third} to offsite.`)
  expect(await contents(offsite)).toEqual([])

  await copy()

  expect(await contents(offsite)).toEqual(await contents(main))
  expect((await copy()).text).toBe('There is nothing to copy from main.')
})

test('neither expired backups nor unsigned ones are copied', async () => {
  const { main, offsite, ctx, copy, names } = await twoStores(2)
  const unsigned = await takeBackupAt(main, ctx.file.cluster, '2026-11-23T02', { signedBy: 'nobody' })

  expect((await copy()).text).toContain(`${unsigned} is not copied: not signed.\nIf they are yours, sign them:`)
  expect(await names(offsite)).toEqual([second, third])
})

test('damage does not spread, and does not hold up other backups', async () => {
  const { main, offsite, ctx, copy, names } = await twoStores()
  damage(main, third)

  expect((await copy()).error).toMatchObject({ exitCode: 4, message: expect.stringContaining('is damaged') })
  expect(await names(offsite)).toEqual([first, second])
  expect(await keys(offsite, `orchard/${third}`)).toEqual([])
  expect((await buildBackupListReport(ctx, undefined)).json.damaged).toMatchObject([{ backup: third }])
})

test('verify finds a damaged copy, and advice leaves the good one alone', async () => {
  const { offsite, ctx, copy } = await twoStores()
  await copy()
  damage(offsite, third)

  const { error } = await verifyBackupsInEveryStore(ctx, undefined, {
    level: 'stored',
    open: false,
    drill: false,
    all: false,
    'no-record': false,
  })

  expect(error).toMatchObject({
    exitCode: 3,
    message: expect.stringMatching(/^Store offsite: /),
    state: expect.stringContaining('Store main: Succeeded.'),
  })
  expect((await copy()).error?.next[0]).toContain(`backup remove ${third} --store offsite`)
})

test('verify does not call a backup damaged that was never copied', async () => {
  const { ctx } = await twoStores()
  const flags = { level: 'stored', open: false, drill: false, all: false, 'no-record': true } as const

  expect((await verifyBackupsInEveryStore(ctx, first, flags)).error).toMatchObject({
    exitCode: 3,
    message: `Store offsite: There is no copy of ${first}.`,
  })
})

test.for([
  ['gone', (file: string) => rmSync(file)],
  ['empty', (file: string) => writeFileSync(file, '')],
] as const)('a backup whose object is %s is no good copy, and no reason to delete an older one', async ([, lose]) => {
  const { main, ctx, copy } = await twoStores(1)
  await copy()
  lose(join(main.where, 'orchard', third, 'mesos/state.json.zst'))

  expect((await pruneStores(ctx, { plan: true })).json).toMatchObject({
    decisions: [
      { backup: first, isKept: false },
      { backup: second, isKept: true },
    ],
  })
  const { text } = await buildBackupListReport(ctx, undefined)
  expect(text).toContain(`Damaged: ${third}: mesos/state.json.zst `)
  expect(text).toContain(`Store main lacks a good copy of ${third}`)
})

test('a prune that deletes gives its decisions, too', async () => {
  const { main, ctx, names } = await twoStores(2)
  vi.stubEnv('XDG_STATE_HOME', scratch())
  onTestFinished(() => void vi.unstubAllEnvs())

  const { json } = await pruneStores(ctx, { plan: false, store: 'main', quiet: true })

  expect(await names(main)).toEqual([second, third])
  expect(json).toMatchObject({
    status: 'finished',
    decisions: [{ backup: first, isKept: false }, { isKept: true }, { isKept: true }],
  })
})

test('a verification that 0.1 recorded is not said to be signed by a stranger', async () => {
  const { main, ctx } = await twoStores()
  await verifyBackupsInEveryStore(ctx, third, {
    level: 'stored',
    open: false,
    drill: false,
    all: false,
    'no-record': false,
  })
  const file = join(main.where, 'orchard/verified', `${third}.json`)
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), signature: undefined }))

  expect((await buildBackupListReport(ctx, 'main')).text).toMatch(/\(unsigned\s+record\)/)
})

test('an emptied main store costs the second one nothing, and is filled from it', async () => {
  const { main, offsite, ctx, copy } = await twoStores()
  await copy()
  await main.delete(await keys(main, ''))

  expect((await pruneStores(ctx, { plan: true })).text).toContain('0 of 3 will be deleted')
  expect((await buildBackupListReport(ctx, undefined)).text).toContain('dcosctl backup copy --from offsite')
  await copy({ from: 'offsite' })
  expect(await contents(main)).toEqual(await contents(offsite))
})

test('a store that is gone is unknown, not empty, and the other one still answers', async () => {
  const [one, other] = [await twoStores(), await twoStores()]
  rmSync(one.offsite.where, { recursive: true })
  await other.copy()
  rmSync(other.main.where, { recursive: true })

  expect((await buildBackupListReport(one.ctx, undefined)).text).toContain("Store offsite can't be read")
  await expect(buildBackupListReport(other.ctx, undefined)).rejects.toMatchObject({
    next: expect.arrayContaining([expect.stringContaining('--store offsite')]),
  })
  expect((await buildBackupListReport(other.ctx, 'offsite')).json.whole).toHaveLength(3)
  await expect(buildBackupListReport(other.ctx, 'constructor')).rejects.toMatchObject({ code: 'USAGE' })
})

test.for([0, 1, 2, 3, 4])('if write %i is spoilt there is no copy, and two at once then finish it', async spoilt => {
  const [from, to] = [freshStore(), freshStore()]
  const { manifest } = await writeSample(from)
  const route = { from, to, cluster, signers: await signingInTests.trusted() }
  let writes = 0
  const put: Store['put'] = async (key, body) => {
    const stored = await to.put(key, body)
    if (writes++ === spoilt) await to.put(key, bytesToStream(Buffer.from('x')))
    return stored
  }

  await expect(copyBackup({ ...route, to: { ...to, put } }, manifest)).rejects.toThrow('does not read back')
  expect((await listBackups(to, cluster)).whole).toEqual([])
  await Promise.all([copyBackup(route, manifest), copyBackup(route, manifest)])
  expect(await contents(to)).toEqual(await contents(from))
})

test.for([
  [{ again: { directory: '/srv/backups/' } }, 'is the same place as store'],
  [{ main: { directory: '/mnt' } }, 'is the name of `store`'],
  [{ cold: { s3: { bucket: 'cold', storageClass: 'DEEP_ARCHIVE' } } }, "can't be read back"],
] as const)('copies: %j %s', ([copies, message]) => {
  const { file } = fakeContext({ file: { store: { directory: '/srv/backups' }, encryption: 'none', copies } }).ctx

  expect(findClusterFileRuleViolations(file)).toMatchObject([{ text: expect.stringContaining(message) }])
})

test('a backup that was removed on purpose is no gap in the list, until it is copied back', async () => {
  const { main, ctx, copy } = await twoStores()
  await copy()
  await main.delete(await keys(main, `orchard/${third}/`))
  await recordBackupRemoval(main, 'orchard', third)

  const { text } = await buildBackupListReport(ctx, undefined)
  expect(text).toContain(`Removed from main, but still in offsite: ${third}`)
  expect(text).not.toContain('fill the gap')
  await copy({ from: 'offsite' })
  expect(await wasBackupRemovedOnPurpose(main, 'orchard', third)).toBe(false)
})

test('the advice for a damaged original names the store that has it intact', async () => {
  const { main, copy } = await twoStores()
  await copy()
  rmSync(join(main.where, 'orchard', third, 'mesos/state.json.zst'))

  expect((await copy({ from: undefined })).error?.next[0]).toMatch(
    /--store main .* && dcosctl backup copy --from offsite$/,
  )
})
