// Takes a backup of ZooKeeper alone, and reads its tree back.
import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { takeBackupHandler } from '../../../../src/backup/create/take-backup.ts'
import { convertApiCopyToFiles } from '../../../../src/backup/objects/api-copy-as-files.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { loadTreeLikeServer } from '../../../../src/formats/zookeeper/loaded-tree.ts'
import { spillZookeeperArchive } from '../../../../src/formats/zookeeper/open-archive.ts'
import { decompressStream } from '../../../../src/store/compress.ts'
import { getComponentsThatFailedToCopy } from '../../../../src/store/gaps.ts'
import { readManifest } from '../../../../src/store/read-manifest.ts'
import type { Store } from '../../../../src/store/store.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { describeZnode } from './loopback-members.ts'

const run = '2026-11-20T020000Z-7f3a'
export const stepContext = stepContextOf({ run, part: 'backup/take', token: 0 })

/** `absent` has the gaps, for which the command exits with 3. */
export async function backUp(
  { ctx, store }: { ctx: ClusterContext; store: Store },
  [from = '', ...orElse]: readonly string[],
) {
  const objects = [{ name: 'zookeeper/files.tar', what: 'zookeeper-files', from, orElse }] as const
  const action = {
    type: 'take-backup',
    method: 'files',
    store: store.where,
    encryption: 'none',
    objects,
    absent: [],
  } as const
  await takeBackupHandler.perform(action, ctx, stepContext)
  const read = await readManifest(store, ctx.file.cluster.name, run)
  if (!('manifest' in read)) return expect.unreachable()
  const { name, content } = read.manifest.objects[0] ?? expect.unreachable()
  const bytes = decompressStream(createReadStream(join(store.where, ctx.file.cluster.name, run, name)))
  const files =
    content.kind === 'zookeeper-files'
      ? await spillZookeeperArchive(bytes, 1e9)
      : (await convertApiCopyToFiles(bytes)).files
  const loaded = await loadTreeLikeServer(files, 0x7fff_ffffn << 32n)
  if (!('state' in loaded)) return expect.unreachable(loaded.why)
  const tree = new Map<string, string>()
  for await (const [path, { data, acl }] of loaded.state.znodes())
    if (path.startsWith('/app')) tree.set(path, describeZnode(data, acl))
  loaded.state.close()
  return { tree, content, absent: getComponentsThatFailedToCopy(read.manifest) }
}
