// Servers whose answers are not those of a bucket, and buckets that keep less than they seem to.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { openStore } from '../../../src/cluster/context/open-store.ts'
import { getContextForStore } from '../../../src/cluster/context/stores.ts'
import { assessBackupStoreSafety } from '../../../src/health/checklist/backup-location.ts'
import { fakeContext } from '../../utils/fake-world.ts'

async function mockServer(answer: (url: URL) => string, { status = 200, more = {}, hasCopy = false } = {}) {
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'test')
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test')
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
  const server = createServer((request, response) =>
    response.writeHead(status).end(answer(new URL(request.url ?? '', 'http://mock'))),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close()
    vi.unstubAllEnvs()
  })
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const place = { s3: { bucket: 'backups', endpoint, pathStyle: true, ...more } }
  const { ctx } = fakeContext({ file: { store: place, ...(hasCopy && { copies: { offsite: place } }) } })
  const store = await openStore(ctx.file)
  return { store, ctx: { ...ctx, store: async () => store } }
}

test.for([
  '',
  '<html><body>Please log in</body></html>',
  '<!DOCTYPE html><html><head><meta charset=utf-8><title>Console</title></head><body><br></body></html>',
  '{"ok":true}',
])('the answer %j is not an empty bucket', async body => {
  const { store } = await mockServer(() => body)

  await expect(Array.fromAsync(store.list('lab/'))).rejects.toMatchObject({
    message: expect.stringContaining('not as S3 does'),
    suggestion: expect.stringContaining('store.s3.endpoint'),
  })
})

test('a listing without objects is an empty bucket', async () => {
  const { store } = await mockServer(() => '<ListBucketResult><Name>backups</Name></ListBucketResult>')

  expect(await Array.fromAsync(store.list('lab/'))).toEqual([])
})

test.for(['', 'lab/a'])('a list of uploads that always goes on at %j ends', async marker => {
  let requests = 0
  const { store } = await mockServer(() => {
    const more = `<IsTruncated>${++requests < 50}</IsTruncated><NextKeyMarker>${marker}</NextKeyMarker>`
    return `<ListMultipartUploadsResult>${more}</ListMultipartUploadsResult>`
  })

  await Array.fromAsync(store.unfinished('lab/'))

  expect(requests).toBeLessThanOrEqual(2)
})

const versioning = (status: string) => () =>
  `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`
const objectLock = { mode: 'COMPLIANCE', days: 30 }

test.for([{}, { objectLock }])('suspended versioning is not safe, with %j', async more => {
  const { ctx } = await mockServer(versioning('Suspended'), { more })

  expect(await assessBackupStoreSafety(ctx)).toEqual({
    observed: expect.stringContaining('is suspended'),
    suggestion: 'switch on versioning for the bucket',
  })
})

test('Object Lock keeps versions: it does not refuse to delete', async () => {
  const { ctx } = await mockServer(versioning('Enabled'), { more: { objectLock } })

  expect(await assessBackupStoreSafety(ctx)).toEqual({
    observed: expect.stringContaining('keeps locked versions of what is deleted'),
  })
})

test.for([
  [404, 'NoSuchBucket', 'copies.offsite.s3.bucket'],
  [400, 'AuthorizationHeaderMalformed', 'copies.offsite.s3.region'],
] as const)('advice about %i %s of a second store names %s', async ([status, code, key]) => {
  const { ctx } = await mockServer(() => `<Error><Code>${code}</Code></Error>`, { status, hasCopy: true })
  const store = await getContextForStore(ctx, 'offsite').store()

  await expect(Array.fromAsync(store.list('lab/'))).rejects.toMatchObject({ suggestion: expect.stringContaining(key) })
})
