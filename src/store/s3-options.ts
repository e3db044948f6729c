// The options of an S3 store, and the client that they configure.

import { createHash, getFips } from 'node:crypto'
import type { S3Client, StorageClass } from '@aws-sdk/client-s3'
import type { Secret } from '../base/secret.ts'
import type { ProxyEnvironmentOptions } from '../clients/http/outbound.ts'
import { createRouteAgent } from '../clients/http/route-agent.ts'
import type { OutboundRoute } from '../clients/http/routes.ts'
import { logS3Requests } from './s3-log.ts'
import { configureLoginServices } from './s3-login-services.ts'
import { createRoutingHandler, type RequestHandler, type SdkRequest } from './s3-proxy.ts'
import { renewExpiredCredentials } from './s3-renewal.ts'
import { createS3RetryStrategy, defaultS3Timeouts, type S3Timeouts } from './s3-retry.ts'
import type * as sdk from './s3-sdk.ts'
import { sendUnlessServerStoppedAnswering } from './s3-silence.ts'

export type S3Sdk = typeof sdk

export interface S3Options {
  /** The store's key in the cluster file, used in suggestions. */
  readonly configKey?: string | undefined
  readonly bucket: string
  /** A folder in the bucket, without slashes at its ends, or ''. */
  readonly prefix: string
  readonly region: string
  /** `https://host:port` of a server other than Amazon's. */
  readonly endpoint?: string | undefined
  /** Uses `https://host/bucket` instead of `https://bucket.host`. By default, whichever works is used. */
  readonly pathStyle?: boolean | undefined
  readonly storageClass?: string | undefined
  /** Encryption by the server. By default the bucket decides. */
  readonly serverSide?: { readonly kind: 'AES256' } | { readonly kind: 'aws:kms'; readonly keyId?: string | undefined }
  /** Protects every object for this many days. The bucket needs Object Lock. */
  readonly objectLock?: { readonly mode: 'GOVERNANCE' | 'COMPLIANCE'; readonly days: number } | undefined
  /** The name of a profile in ~/.aws. It takes precedence over credentials in the environment. */
  readonly profile?: string | undefined
  /**
   * Explicit credentials. By default the SDK takes them from the environment, ~/.aws, the container or the instance.
   */
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: Secret } | undefined
  readonly limits?: S3UploadLimits | undefined
  readonly timeouts?: S3Timeouts | undefined
}

/**
 * The part size and concurrency of uploads. A put uses at most `partBytes` × `partsAtOnce` of memory; S3 takes 10,000
 * parts per object.
 */
export interface S3UploadLimits {
  /** The size of each part, at least 5 MiB. */
  readonly partBytes: number
  readonly partsAtOnce: number
}

/** These defaults use 20 MiB of memory, and allow objects of up to 52 GB. */
export const defaultS3UploadLimits: S3UploadLimits = { partBytes: 5 * 1024 * 1024, partsAtOnce: 4 }

/** Formats the store's location for messages. */
export function formatS3Location({ bucket, prefix, endpoint }: S3Options): string {
  return `s3://${[bucket, prefix].filter(bucketOrPrefix => bucketOrPrefix !== '').join('/')}${endpoint === undefined ? '' : ` at ${endpoint}`}`
}

export function createS3Client(sdk: S3Sdk, options: S3Options, proxyOptions: ProxyEnvironmentOptions): S3Client {
  const { endpoint, credentials, profile, timeouts = defaultS3Timeouts } = options
  const createRouteHandler = async (protocol: string, route: OutboundRoute | undefined) => {
    const agent = await createRouteAgent(protocol, route)
    const requestHandler = {
      httpAgent: agent,
      httpsAgent: agent,
      connectionTimeout: timeouts.connectTimeoutMs,
      socketTimeout: timeouts.idleTimeoutMs,
      requestTimeout: timeouts.answerTimeoutMs,
      throwOnRequestTimeout: true,
    }
    return new sdk.S3Client({ region: options.region, requestHandler }).config.requestHandler
  }
  const requestHandler = limitSilence(createRoutingHandler(createRouteHandler, proxyOptions), timeouts)
  const client = new sdk.S3Client({
    region: options.region,
    // Silence the SDK's warning about a key in the environment besides the profile: that key is for another store.
    ...(profile === undefined ? {} : { profile, logger: { debug() {}, info() {}, warn() {}, error() {} } }),
    ...(options.pathStyle === undefined ? {} : { forcePathStyle: options.pathStyle }),
    ignoreConfiguredEndpointUrls: true,
    // Other servers answer 411 or 501 to the SDK's checksums. We rely on our own SHA-256.
    ...(endpoint === undefined
      ? {}
      : { endpoint, requestChecksumCalculation: 'WHEN_REQUIRED', responseChecksumValidation: 'WHEN_REQUIRED' }),
    ...(credentials === undefined
      ? { ignoreCache: true, ...configureLoginServices(sdk, options, requestHandler) }
      : {
          credentials: {
            accessKeyId: credentials.accessKeyId,
            secretAccessKey: credentials.secretAccessKey.reveal(),
          },
        }),
    retryStrategy: createS3RetryStrategy(timeouts),
    requestHandler,
  })
  if (credentials === undefined) renewExpiredCredentials(client)
  logS3Requests(client, options.bucket)
  if (usesMd5(options)) {
    client.middlewareStack.add(
      nextHandler => middlewareArgs => {
        sumWithMd5(middlewareArgs.request)
        return nextHandler(middlewareArgs)
      },
      { step: 'build', priority: 'low' },
    )
  }
  return client
}

const limitSilence = (handler: RequestHandler, timeouts: S3Timeouts): RequestHandler => ({
  handle: (request: SdkRequest, httpOptions?: object) =>
    sendUnlessServerStoppedAnswering(`${request.hostname}:${request.port}`, timeouts, abortSignal =>
      // An upload may take any time, as long as data keeps flowing.
      handler.handle(request, { ...httpOptions, abortSignal, ...(request.method === 'PUT' && { requestTimeout: 0 }) }),
    ),
})

/**
 * True if requests carry an MD5 checksum. Deleting, and writing to a bucket with retention, need a checksum. MD5 is the
 * only one that every server knows (aws/aws-sdk-js-v3#6920), but hosts in FIPS mode can't compute it.
 */
const usesMd5 = ({ endpoint }: S3Options): boolean => endpoint !== undefined && getFips() === 0

function sumWithMd5(sdkHttpRequest: unknown): void {
  const { body, headers } = sdkHttpRequest as { readonly body: unknown; readonly headers: Record<string, string> }
  if (typeof body !== 'string' && !(body instanceof Uint8Array)) return
  delete headers['x-amz-checksum-crc32']
  delete headers['x-amz-sdk-checksum-algorithm']
  headers['content-md5'] = createHash('md5').update(body).digest('base64')
}

/** Parameters for creating any object of a backup. */
export interface S3CreateParams {
  readonly StorageClass?: StorageClass
  readonly ServerSideEncryption?: 'AES256' | 'aws:kms'
  readonly SSEKMSKeyId?: string
  readonly ObjectLockMode?: 'GOVERNANCE' | 'COMPLIANCE'
  readonly ObjectLockRetainUntilDate?: Date
  readonly ChecksumAlgorithm?: 'CRC32'
}

export function buildS3CreateParams(s3Options: S3Options, now: Date): S3CreateParams {
  const { storageClass, serverSide, objectLock, endpoint } = s3Options
  return {
    // The cast is needed because the SDK's type knows only Amazon's storage classes.
    ...(storageClass === undefined ? {} : { StorageClass: storageClass as StorageClass }),
    ...(serverSide === undefined ? {} : { ServerSideEncryption: serverSide.kind }),
    ...(serverSide?.kind === 'aws:kms' && serverSide.keyId !== undefined ? { SSEKMSKeyId: serverSide.keyId } : {}),
    ...(objectLock === undefined
      ? {}
      : { ObjectLockMode: objectLock.mode, ObjectLockRetainUntilDate: getObjectLockExpiry(objectLock, now) }),
    // Amazon demands a checksum with Object Lock. The SDK sends one, and parts must agree.
    ...(endpoint === undefined || (objectLock && !usesMd5(s3Options)) ? { ChecksumAlgorithm: 'CRC32' } : {}),
  }
}

export const getObjectLockExpiry = ({ days }: { readonly days: number }, writtenAt: Date): Date =>
  new Date(writtenAt.getTime() + days * 24 * 60 * 60 * 1000)
