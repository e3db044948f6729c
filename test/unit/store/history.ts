// Backups of many days in one store, small and whole, for tests of what is kept of them.

import type { PrivateSshKey } from '../../../src/formats/ssh-key.ts'
import { createBackupWriter } from '../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import type { ClusterNameAndId } from '../../../src/store/read-manifest.ts'
import type { Store } from '../../../src/store/store.ts'
import { ownKey } from '../../utils/signing.ts'
import { contentOf } from './content-of.ts'
import { circumstances } from './sample-backup.ts'

interface Taken {
  readonly readBack?: boolean
  readonly apps?: readonly { readonly id: string; readonly cmd: string }[]
  readonly finished?: Date
  /** The version of DC/OS on each master. */
  readonly versions?: readonly string[]
  readonly signedBy?: PrivateSshKey | 'nobody'
}

/** @param at as in its name: `2026-11-20T02`; the whole name is `backupAt` of it */
export async function takeBackupAt(
  store: Store,
  cluster: ClusterNameAndId,
  at: string,
  { apps, versions = [], readBack = true, finished = new Date(circumstances.finished), signedBy = ownKey }: Taken = {},
): Promise<string> {
  const backup = backupAt(at)
  const writer = createBackupWriter({ store, cluster, backup, encryption: 'none', readBack, signedBy })
  await writer.object('mesos/state.json', bytesToStream(Buffer.from('{}')), () => contentOf('known-hosts'))
  const root = bytesToStream(Buffer.from(JSON.stringify({ id: '/', apps, groups: [], pods: [] })))
  if (apps) await writer.object('marathon/groups.json', root, () => contentOf('marathon-groups', { apps: apps.length }))
  for (const [index, version] of versions.entries())
    await writer.object(`nodes/m${index + 1}/files.tar`, bytesToStream(Buffer.from('{}')), () =>
      contentOf('node-files', { version }),
    )
  await writer.commit({ ...circumstances, finished: finished.toISOString() })
  return backup
}

export const backupAt = (at: string): string => `${at}0000Z-7f3a`
