// The S3 store on servers and buckets that differ from a plain one at Amazon.
// @module-tag heavy
import { afterAll, expect, test } from 'vitest'
import { planPrune } from '../../../src/backup/prune/plan.ts'
import { formatBackupTable } from '../../../src/backup/read/report.ts'
import { getBackupCatalog } from '../../../src/cluster/discovery/store/newest-backup.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import type { S3Options } from '../../../src/store/s3-options.ts'
import { verifyBackupAgainstManifest } from '../../../src/store/verify-backup.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { managedKey } from '../../utils/s3-double/creation.ts'
import type { Habit } from '../../utils/s3-double/habits.ts'
import { type S3Double, type S3DoubleOptions, startS3Double } from '../../utils/s3-double/s3-double.ts'
import { keepsThePromisesOfAStore } from './conformance.ts'
import { addressOf, doubleStore } from './double-store.ts'
import { backupAt, takeBackupAt } from './history.ts'
import { openStore, type StoreAddress } from './open-store.ts'

function addressWith(double: S3Double, more: Partial<S3Options>): StoreAddress {
  const address = addressOf(double)
  return { ...address, options: { ...address.options, ...more } }
}

const locking = { backups: { lock: true } }

/** Habits that would hide each other are in different rows. */
const servers: readonly (readonly [readonly Habit[], Partial<S3Options>])[] = [
  [['deleting needs MD5', 'no CRC32', 'no continuation tokens', 'default retention', 'locks are hidden'], {}],
  [
    ['deletes one by one', 'no ListObjectsV2', 'no conditional writes', 'demands encryption', 'own storage classes'],
    { serverSide: { kind: 'AES256' }, storageClass: 'NEARLINE' },
  ],
]
for (const [habits, options] of servers) {
  const double = await startS3Double({
    habits,
    pageSize: 7,
    ...(habits.includes('default retention') && { buckets: locking }),
  })
  afterAll(() => double.stop())
  let count = 0
  const fresh = async () => addressWith(double, { ...options, prefix: `test/${++count}` })
  keepsThePromisesOfAStore(habits.join(', '), fresh, {
    many: 30,
    keepsWritersApart: !habits.includes('no conditional writes'),
  })
}

const days = ['2026-11-20T02', '2026-11-21T02', '2026-11-22T02'] as const
const oldest = backupAt(days[0])

async function threeBackups(server: S3DoubleOptions = {}, options: Partial<S3Options> = {}) {
  const { double } = await doubleStore(server)
  const store = await openStore(addressWith(double, options))
  const { ctx } = fakeContext({ store, file: { retention: { keep: { last: 1 } } } })
  for (const day of days) await takeBackupAt(store, ctx.file.cluster, day)
  const examine = async () => (await getBackupCatalog(ctx)).all()
  return { double, store, ctx, examine, prune: () => planPrune(ctx, new Date()) }
}

test('a backup in Glacier is listed as archived and kept, and reading it says what to do', async () => {
  const { double, store, examine, prune } = await threeBackups()
  double.archive(oldest)

  const { plan, decisions } = await prune()

  expect(formatBackupTable(await examine(), new Date())).toContain(`Archived: ${oldest}`)
  expect(decisions.filter(({ isKept }) => !isKept)).toMatchObject([{ backup: backupAt(days[1]) }])
  expect(noteTexts(plan)).toEqual([
    expect.stringMatching(/^Before anything is deleted/),
    `Prune keeps backups that are archived: ${oldest}`,
    expect.stringContaining('dcosctl backup remove NAME'),
    "dcosctl can't undo a deletion.",
  ])
  await expect(verifyBackupAgainstManifest(store, 'orchard', oldest, { level: 'stored' })).rejects.toMatchObject({
    kind: 'archived',
    suggestion: expect.stringContaining('restore-object'),
  })
})

test.for(['manifest.json', 'mesos/state.json.zst'])(
  'the commands to retrieve a backup are complete: %s',
  async name => {
    const { double, store } = await threeBackups({}, { prefix: 'our team' })
    double.archive(oldest)
    const where = `--bucket backups --region us-east-1 --endpoint-url ${double.endpoint}`

    await expect(store.get(`orchard/${oldest}/${name}`)).rejects.toMatchObject({
      suggestion: expect.stringContaining(
        `:  aws s3api list-objects-v2 ${where} --prefix 'our team/orchard/' --query 'Contents[].[StorageClass,Key]' --output text | grep -E '^(GLACIER|DEEP_ARCHIVE).*${oldest}' | while read -r class key; do aws s3api restore-object ${where} --key "$key" --restore-request Days=7; done`,
      ),
    })
  },
)

test('each kind of write finds out that the bucket demands encryption, and leaves nothing', async () => {
  const { double } = await doubleStore({ habits: ['demands encryption'] })
  const store = await openStore(addressWith(double, { configKey: 'copies.offsite' }))
  const bytes = Buffer.from('x')

  for (const write of [
    store.check,
    () => store.put('a', bytesToStream(bytes)),
    () => store.createExclusive('a', bytes),
  ])
    await expect(write()).rejects.toMatchObject({
      kind: 'denied',
      suggestion: expect.stringContaining('under copies.offsite.s3:  serverSide: AES256'),
    })
  expect(await Array.fromAsync(store.list(''))).toEqual([])
})

test.each([
  ['demands KMS', 'own-key', 'says', 'own-key'],
  ['demands encryption', 'own-key', 'says', 'own-key'],
  ['demands KMS', 'own-key', 'hides', 'KEY'],
  ['demands KMS', undefined, 'says', managedKey],
] as const)('a bucket that %s, has the key %s and %s so gets the advice %s', async (habit, kmsKey, manner, advised) => {
  const { double } = await doubleStore({ habits: [habit] })
  for (const bucket of double.buckets.values()) Object.assign(bucket, { kmsKey })
  if (manner === 'hides') double.inject({ fault: { name: 'access-denied' }, on: 'GetBucketEncryption' })
  const store = await openStore(addressWith(double, {}))

  await expect(store.put('a', bytesToStream(Buffer.from('x')))).rejects.toMatchObject({
    suggestion: expect.stringContaining(`serverSide: { kmsKey: ${advised} }`),
  })
})

test('encryption is not blamed for another refusal', async () => {
  const { double, store } = await doubleStore()
  const put = () => store.put('secret/a', bytesToStream(Buffer.from('x')))
  const listsPermissions = { kind: 'denied', suggestion: expect.stringContaining('dcosctl needs s3:GetObject') }

  double.inject({ fault: { name: 'access-denied' }, key: 'secret/' })
  await expect(put()).rejects.toMatchObject(listsPermissions)
  double.habits.add('read only')
  await expect(put()).rejects.toMatchObject(listsPermissions)
})

test('a backup whose manifest was too small for Glacier is marked in the list', async () => {
  const { double, examine } = await threeBackups()
  double.archive(`${oldest}/mesos/`)

  expect((await examine()).assessed.map(one => one.hasArchivedObjects)).toEqual([true, false, false])
})

test.for([
  ['GLACIER', 'GLACIER_IR'],
  ['COLD', 'correct storageClass'],
] as const)('storage class %s fails the check before a backup begins', async ([storageClass, advice]) => {
  const store = await openStore(addressWith((await doubleStore()).double, { storageClass }))

  await expect(store.check()).rejects.toMatchObject({
    kind: 'unsupported',
    suggestion: expect.stringContaining(advice),
  })
  expect(await Array.fromAsync(store.list(''))).toEqual([])
})

test.for([
  ['default retention', {}],
  ['locks are hidden', { objectLock: { mode: 'GOVERNANCE', days: 30 } }],
] as const)('prune keeps locked backups: %s', async ([habit, options]) => {
  const { prune } = await threeBackups({ buckets: locking, habits: [habit] }, options)

  const locked = { isKept: true, reason: expect.stringContaining('by Object Lock') }
  expect((await prune()).decisions).toMatchObject([locked, locked, { isKept: true }])
})

test('prune says so if neither the server nor the cluster file tells of locks', async () => {
  const { prune } = await threeBackups({ buckets: locking, habits: ['default retention', 'locks are hidden'] })

  expect(noteTexts((await prune()).plan)).toContainEqual(expect.stringContaining('allow s3:GetObjectRetention'))
})

test('GetObject and ListBucket are enough to list and verify', async () => {
  const { double, store, examine } = await threeBackups()
  double.habits.add('read only')

  expect((await examine()).assessed).toHaveLength(3)
  expect(await verifyBackupAgainstManifest(store, 'orchard', oldest, { level: 'stored' })).toMatchObject({
    findings: [],
  })
})

test('a list that the server does not continue is an error, not a short list', async () => {
  const { store } = await doubleStore({ pageSize: 0 })
  await store.put('key', bytesToStream(Buffer.from('x')))

  await expect(Array.fromAsync(store.list(''))).rejects.toThrow('the list is incomplete')
})

test('examining backups lists once, and asks for nothing that is not there', async () => {
  const { double, store, ctx, examine } = await threeBackups()
  await takeBackupAt(store, ctx.file.cluster, '2026-11-23T02', { signedBy: 'nobody' })
  const before = double.requests.length

  await examine()

  const requests = double.requests.slice(before).map(({ operation, status }) => `${operation} ${status}`)
  expect(requests).toEqual(['ListObjectsV2 200', 'ListMultipartUploads 200', ...Array(4 + 3).fill('GetObject 200')])
})
