// A store in an S3 bucket, at Amazon or any compatible server.

import { randomBytes } from 'node:crypto'
import { defaultProxyEnvironmentOptions, type ProxyEnvironmentOptions } from '../clients/http/outbound.ts'
import { createMeasuredStream, readStreamToBuffer } from './bytes.ts'
import { deleteS3Objects, getS3ObjectLock } from './s3-delete.ts'
import { isS3AccessDenied, isS3NotImplemented, type S3ErrorContext, s3Error } from './s3-errors.ts'
import { createS3ObjectExclusively, supportsConditionalPut } from './s3-exclusive.ts'
import { listMultipartUploads, listS3Objects } from './s3-list.ts'
import {
  buildS3CreateParams,
  createS3Client,
  defaultS3UploadLimits,
  formatS3Location,
  type S3Options,
} from './s3-options.ts'
import { usesPathStyle } from './s3-path-style.ts'
import { findLastProxy } from './s3-proxy.ts'
import { openResumableS3Body } from './s3-read.ts'
import { abortMultipartUpload, getUploadLastWriteTime, uploadS3Object } from './s3-upload.ts'
import { assertValidStoreKey, isArchiveStorageClass, isObjectArchivedError, type Store, StoreError } from './store.ts'

/**
 * Creates the store without sending a request. The SDK is loaded only here, so that other commands start faster.
 * @param now the clock from which Object Lock's retention is counted
 */
export async function createS3Store(
  options: S3Options,
  now: () => Date,
  proxyOptions: ProxyEnvironmentOptions = defaultProxyEnvironmentOptions,
): Promise<Store> {
  const sdk = await import('./s3-sdk.ts')
  const client = createS3Client(
    sdk,
    { ...options, pathStyle: await usesPathStyle(options, proxyOptions) },
    proxyOptions,
  )
  const location = formatS3Location(options)
  const Bucket = options.bucket
  const folder = options.prefix === '' ? '' : `${options.prefix}/`
  if (folder !== '') assertValidStoreKey(location, options.prefix)
  const locate = (key: string) => {
    assertValidStoreKey(location, folder + key)
    return { Bucket, Key: folder + key }
  }
  const errorContext = async (): Promise<S3ErrorContext> => {
    const accessKeyId = await client.config.credentials().then(
      ({ accessKeyId }) => accessKeyId,
      () => undefined, // If there are no credentials, the error being explained already says so.
    )
    return {
      where: location,
      configKey: options.configKey,
      bucket: Bucket,
      endpoint: options.endpoint,
      profile: options.profile,
      storageClass: options.storageClass,
      accessKeyId,
      proxy: findLastProxy(client, proxyOptions),
    }
  }
  const withStoreErrors = async <T>(message: string, work: () => Promise<T>): Promise<T> => {
    try {
      return await work()
    } catch (error) {
      throw s3Error(await errorContext(), message, error)
    }
  }
  const wrapListing = async function* <T>(message: string, items: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* items
    } catch (error) {
      throw s3Error(await errorContext(), message, error)
    }
  }

  const hasContent = async (key: string, bytes: Uint8Array) => {
    const maxBytes = bytes.byteLength + 1
    const storedBytes = await readStreamToBuffer(await store.get(key, { from: 0, to: maxBytes }), maxBytes)
    return storedBytes.equals(bytes)
  }

  const store: Store = {
    where: location,
    requireCredentials: () => withStoreErrors("can't log in", async () => void (await client.config.credentials())),
    async put(key, body) {
      const to = locate(key)
      let failure: { readonly ofBody: unknown } | undefined
      const { stream, soFar } = createMeasuredStream(
        (async function* () {
          try {
            yield* body
          } catch (ofBody) {
            failure = { ofBody }
            throw ofBody
          }
        })(),
      )
      const createParams = buildS3CreateParams(options, now())
      try {
        await uploadS3Object(
          { sdk, client, to, creation: createParams, limits: options.limits ?? defaultS3UploadLimits },
          stream,
        )
        const { ContentLength, ObjectLockMode } = await client.send(new sdk.HeadObjectCommand(to))
        if (ContentLength !== soFar().bytes) {
          const mismatchText = `the server holds ${ContentLength} bytes of the ${soFar().bytes} sent`
          throw new StoreError('damaged', location, `can't write ${key}: ${mismatchText}`)
        }
        const { ObjectLockMode: Mode, ObjectLockRetainUntilDate: RetainUntilDate } = createParams
        // Ceph 16 ignores Object Lock on multipart uploads.
        if (Mode !== undefined && RetainUntilDate !== undefined && ObjectLockMode === undefined) {
          await client.send(new sdk.PutObjectRetentionCommand({ ...to, Retention: { Mode, RetainUntilDate } }))
        }
        return soFar()
      } catch (error) {
        if (failure !== undefined) throw failure.ofBody
        throw s3Error(await errorContext(), `can't write ${key}`, error)
      }
    },
    async get(key, range) {
      const source = locate(key)
      const getObject = (headers: { readonly Range?: string; readonly IfMatch?: string }) =>
        client.send(new sdk.GetObjectCommand({ ...source, ...headers }))
      return await openResumableS3Body(range, getObject, work => withStoreErrors(`can't read ${key}`, work))
    },
    async *list(prefix) {
      const objects = listS3Objects(sdk, client, { Bucket, Prefix: folder + prefix })
      for await (const { Key, Size, LastModified, StorageClass } of wrapListing("can't list", objects)) {
        if (Key === undefined || Size === undefined || LastModified === undefined || Key.endsWith('/')) continue
        const entry = { key: Key.slice(folder.length), bytes: Size, modifiedAt: LastModified }
        yield isArchiveStorageClass(StorageClass) ? { ...entry, isInArchive: true } : entry
      }
    },
    async delete(keys) {
      for (let offset = 0; offset < keys.length; offset += 1000) {
        const batch = keys.slice(offset, offset + 1000).map(key => locate(key).Key)
        await withStoreErrors("can't remove", () => deleteS3Objects(sdk, client, options, batch))
      }
    },
    async createExclusive(key, bytes) {
      const to = locate(key)
      const createParams = buildS3CreateParams(options, now())
      const isThere = async () => {
        for await (const entry of store.list(key)) return entry.key === key
        return false
      }
      const isOurs = () => hasContent(key, bytes)
      const object = { to, creation: createParams, bytes, isThere, isOurs }
      return await withStoreErrors(`can't create ${key}`, () => createS3ObjectExclusively(sdk, client, object))
    },
    async keptUntil(key) {
      const lockStatus = await withStoreErrors(`can't look at ${key}`, () =>
        getS3ObjectLock(sdk, client, options, locate(key).Key),
      )
      return lockStatus instanceof Date && lockStatus <= now() ? undefined : lockStatus
    },
    async staysAfterRemoval() {
      try {
        const { Status } = await client.send(new sdk.GetBucketVersioningCommand({ Bucket }))
        if (Status === undefined) return undefined
        // New objects get the null version, which a delete destroys (S3 User Guide, "versioning-suspended buckets").
        if (Status !== 'Enabled') {
          const message = `versioning of bucket ${Bucket} is suspended: what is deleted is gone, but versions from before cost money until a lifecycle rule removes them`
          return { isCertain: false, isSuspended: true, message }
        }
        const message = `bucket ${Bucket} keeps old versions: deleted backups cost money until a lifecycle rule of the bucket removes those versions`
        return { isCertain: true, message }
      } catch (error) {
        if (!isS3AccessDenied(error) && !isS3NotImplemented(error))
          throw s3Error(await errorContext(), "can't ask whether the bucket keeps versions", error)
        const message = `bucket ${Bucket} does not say whether it keeps old versions; if it does, deleted backups cost money until a lifecycle rule removes them`
        return { isCertain: false, message }
      }
    },
    async *unfinished(prefix) {
      const uploads = listMultipartUploads(sdk, client, { Bucket, Prefix: folder + prefix })
      for await (const { Key, UploadId, Initiated } of wrapListing("can't list unfinished uploads", uploads)) {
        if (Key === undefined || UploadId === undefined) continue
        const key = Key.slice(folder.length)
        const discard = async () => {
          const isAborted = await abortMultipartUpload(sdk, client, { Bucket, Key }, UploadId)
          if (!isAborted) throw new StoreError('other', location, `the unfinished upload of ${key} can't be removed`)
        }
        const since = await withStoreErrors("can't look at an unfinished upload", () =>
          getUploadLastWriteTime(sdk, client, { Bucket, Key }, UploadId, Initiated),
        )
        if (since !== undefined) yield { key, since, discard }
      }
    },
    async check() {
      const key = `dcosctl-check-${randomBytes(6).toString('hex')}`
      // Write the probe like a real object, since policies may demand encryption (logstash-output-s3#146), but without
      // a lock.
      const createParams = buildS3CreateParams({ ...options, objectLock: undefined }, now())
      const probe = { ...locate(key), ...createParams, Body: randomBytes(32) }
      await withStoreErrors("can't write", () => client.send(new sdk.PutObjectCommand(probe)))
      try {
        if (!(await hasContent(key, probe.Body))) {
          throw new StoreError('damaged', location, 'an object does not read back as written')
        }
        const isExclusive = await withStoreErrors("can't write", () => supportsConditionalPut(sdk, client, probe))
        return isExclusive ? [] : [`${location} lets two writers overwrite the same object`]
      } catch (error) {
        if (!isObjectArchivedError(error)) throw error
        const remedy = 'use another storageClass, such as GLACIER_IR, and let a lifecycle rule archive old backups'
        throw new StoreError('unsupported', location, "new objects are archived at once and can't be read back", {
          remedy,
        })
      } finally {
        await store.delete([key])
      }
    },
  }
  return store
}
