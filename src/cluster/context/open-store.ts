// Opens the cluster file and its store, without loading SSH or ZooKeeper.

import { hostname, userInfo } from 'node:os'
import { join } from 'node:path'
import { wrongUsage } from '../../base/errors.ts'
import { toStderr } from '../../base/text/terminal.ts'
import { waitingFor } from '../../base/text/waiting.ts'
import { requireKindOfCommand } from '../../cli/kinds.ts'
import { stateFolder } from '../../engine/runs.ts'
import type { Store } from '../../store/store.ts'
import { clusterFilePlaces, loadClusterFile } from '../config/load.ts'
import type { ClusterFile } from '../config/schema.ts'
import { openSigning, type Signing } from '../config/signing.ts'

export interface ConfigFlag {
  readonly config?: string | undefined
}

/**
 * Loads the cluster file and prints its warnings to stderr.
 * @throws DcosctlError USAGE with all mistakes
 */
export async function loadConfig(flags: ConfigFlag): Promise<ClusterFile> {
  const { file, warnings } = await loadClusterFile(clusterFilePlaces(flags.config, process.env, process.cwd()))
  for (const warning of warnings) toStderr(`${warning}\n`)
  requireKindOfCommand(file)
  return file
}

export const signingFor = (file: Pick<ClusterFile, 'signers'>, environment: NodeJS.ProcessEnv): Signing =>
  openSigning(join(stateFolder(environment), 'signing-key'), `${userInfo().username}@${hostname()}`, file.signers)

/**
 * @param configKey the store's key in the cluster file
 * @throws DcosctlError USAGE if the cluster file has no store
 */
export async function openStore({ store }: Pick<ClusterFile, 'store'>, configKey = 'store'): Promise<Store> {
  if (!store) {
    throw wrongUsage('The cluster file names no store.', ...howToNameStore)
  }
  if ('directory' in store) {
    const { directoryStore } = await import('../../store/directory.ts')
    return sayingWaits(directoryStore(store.directory))
  }
  const { s3Store } = await import('../../store/s3.ts')
  const { serverSide, ...options } = store.s3
  const opening = s3Store(
    { ...options, configKey, ...(serverSide ? { serverSide: serverSideOf(serverSide) } : {}) },
    () => new Date(),
  )
  return sayingWaits(await waitingFor('the bucket', options.bucket, opening))
}

/** Shows the wait indicator for reads. Writes need none: only runs write, and they show their own progress. */
const sayingWaits = (store: Store): Store => ({
  ...store,
  get: (key, range) => waitingFor('the store', store.where, store.get(key, range)),
  async *list(prefix) {
    const listed = Promise.withResolvers<void>()
    void waitingFor('the store', store.where, listed.promise)
    try {
      yield* store.list(prefix)
    } finally {
      listed.resolve()
    }
  },
})

const serverSideOf = (asked: 'AES256' | { readonly kmsKey: string }) =>
  asked === 'AES256' ? ({ kind: 'AES256' } as const) : ({ kind: 'aws:kms', keyId: asked.kmsKey } as const)

export const howToNameStore: readonly string[] = [
  'add to the cluster file where backups go:  store: { directory: /srv/backups }  or  store: { s3: { bucket: NAME } }',
  'and who can read them:  encryption: none  or  encryption: [age1…]',
]
