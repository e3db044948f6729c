// The options of an S3 store, and the client that they configure.
import type { S3Client, StorageClass } from '@aws-sdk/client-s3'
import type { Secret } from '../base/secret.ts'
import { retrying, type S3Patience, usualPatience } from './s3-retry.ts'
import type * as sdk from './s3-sdk.ts'
import { StoreError } from './store.ts'

export type Sdk = typeof sdk

export interface S3Options {
  readonly bucket: string
  /** A folder in the bucket, without slashes at its ends, or ''. */
  readonly prefix: string
  readonly region: string
  /** `https://host:port` of a server other than Amazon's. */
  readonly endpoint?: string | undefined
  /** `https://host/bucket` instead of `https://bucket.host`. */
  readonly pathStyle?: boolean | undefined
  readonly storageClass?: string | undefined
  /** Encryption by the server. By default the bucket decides. */
  readonly serverSide?: { readonly kind: 'AES256' } | { readonly kind: 'aws:kms'; readonly keyId?: string | undefined }
  /** Protects every object for this many days. The bucket needs Object Lock. */
  readonly objectLock?: { readonly mode: 'GOVERNANCE' | 'COMPLIANCE'; readonly days: number } | undefined
  /** By default from the environment, ~/.aws, the container or the instance, as the SDK does. */
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: Secret } | undefined
  readonly limits?: S3Limits | undefined
  readonly patience?: S3Patience | undefined
}

/** A put uses at most `partBytes` × `partsAtOnce` of memory; S3 takes 10,000 parts per object. */
export interface S3Limits {
  /** At least 5 MiB. */
  readonly partBytes: number
  readonly partsAtOnce: number
}

/** 20 MiB of memory, objects up to 52 GB. */
export const usualLimits: S3Limits = { partBytes: 5 * 1024 * 1024, partsAtOnce: 4 }

/** For messages. */
export function whereOf({ bucket, prefix, endpoint }: S3Options): string {
  return `s3://${[bucket, prefix].filter(part => part !== '').join('/')}${endpoint === undefined ? '' : ` at ${endpoint}`}`
}

export function clientFor(sdk: Sdk, options: S3Options): S3Client {
  const { endpoint, credentials, patience = usualPatience } = options
  return new sdk.S3Client({
    region: options.region,
    ...(options.pathStyle === undefined ? {} : { forcePathStyle: options.pathStyle }),
    // Other servers answer 411 or 501 to the SDK's checksums. We rely on our own SHA-256.
    ...(endpoint === undefined
      ? {}
      : { endpoint, requestChecksumCalculation: 'WHEN_REQUIRED', responseChecksumValidation: 'WHEN_REQUIRED' }),
    ...(credentials === undefined
      ? {}
      : {
          credentials: {
            accessKeyId: credentials.accessKeyId,
            secretAccessKey: credentials.secretAccessKey.reveal(),
          },
        }),
    retryStrategy: retrying(patience),
    requestHandler: {
      connectionTimeout: patience.connectWithin,
      socketTimeout: patience.idleWithin,
      requestTimeout: patience.answerWithin,
      throwOnRequestTimeout: true,
    },
  })
}

/** Parameters for creating any object of a backup. */
export interface Creation {
  readonly StorageClass?: StorageClass
  readonly ServerSideEncryption?: 'AES256' | 'aws:kms'
  readonly SSEKMSKeyId?: string
  readonly ObjectLockMode?: 'GOVERNANCE' | 'COMPLIANCE'
  readonly ObjectLockRetainUntilDate?: Date
  readonly ChecksumAlgorithm?: 'CRC32'
}

/** @throws StoreError `unsupported` for an unknown storage class */
export function creation(sdk: Sdk, options: S3Options, now: Date): Creation {
  const { storageClass, serverSide, objectLock } = options
  const known = Object.values(sdk.StorageClass).find(name => name === storageClass)
  if (storageClass !== undefined && known === undefined) {
    const remedy = `one of ${Object.values(sdk.StorageClass).join(', ')}`
    throw new StoreError('unsupported', whereOf(options), `there is no storage class ${storageClass}`, { remedy })
  }
  return {
    ...(known === undefined ? {} : { StorageClass: known }),
    ...(serverSide === undefined ? {} : { ServerSideEncryption: serverSide.kind }),
    ...(serverSide?.kind === 'aws:kms' && serverSide.keyId !== undefined ? { SSEKMSKeyId: serverSide.keyId } : {}),
    ...(objectLock === undefined ? {} : retention(objectLock, now)),
    // Amazon demands a checksum with Object Lock. The SDK sends one, and parts must agree.
    ...(objectLock !== undefined || options.endpoint === undefined ? { ChecksumAlgorithm: 'CRC32' } : {}),
  }
}

function retention({ mode, days }: NonNullable<S3Options['objectLock']>, now: Date) {
  return { ObjectLockMode: mode, ObjectLockRetainUntilDate: new Date(now.getTime() + days * 24 * 60 * 60 * 1000) }
}
