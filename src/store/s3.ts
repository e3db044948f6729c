// A store in an S3 bucket, at Amazon or any compatible server.

import { randomBytes } from 'node:crypto'
import { type Outbound, usualOutbound } from '../clients/http/outbound.ts'
import { collected, measured } from './bytes.ts'
import { deleteObjects, lockOfObject } from './s3-delete.ts'
import { isDenied, isNotImplemented, type S3Place, s3Error } from './s3-errors.ts'
import { createExclusively, keepsWritersApart } from './s3-exclusive.ts'
import { objectsBelow, uploadsBelow } from './s3-list.ts'
import { clientFor, creation, type S3Options, usualLimits, whereOf } from './s3-options.ts'
import { usesPathStyle } from './s3-path-style.ts'
import { s3Body } from './s3-read.ts'
import { abort, lastWritten, upload } from './s3-upload.ts'
import { checkKey, isArchiveClass, isArchived, type Store, StoreError } from './store.ts'

/**
 * Creates the store without sending a request. The SDK is loaded only here, so that other commands start faster.
 * @param now the clock from which Object Lock's retention is counted
 */
export async function s3Store(options: S3Options, now: () => Date, outbound: Outbound = usualOutbound): Promise<Store> {
  const sdk = await import('./s3-sdk.ts')
  const client = clientFor(sdk, { ...options, pathStyle: await usesPathStyle(options, outbound) }, outbound)
  const where = whereOf(options)
  const Bucket = options.bucket
  const folder = options.prefix === '' ? '' : `${options.prefix}/`
  if (folder !== '') checkKey(where, options.prefix)
  const at = (key: string) => {
    checkKey(where, folder + key)
    return { Bucket, Key: folder + key }
  }
  const place = async (): Promise<S3Place> => {
    const accessKeyId = await client.config.credentials().then(
      ({ accessKeyId }) => accessKeyId,
      () => undefined, // If there are no credentials, the error being explained already says so.
    )
    return {
      where,
      configKey: options.configKey,
      bucket: Bucket,
      endpoint: options.endpoint,
      profile: options.profile,
      storageClass: options.storageClass,
      accessKeyId,
    }
  }
  const told = async <T>(what: string, work: () => Promise<T>): Promise<T> => {
    try {
      return await work()
    } catch (error) {
      throw s3Error(await place(), what, error)
    }
  }
  const each = async function* <T>(what: string, items: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* items
    } catch (error) {
      throw s3Error(await place(), what, error)
    }
  }

  const holds = async (key: string, bytes: Uint8Array) => {
    const atMost = bytes.byteLength + 1
    const there = await collected(await store.get(key, { from: 0, to: atMost }), atMost)
    return there.equals(bytes)
  }

  const store: Store = {
    where,
    requireCredentials: () => told("can't log in", async () => void (await client.config.credentials())),
    async put(key, body) {
      const to = at(key)
      let failure: { readonly ofBody: unknown } | undefined
      const { stream, soFar } = measured(
        (async function* () {
          try {
            yield* body
          } catch (ofBody) {
            failure = { ofBody }
            throw ofBody
          }
        })(),
      )
      const made = creation(options, now())
      try {
        await upload({ sdk, client, to, creation: made, limits: options.limits ?? usualLimits }, stream)
        const { ContentLength, ObjectLockMode } = await client.send(new sdk.HeadObjectCommand(to))
        if (ContentLength !== soFar().bytes) {
          const saw = `the server holds ${ContentLength} bytes of the ${soFar().bytes} sent`
          throw new StoreError('damaged', where, `can't write ${key}: ${saw}`)
        }
        const { ObjectLockMode: Mode, ObjectLockRetainUntilDate: RetainUntilDate } = made
        // Ceph 16 ignores Object Lock on multipart uploads.
        if (Mode !== undefined && RetainUntilDate !== undefined && ObjectLockMode === undefined) {
          await client.send(new sdk.PutObjectRetentionCommand({ ...to, Retention: { Mode, RetainUntilDate } }))
        }
        return soFar()
      } catch (error) {
        if (failure !== undefined) throw failure.ofBody
        throw s3Error(await place(), `can't write ${key}`, error)
      }
    },
    async get(key, range) {
      const from = at(key)
      const open = (headers: { readonly Range?: string; readonly IfMatch?: string }) =>
        client.send(new sdk.GetObjectCommand({ ...from, ...headers }))
      return await s3Body(range, open, work => told(`can't read ${key}`, work))
    },
    async *list(prefix) {
      const objects = objectsBelow(sdk, client, { Bucket, Prefix: folder + prefix })
      for await (const { Key, Size, LastModified, StorageClass } of each("can't list", objects)) {
        if (Key === undefined || Size === undefined || LastModified === undefined || Key.endsWith('/')) continue
        const listed = { key: Key.slice(folder.length), bytes: Size, modified: LastModified }
        yield isArchiveClass(StorageClass) ? { ...listed, isInArchive: true } : listed
      }
    },
    async delete(keys) {
      for (let from = 0; from < keys.length; from += 1000) {
        const batch = keys.slice(from, from + 1000).map(key => at(key).Key)
        await told("can't remove", () => deleteObjects(sdk, client, options, batch))
      }
    },
    async createExclusive(key, bytes) {
      const to = at(key)
      const made = creation(options, now())
      const isThere = async () => {
        for await (const listed of store.list(key)) return listed.key === key
        return false
      }
      const isOurs = () => holds(key, bytes)
      const object = { to, creation: made, bytes, isThere, isOurs }
      return await told(`can't create ${key}`, () => createExclusively(sdk, client, object))
    },
    async keptUntil(key) {
      const until = await told(`can't look at ${key}`, () => lockOfObject(sdk, client, options, at(key).Key))
      return until instanceof Date && until <= now() ? undefined : until
    },
    async staysAfterRemoval() {
      try {
        const { Status } = await client.send(new sdk.GetBucketVersioningCommand({ Bucket }))
        if (Status === undefined) return undefined
        // New objects get the null version, which a delete destroys (S3 User Guide, "versioning-suspended buckets").
        if (Status !== 'Enabled') {
          const says = `versioning of bucket ${Bucket} is suspended: what is deleted is gone, but versions from before cost money until a lifecycle rule removes them`
          return { isCertain: false, isSuspended: true, says }
        }
        const says = `bucket ${Bucket} keeps old versions: deleted backups cost money until a lifecycle rule of the bucket removes those versions`
        return { isCertain: true, says }
      } catch (error) {
        if (!isDenied(error) && !isNotImplemented(error))
          throw s3Error(await place(), "can't ask whether the bucket keeps versions", error)
        const says = `bucket ${Bucket} does not say whether it keeps old versions; if it does, deleted backups cost money until a lifecycle rule removes them`
        return { isCertain: false, says }
      }
    },
    async *unfinished(prefix) {
      const uploads = uploadsBelow(sdk, client, { Bucket, Prefix: folder + prefix })
      for await (const { Key, UploadId, Initiated } of each("can't list unfinished uploads", uploads)) {
        if (Key === undefined || UploadId === undefined) continue
        const key = Key.slice(folder.length)
        const discard = async () => {
          const gone = await abort(sdk, client, { Bucket, Key }, UploadId)
          if (!gone) throw new StoreError('other', where, `the unfinished upload of ${key} can't be removed`)
        }
        const since = await told("can't look at an unfinished upload", () =>
          lastWritten(sdk, client, { Bucket, Key }, UploadId, Initiated),
        )
        if (since !== undefined) yield { key, since, discard }
      }
    },
    async check() {
      const key = `dcosctl-check-${randomBytes(6).toString('hex')}`
      // Write the probe like a real object, since policies may demand encryption (logstash-output-s3#146), but without
      // a lock.
      const made = creation({ ...options, objectLock: undefined }, now())
      const probe = { ...at(key), ...made, Body: randomBytes(32) }
      await told("can't write", () => client.send(new sdk.PutObjectCommand(probe)))
      try {
        if (!(await holds(key, probe.Body))) {
          throw new StoreError('damaged', where, 'an object does not read back as written')
        }
        const apart = await told("can't write", () => keepsWritersApart(sdk, client, probe))
        return apart ? [] : [`${where} lets two writers overwrite the same object`]
      } catch (error) {
        if (!isArchived(error)) throw error
        const remedy = 'use another storageClass, such as GLACIER_IR, and let a lifecycle rule archive old backups'
        throw new StoreError('unsupported', where, "new objects are archived at once and can't be read back", {
          remedy,
        })
      } finally {
        await store.delete([key])
      }
    },
  }
  return store
}
