// Opens the store and the signing keys of a cluster file, without loading SSH or ZooKeeper.

import { hostname } from 'node:os'
import { join, resolve } from 'node:path'
import { usageError } from '../../base/errors.ts'
import { trackWait } from '../../base/text/pending-waits.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import { getUserName } from '../../base/user-name.ts'
import { getStateFolder } from '../../engine/runs.ts'
import type { Store } from '../../store/store.ts'
import type { ClusterFile } from '../config/schema.ts'
import { openGivenSigningKey, openSigningKeys, type SigningKeys } from '../config/signing.ts'

export const openAccountSigningKeys = (
  file: Pick<ClusterFile, 'signers'>,
  environment: NodeJS.ProcessEnv,
): SigningKeys =>
  environment.DCOSCTL_SIGNING_KEY
    ? openGivenSigningKey(resolve(environment.DCOSCTL_SIGNING_KEY), file.signers)
    : openSigningKeys(join(getStateFolder(environment), 'signing-key'), `${getUserName()}@${hostname()}`, file.signers)

/**
 * Opens the directory or S3 store that the cluster file configures.
 * @param configKey the store's key in the cluster file
 * @throws DcosctlError USAGE if the cluster file has no store
 */
export async function openStore(
  { store: settings, proxy }: Pick<ClusterFile, 'store' | 'proxy'>,
  configKey = 'store',
): Promise<Store> {
  if (!settings) {
    throw usageError('The cluster file names no store.', ...storeSetupSuggestions)
  }
  if ('directory' in settings) {
    const { createDirectoryStore } = await import('../../store/directory.ts')
    return addWaitIndicator(createDirectoryStore(settings.directory))
  }
  const { createS3Store } = await import('../../store/s3.ts')
  const { getProxyOptions } = await import('../config/proxy-options.ts')
  const { serverSide, ...s3Options } = settings.s3
  const s3StorePromise = createS3Store(
    { ...s3Options, configKey, ...(serverSide ? { serverSide: toServerSideEncryption(serverSide) } : {}) },
    () => new Date(),
    getProxyOptions({ proxy }),
  )
  return addWaitIndicator(await withWaitIndicator('the bucket', s3Options.bucket, s3StorePromise))
}

/** Shows the wait indicator for reads. Writes show their own progress on a terminal, and are only tracked. */
const addWaitIndicator = (store: Store): Store => ({
  ...store,
  get: (objectKey, byteRange) => withWaitIndicator('the store', store.where, store.get(objectKey, byteRange)),
  put: (objectKey, objectStream) =>
    trackWait({ subject: 'the store', target: store.where }, store.put(objectKey, objectStream)),
  async *list(keyPrefix) {
    const listingEndResolvers = Promise.withResolvers<void>()
    void withWaitIndicator('the store', store.where, listingEndResolvers.promise)
    try {
      yield* store.list(keyPrefix)
    } finally {
      listingEndResolvers.resolve()
    }
  },
})

const toServerSideEncryption = (sseSetting: 'AES256' | { readonly kmsKey: string }) =>
  sseSetting === 'AES256' ? ({ kind: 'AES256' } as const) : ({ kind: 'aws:kms', keyId: sseSetting.kmsKey } as const)

export const storeSetupSuggestions: readonly Suggestion[] = [
  suggest`add to the cluster file where backups go:  store: { directory: /srv/backups } or store: { s3: { bucket: NAME } }`,
  suggest`and who can read them:  encryption: none or encryption: [age1…]`,
]
