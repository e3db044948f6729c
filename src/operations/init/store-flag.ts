// Parses `--store`, and checks that the store can be used.

import { resolve } from 'node:path'
import { errorMessage, refusedError, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { openStore } from '../../cluster/context/open-store.ts'
import { findMissingMount, readLocalMounts } from '../../store/mounts.ts'
import { type Store, StoreError } from '../../store/store.ts'
import { assertNoLeadingTilde, assertPathCreatable, assertWritableFolder, pathOrLinkExists } from './paths.ts'

interface Bucket {
  readonly bucket: string
  readonly prefix?: string
  readonly region?: string
  readonly endpoint?: string
  readonly pathStyle?: boolean
}

/** The `store` setting, as it appears in the cluster file. */
export type StoreSetting = { readonly directory: string } | { readonly s3: Bucket }

export interface BucketFlags {
  readonly endpoint: string | undefined
  readonly region: string | undefined
}

const storeExamples = [suggest`a folder:  --store /srv/backups`, suggest`or a bucket:  --store s3://BUCKET/PREFIX`]

/**
 * Parses `--store`. Errors never quote the URL, because it may contain a password.
 * @throws DcosctlError USAGE
 */
export function parseStoreFlag(storeFlag: string, flags: BucketFlags): StoreSetting {
  if (storeFlag.startsWith('s3://')) return { s3: parseBucket(storeFlag.slice('s3://'.length), flags) }
  if (storeFlag.trim() === '' || /^[^/]*:/.test(storeFlag))
    throw usageError('--store is neither a folder of this host nor an s3:// URL.', ...storeExamples)
  if ((flags.endpoint ?? flags.region) !== undefined)
    throw usageError('--endpoint and --region are for a bucket, and --store names a folder.', ...storeExamples)
  assertNoLeadingTilde('--store', storeFlag)
  return { directory: resolve(storeFlag) }
}

function parseBucket(bucketAndPrefix: string, { endpoint, region }: BucketFlags): Bucket {
  const [bucket = '', ...prefixSegments] = bucketAndPrefix.split('/')
  const prefix = prefixSegments.join('/').replace(/\/$/, '')
  if (!/^[A-Za-z0-9][\w.-]{2,254}$/.test(bucket))
    throw usageError(
      '--store names no bucket: a name has 3 or more letters, digits, dots and dashes.',
      suggest`name the bucket first, and its server separately:  --store s3://BUCKET/PREFIX --endpoint URL`,
    )
  if (region !== undefined && !/^[\w-]+$/.test(region))
    throw usageError(`--region ${region} is not a region.`, suggest`for example:  --region eu-central-1`)
  if (endpoint !== undefined && !(/^https?:\/\/[^@\s]+$/.test(endpoint) && URL.canParse(endpoint)))
    throw usageError(
      '--endpoint must be an http:// or https:// URL without credentials.',
      suggest`for example:  --endpoint https://s3.example.com`,
    )
  return {
    bucket,
    ...(prefix && { prefix }),
    ...(region && { region }),
    ...(endpoint && { endpoint, pathStyle: true }),
  }
}

export const formatConfiguredStoreLocation = (store: StoreSetting): string =>
  'directory' in store ? store.directory : ['s3:/', store.s3.bucket, store.s3.prefix].filter(Boolean).join('/')

/**
 * Checks the store without writing to it. A folder may be missing, but its parent must exist.
 * @throws DcosctlError
 */
export async function assertStoreUsable(storeSetting: StoreSetting): Promise<void> {
  if ('s3' in storeSetting) return checkBucket(storeSetting.s3)
  const { directory } = storeSetting
  const unmounted = findMissingMount(directory, await readLocalMounts())
  if (unmounted !== undefined)
    throw usageError(`${directory} is on ${unmounted}, which is in /etc/fstab but not mounted.`, `mount ${unmounted}`)
  await ((await pathOrLinkExists(directory)) ? assertWritableFolder(directory) : assertPathCreatable(directory))
}

export const openStoreOfFlag = (setting: StoreSetting): Promise<Store> =>
  openStore({ store: 's3' in setting ? { s3: { prefix: '', region: 'us-east-1', ...setting.s3 } } : setting })

const isCredentialsError = (error: unknown): boolean =>
  error instanceof Error && error.name === 'CredentialsProviderError'

const credentialSuggestions = [
  suggest`set them in this shell:  export AWS_ACCESS_KEY_ID=… AWS_SECRET_ACCESS_KEY=…`,
  'or, for scheduled backups too, write aws_access_key_id and aws_secret_access_key below [default] in ~/.aws/credentials',
]

async function checkBucket(bucketSettings: Bucket): Promise<void> {
  try {
    const store = await openStoreOfFlag({ s3: bucketSettings })
    for await (const _ of store.list('')) break
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    if (isCredentialsError(error.cause))
      throw refusedError(
        `No credentials for ${formatConfiguredStoreLocation({ s3: bucketSettings })} were found: ${errorMessage(error.cause).replace(/\.$/, '')}.`,
        ...credentialSuggestions,
      )

    const suggestion = 'check that the bucket exists, and correct --store, --region or --endpoint'
    // Pass on the store's suggested fix only for these two errors. The other fixes refer to the cluster file, which
    // doesn't exist yet.
    const showsStoreFix = error.kind === 'denied' || error.kind === 'unreachable'
    throw refusedError(
      `${errorMessage(error)}.`,
      ...(showsStoreFix && error.suggestion ? [error.suggestion] : []),
      suggestion,
    )
  }
}
