// One store that fails costs no night.
// @module-tag heavy
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { copyMissingBackups } from '../../../../src/backup/copy/copy.ts'
import { getStoreHealthStatuses } from '../../../../src/backup/copy/store-states.ts'
import { assessBackupStoreSafety } from '../../../../src/health/checklist/backup-location.ts'
import { type Store, StoreError } from '../../../../src/store/store.ts'
import { nameOn, site, takeAway } from './nights.ts'

const secondsOn = (day: number) => Date.parse(`2026-11-${day}T02:00:00Z`) / 1000

async function afterFailover(more = {}) {
  const all = site({ more })
  await all.night(20)
  const putBack = takeAway(all.main)
  return { ...all, putBack, failedOver: await all.night(21) }
}

test('the backup goes to the next store, exits with 3, and the next one fills the main store', async () => {
  const { failedOver, night, names, putBack, metric, ctx } = await afterFailover()
  expect(failedOver).toEqual({
    exit: 3,
    message: expect.stringMatching(/Store main can't be used: .*\n.* went to offsite/),
  })
  expect([metric('up', 'main'), metric('up', 'offsite')]).toEqual([0, 1])
  expect(metric('newest_good_timestamp_seconds', 'main')).toBe(secondsOn(20))
  expect(metric('newest_good_timestamp_seconds', 'offsite')).toBe(secondsOn(21))
  putBack()
  expect(await getStoreHealthStatuses(ctx)).toMatchObject([{ problem: { kind: 'behind' } }, { problem: null }])

  expect(await night(22)).toMatchObject({ exit: 0 })

  expect(await names('main')).toEqual([20, 21, 22].map(nameOn))
  expect(await getStoreHealthStatuses(ctx)).toMatchObject([{ problem: null }, { problem: null }])
})

test('a main store that passes its test, and is full, costs no night either', async () => {
  const { night, names } = site()
  const spoil = (store: Store): Store => ({
    ...store,
    put: () => Promise.reject(new StoreError('no-space', store.where, 'no room left')),
  })

  expect(await night(20, { spoil })).toMatchObject({ exit: 3, message: expect.stringContaining('no room left') })
  expect(await names('offsite')).toEqual([nameOn(20)])
})

test('a backup that fails for another reason is not taken again', async () => {
  const { night, names } = site()
  const spoil = (store: Store): Store => ({ ...store, put: () => Promise.reject(new Error('m1 is gone')) })

  expect(await night(20, { spoil })).toMatchObject({ exit: 4 })
  expect(await names('offsite')).toEqual([])
})

test('if all stores fail, the error names each', async () => {
  const { night, main, offsite } = site()
  for (const directory of [main, offsite]) takeAway(directory)

  expect(await night(20)).toEqual({ exit: 4, message: expect.stringMatching(/\/main: .*Store offsite can't be used/s) })
})

test('`backup copy` fills the main store, also from another host', async () => {
  const { putBack, names, host } = await afterFailover()
  putBack()

  const { text, json } = await copyMissingBackups(host('other').ctx, { plan: false, quiet: false })

  expect(json.backups).toEqual([{ from: 'offsite', to: 'main', backup: nameOn(21), status: 'copied' }])
  expect(text).toBe(`Copied ${nameOn(21)} to main.`)
  expect(await names('main')).toEqual([20, 21].map(nameOn))
})

test('--store writes to that store only, and the main store gets it although it has a newer one by then', async () => {
  const { night, names } = site()
  expect(await night(20, { only: 'offsite' })).toMatchObject({ exit: 0 })
  await night(21, { only: 'main' })
  expect([await names('main'), await names('offsite')]).toEqual([[nameOn(21)], [nameOn(20)]])

  await night(22)

  expect(await names('main')).toEqual([20, 21, 22].map(nameOn))
})

test('what a lifecycle rule or a person has removed from the main store does not come back', async () => {
  const { night, names, main, type, ctx } = site()
  for (const day of [20, 21, 22]) await night(day)
  rmSync(join(main, 'lab', nameOn(20)), { recursive: true })
  expect(type(`backup remove ${nameOn(22)} --reason test --confirm lab`)).toMatchObject({ status: 0 })
  expect(await getStoreHealthStatuses(ctx)).toMatchObject([{ problem: null }, { problem: null }])
  expect(JSON.parse(type('backup show latest --json').stdout)).toMatchObject({ backup: nameOn(21) })

  await night(23)

  expect(await names('main')).toEqual([21, 23].map(nameOn))
})

test('`latest` is the newer backup in the other store, while the main one is down and until it is filled', async () => {
  const { type, putBack } = await afterFailover()
  const uses = { status: 0, stderr: expect.stringContaining(`Using ${nameOn(21)} from store offsite`) }
  expect(type('backup show latest')).toMatchObject(uses)
  expect(type('backup verify latest --level stored')).toMatchObject({
    status: 10,
    stdout: expect.stringContaining('is intact'),
  })
  putBack()

  for (const line of ['backup show', `backup show ${nameOn(21)}`, 'backup verify latest'])
    expect(type(line), line).toMatchObject({ ...uses, stdout: expect.stringContaining(nameOn(21)) })
  expect(type(`backup diff ${nameOn(20)} latest`)).toMatchObject({ ...uses, stdout: expect.stringContaining('/day21') })
  expect(type(`apps diff ${nameOn(20)} latest`)).toMatchObject({
    stderr: uses.stderr,
    stdout: expect.stringContaining('/day21'),
  })
  for (const line of ['inspect zookeeper latest', 'restore latest --only marathon --plan'])
    expect(type(line).stderr, line).toEqual(uses.stderr)
  expect(type(`backup diff ${nameOn(20)} latest --store main`).stdout).not.toContain('/day21')

  type('backup copy')
  expect(type('backup show')).toMatchObject({ stderr: '', stdout: expect.stringContaining(nameOn(21)) })
})

test('a backup in the other store that nobody trusted has signed is not `latest`', async () => {
  const { type, putBack, offsite } = await afterFailover()
  putBack()
  rmSync(join(offsite, 'lab', nameOn(21), 'manifest.json.sig'))

  expect(JSON.parse(type('backup show latest --json').stdout)).toMatchObject({ backup: nameOn(20) })
})

test('a second store that is gone is known to the metrics and the checks', async () => {
  const { night, offsite, metric, ctx, type } = site()
  await night(20)
  takeAway(offsite)

  expect(await night(21)).toMatchObject({ exit: 3 })

  expect(metric('newest_good_timestamp_seconds', 'main')).toBe(secondsOn(21))
  expect(metric('newest_good_timestamp_seconds', 'offsite')).toBe(secondsOn(20))
  await expect(assessBackupStoreSafety(ctx)).rejects.toThrow(offsite)
  expect(type('check backup-copied').stdout).toContain("Store offsite can't be read")
  expect(JSON.parse(type('status --json').stdout).stores.value).toMatchObject([
    { name: 'main', newest: { backup: nameOn(21) }, problem: null },
    { name: 'offsite', problem: { kind: 'unreachable' } },
  ])
})

test('prune goes on without the main store, and does not claim that nothing was changed', async () => {
  const { type, names, offsite } = await afterFailover({ retention: { keep: { last: 1 } } })
  expect(type('backup prune --plan').status).toBe(10)

  expect(type('backup prune')).toMatchObject({ status: 4, stderr: expect.stringContaining('Store offsite: Succeeded') })

  expect(await names('offsite')).toEqual([nameOn(21)])
  takeAway(offsite)
  expect(type('backup prune').status).toBe(10)
})
