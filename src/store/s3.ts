// A store in an S3 bucket, at Amazon or any compatible server.

import { randomBytes } from 'node:crypto'
import { suggest } from '../base/text/suggestion.ts'
import {
  defaultProxyEnvironmentOptions,
  findProxyInUse,
  type ProxyEnvironmentOptions,
} from '../clients/http/outbound.ts'
import { urlToDestination } from '../clients/http/proxy-variables.ts'
import { createMeasuredStream, readStreamToBuffer } from './bytes.ts'
import { deleteS3Objects, getS3ObjectLock } from './s3-delete.ts'
import { findDemandedEncryption } from './s3-encryption.ts'
import { getS3ErrorInfo, isS3AccessDenied, isS3NotImplemented, type S3ErrorContext, s3Error } from './s3-errors.ts'
import { createS3ObjectExclusively, supportsConditionalPut } from './s3-exclusive.ts'
import { listMultipartUploads, listS3Objects } from './s3-list.ts'
import { StsError } from './s3-login-services.ts'
import {
  buildS3CreateParams,
  createS3Client,
  defaultS3UploadLimits,
  formatS3Location,
  type S3Options,
} from './s3-options.ts'
import { usesPathStyle } from './s3-path-style.ts'
import { findConfiguredEndpoint } from './s3-profile.ts'
import { trackServerUrl } from './s3-proxy.ts'
import { openResumableS3Body } from './s3-read.ts'
import { abortMultipartUpload, getUploadLastWriteTime, uploadS3Object } from './s3-upload.ts'
import { assertValidStoreKey, isArchiveStorageClass, isObjectArchivedError, type Store, StoreError } from './store.ts'

/**
 * Creates the store without sending a request. The SDK is loaded only here, so that other commands start faster.
 * @param getNow the clock from which Object Lock's retention is counted
 */
export async function createS3Store(
  namedOptions: S3Options,
  getNow: () => Date,
  proxyOptions: ProxyEnvironmentOptions = defaultProxyEnvironmentOptions,
): Promise<Store> {
  const sdk = await import('./s3-sdk.ts')
  const endpoint = namedOptions.endpoint ?? (await findConfiguredEndpoint(sdk, namedOptions.profile, 's3'))
  const s3Options = { ...namedOptions, endpoint }
  const client = createS3Client(
    sdk,
    { ...s3Options, pathStyle: await usesPathStyle(s3Options, proxyOptions) },
    proxyOptions,
  )
  // Plans and journals name the store by this, so it must not depend on the environment.
  const location = formatS3Location(namedOptions)
  const Bucket = s3Options.bucket
  const storeKeyPrefix = s3Options.prefix === '' ? '' : `${s3Options.prefix}/`
  if (storeKeyPrefix !== '') assertValidStoreKey(location, s3Options.prefix)
  const toBucketAndKey = (objectKey: string) => {
    assertValidStoreKey(location, storeKeyPrefix + objectKey)
    return { Bucket, Key: storeKeyPrefix + objectKey }
  }
  const getLastServerUrl = trackServerUrl(client)
  const explain = async (failedAction: string, error: unknown, key?: string): Promise<StoreError> => {
    const isSts = error instanceof StsError
    // If there are no credentials, the error being explained already says so.
    const credentials = isSts ? undefined : await client.config.credentials().catch(() => undefined)
    const serverUrl = isSts ? URL.parse(error.serverUrl ?? '') : getLastServerUrl()
    const proxyAddress = serverUrl && findProxyInUse(urlToDestination(serverUrl), proxyOptions)
    const context: S3ErrorContext = {
      where: location,
      configKey: s3Options.configKey,
      bucket: Bucket,
      endpoint,
      region: s3Options.region,
      key,
      awsProfile: s3Options.profile,
      storageClass: s3Options.storageClass,
      accessKeyId: credentials?.accessKeyId,
      proxy: proxyAddress ? { proxyAddress, targetHost: serverUrl.hostname } : undefined,
    }
    return s3Error(context, failedAction, error)
  }
  const withStoreErrors = async <T>(failedAction: string, s3Request: () => Promise<T>, key?: string): Promise<T> => {
    try {
      return await s3Request()
    } catch (error) {
      throw await explain(failedAction, error, key)
    }
  }
  /** A test object is written like a real one, since policies may demand encryption (logstash-output-s3#146), but without a lock. */
  const buildProbe = () => {
    const probeKey = `dcosctl-check-${randomBytes(6).toString('hex')}`
    const createParams = buildS3CreateParams({ ...s3Options, objectLock: undefined }, getNow())
    return { probeKey, probeParams: { ...toBucketAndKey(probeKey), ...createParams, Body: randomBytes(32) } }
  }
  const failWrite = async (failedAction: string, error: unknown): Promise<never> => {
    const { probeKey, probeParams } = buildProbe()
    const setting =
      getS3ErrorInfo(error).name === 'AccessDenied' &&
      (await findDemandedEncryption(sdk, client, probeParams, () => store.delete([probeKey])))
    if (!setting) throw await explain(failedAction, error)
    throw new StoreError('denied', location, `${failedAction}: bucket ${Bucket} demands encryption by the server`, {
      cause: error,
      suggestion: suggest`set this in the cluster file, under ${s3Options.configKey ?? 'store'}.s3:  ${setting}`,
    })
  }
  const wrapListing = async function* <T>(failedAction: string, listedItems: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* listedItems
    } catch (error) {
      throw await explain(failedAction, error)
    }
  }

  const objectHasBytes = async (objectKey: string, expectedContent: Uint8Array) => {
    const maxBytes = expectedContent.byteLength + 1
    const storedContent = await readStreamToBuffer(await store.get(objectKey, { from: 0, to: maxBytes }), maxBytes)
    return storedContent.equals(expectedContent)
  }

  const store: Store = {
    where: location,
    requireCredentials: () => withStoreErrors("can't log in", async () => void (await client.config.credentials())),
    async put(key, objectStream) {
      const target = toBucketAndKey(key)
      let sourceStreamFailure: { readonly bodyError: unknown } | undefined
      const { stream, getSizeAndDigest } = createMeasuredStream(
        (async function* () {
          try {
            yield* objectStream
          } catch (bodyError) {
            sourceStreamFailure = { bodyError }
            throw bodyError
          }
        })(),
      )
      const createParams = buildS3CreateParams(s3Options, getNow())
      try {
        await uploadS3Object(
          { sdk, client, to: target, creation: createParams, limits: s3Options.limits ?? defaultS3UploadLimits },
          stream,
        )
        const { ContentLength, ObjectLockMode } = await client.send(new sdk.HeadObjectCommand(target))
        if (ContentLength !== getSizeAndDigest().bytes) {
          const sizeMismatchText = `the server holds ${ContentLength} bytes of the ${getSizeAndDigest().bytes} sent`
          throw new StoreError('damaged', location, `can't write ${key}: ${sizeMismatchText}`)
        }
        const { ObjectLockMode: Mode, ObjectLockRetainUntilDate: RetainUntilDate } = createParams
        // Ceph 16 ignores Object Lock on multipart uploads.
        if (Mode !== undefined && RetainUntilDate !== undefined && ObjectLockMode === undefined) {
          await client.send(new sdk.PutObjectRetentionCommand({ ...target, Retention: { Mode, RetainUntilDate } }))
        }
        return getSizeAndDigest()
      } catch (error) {
        if (sourceStreamFailure !== undefined) throw sourceStreamFailure.bodyError
        return await failWrite(`can't write ${key}`, error)
      }
    },
    async get(objectKey, range) {
      const bucketAndKey = toBucketAndKey(objectKey)
      const getObject = (rangeHeaders: { readonly Range?: string; readonly IfMatch?: string }) =>
        client.send(new sdk.GetObjectCommand({ ...bucketAndKey, ...rangeHeaders }))
      return await openResumableS3Body(range, getObject, s3Call =>
        withStoreErrors(`can't read ${objectKey}`, s3Call, bucketAndKey.Key),
      )
    },
    async *list(listPrefix) {
      const s3Objects = listS3Objects(sdk, client, { Bucket, Prefix: storeKeyPrefix + listPrefix })
      for await (const { Key, Size, LastModified, StorageClass } of wrapListing("can't list", s3Objects)) {
        if (Key === undefined || Size === undefined || LastModified === undefined || Key.endsWith('/')) continue
        const listedObject = { key: Key.slice(storeKeyPrefix.length), bytes: Size, modifiedAt: LastModified }
        yield isArchiveStorageClass(StorageClass) ? { ...listedObject, isInArchive: true } : listedObject
      }
    },
    async delete(objectKeys) {
      for (let batchStartIndex = 0; batchStartIndex < objectKeys.length; batchStartIndex += 1000) {
        const keyBatch = objectKeys.slice(batchStartIndex, batchStartIndex + 1000).map(key => toBucketAndKey(key).Key)
        await withStoreErrors("can't remove", () => deleteS3Objects(sdk, client, s3Options, keyBatch))
      }
    },
    async createExclusive(key, objectBytes) {
      const bucketAndKey = toBucketAndKey(key)
      const createParams = buildS3CreateParams(s3Options, getNow())
      const checkExists = async () => {
        for await (const listedObject of store.list(key)) return listedObject.key === key
        return false
      }
      const isOurs = () => objectHasBytes(key, objectBytes)
      const createOptions = { bucketAndKey, createParams, content: objectBytes, isThere: checkExists, isOurs }
      return await createS3ObjectExclusively(sdk, client, createOptions).catch(error =>
        failWrite(`can't create ${key}`, error),
      )
    },
    async keptUntil(key) {
      const objectLockStatus = await withStoreErrors(`can't look at ${key}`, () =>
        getS3ObjectLock(sdk, client, s3Options, toBucketAndKey(key).Key),
      )
      return objectLockStatus instanceof Date && objectLockStatus <= getNow() ? undefined : objectLockStatus
    },
    async staysAfterRemoval() {
      try {
        const { Status } = await client.send(new sdk.GetBucketVersioningCommand({ Bucket }))
        if (Status === undefined) return undefined
        // New objects get the null version, which a delete destroys (S3 User Guide, "versioning-suspended buckets").
        if (Status !== 'Enabled') {
          const suspendedMessage = `versioning of bucket ${Bucket} is suspended: what is deleted is gone, but versions from before cost money until a lifecycle rule removes them`
          return { keepsAllVersions: false, isSuspended: true, message: suspendedMessage }
        }
        const keepsVersionsMessage = `bucket ${Bucket} keeps old versions: deleted backups cost money until a lifecycle rule of the bucket removes those versions`
        return { keepsAllVersions: true, message: keepsVersionsMessage }
      } catch (error) {
        if (!isS3AccessDenied(error) && !isS3NotImplemented(error))
          throw await explain("can't ask whether the bucket keeps versions", error)
        const unknownVersioningText = `bucket ${Bucket} does not say whether it keeps old versions; if it does, deleted backups cost money until a lifecycle rule removes them`
        return { keepsAllVersions: false, message: unknownVersioningText }
      }
    },
    async *unfinished(prefix) {
      const multipartUploads = listMultipartUploads(sdk, client, { Bucket, Prefix: storeKeyPrefix + prefix })
      for await (const { Key, UploadId, Initiated } of wrapListing("can't list unfinished uploads", multipartUploads)) {
        if (Key === undefined || UploadId === undefined) continue
        const key = Key.slice(storeKeyPrefix.length)
        const discardUpload = async () => {
          const isAborted = await abortMultipartUpload(sdk, client, { Bucket, Key }, UploadId)
          if (!isAborted) throw new StoreError('other', location, `the unfinished upload of ${key} can't be removed`)
        }
        const uploadLastWriteAt = await withStoreErrors("can't look at an unfinished upload", () =>
          getUploadLastWriteTime(sdk, client, { Bucket, Key }, UploadId, Initiated),
        )
        if (uploadLastWriteAt !== undefined) yield { key, since: uploadLastWriteAt, discard: discardUpload }
      }
    },
    async check() {
      const { probeKey, probeParams } = buildProbe()
      await client.send(new sdk.PutObjectCommand(probeParams)).catch(error => failWrite("can't write", error))
      const caveats: string[] = []
      try {
        if (!(await objectHasBytes(probeKey, probeParams.Body))) {
          throw new StoreError('damaged', location, 'an object does not read back as written')
        }
        const isExclusive = await withStoreErrors("can't write", () => supportsConditionalPut(sdk, client, probeParams))
        if (!isExclusive) caveats.push(`${location} lets two writers overwrite the same object`)
      } catch (error) {
        if (!isObjectArchivedError(error)) throw error
        const suggestion = 'use another storageClass, such as GLACIER_IR, and let a lifecycle rule archive old backups'
        throw new StoreError('unsupported', location, "new objects are archived at once and can't be read back", {
          suggestion,
        })
      } finally {
        await store.delete([probeKey]).catch(() => {
          caveats.push(`${location} did not delete a test object, so dcosctl-check-… stays there, and a prune may fail`)
        })
      }
      return caveats
    },
  }
  return store
}
