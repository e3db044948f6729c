// A small fake cluster, a backup taken from it by the real action, and a backup removed by the real action: what is killed, and what goes on after it.
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { pack } from 'tar-stream'
import { takeBackupHandler } from '../../../../src/backup/create/take-backup.ts'
import {
  discardUploadsHandler,
  findUploadsOutsideIncompleteBackups,
} from '../../../../src/backup/prune/discard-uploads.ts'
import { removeBackupHandler, removeLeftoverHandler } from '../../../../src/backup/prune/remove-backup.ts'
import type { Store } from '../../../../src/store/store.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { listBackups } from '../list-backups.ts'

export const cluster = { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' }

export type Work = 'take' | 'remove'

/**
 * Takes the backup `run`, or removes it, as the engine does: looks first.
 * @param large whether one object is so large that it goes up in parts
 */
export async function work(what: Work, store: Store, run: string, { large = false } = {}): Promise<void> {
  const fake = fakeContext({ store })
  const { ctx } = fake
  const stepContext = stepContextOf({ run, part: 'backup/take', token: 0 })
  if (what === 'take') {
    const files = await filesOfMaster(large ? 5_300_000 : 1000)
    fake.node('m2').streams.push({ word: 'etc/mesosphere', next: () => Readable.from([files]) })
    const action: Parameters<typeof takeBackupHandler.probe>[0] = {
      type: 'take-backup',
      method: 'files',
      store: store.where,
      encryption: 'none',
      absent: [],
      objects: [
        { name: 'nodes/m2.tar', what: 'node-files', from: 'm2' },
        { name: 'mesos/registry.json', what: 'mesos-registry', from: 'm1' },
      ],
    }
    if ((await takeBackupHandler.probe(action, ctx, stepContext)) !== 'in-place')
      await takeBackupHandler.perform(action, ctx, stepContext)
  } else {
    const action: Parameters<typeof removeBackupHandler.probe>[0] = {
      type: 'remove-backup',
      store: store.where,
      backup: run,
      rules: { keep: { last: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0 }, zone: 'UTC' },
      reason: 'not among the last 1',
    }
    if ((await removeBackupHandler.probe(action, ctx, stepContext)) !== 'in-place')
      await removeBackupHandler.perform(action, ctx, stepContext)
  }
}

/** What killed work left in the folder of a backup, however young it is; also in that of a whole one. */
export async function clear(store: Store, backup: string): Promise<void> {
  const { ctx } = fakeContext({ store })
  const context = stepContextOf({ run: 'x', part: 'x', token: 0 })
  const action = { type: 'remove-leftover', store: store.where, backup, olderThan: 0 } as const
  await removeLeftoverHandler.perform(action, ctx, context)
  const keys = (await findUploadsOutsideIncompleteBackups(store, cluster, await listBackups(store, cluster))).map(
    ({ key }) => key,
  )
  const uploads = { type: 'discard-uploads', store: store.where, keys, olderThan: 0 } as const
  await discardUploadsHandler.perform(uploads, ctx, context)
}

/** Random, so that compression leaves enough for two parts of an upload. */
async function filesOfMaster(bytes: number): Promise<Buffer> {
  const archive = pack()
  archive.entry({ name: './etc/mesosphere/large' }, randomBytes(bytes))
  archive.entry({ name: './var/lib/dcos/cluster-id' }, `${cluster.id}\n`)
  archive.finalize()
  const chunks: Buffer[] = []
  for await (const chunk of archive) if (Buffer.isBuffer(chunk)) chunks.push(chunk)
  return Buffer.concat(chunks)
}
