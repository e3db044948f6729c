// Reads a subtree of ZooKeeper from a backup.

import { type OpenedSource, openSource } from '../../../backup/read/open-source.ts'
import { Failed } from '../../../base/errors.ts'
import type { BackedUpZnode } from '../../../clients/zookeeper/walk/read-znodes.ts'
import { readZnodes } from '../../../clients/zookeeper/walk/read-znodes.ts'
import type { World } from '../../../cluster/context/world.ts'
import { hex } from '../../../formats/zookeeper/damage.ts'
import type { DataFiles } from '../../../formats/zookeeper/data-files.ts'
import { inspect } from '../../../formats/zookeeper/inspect.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { openArchive } from '../../../formats/zookeeper/open-archive.ts'
import type { ReplayRules } from '../../../formats/zookeeper/replay.ts'
import { CONTAINER_OWNER, shownOwner, type Znode } from '../../../formats/zookeeper/tree.ts'
import type { Subtree } from '../../../plan/actions.ts'
import { collected, once } from '../../../store/bytes.ts'
import { type Wanted, WantedCollector } from './wanted.ts'

interface Read {
  readonly wanted: Wanted
  /** A description of the state that was read. */
  readonly of: string
}

export class NotInBackup extends Failed {
  override readonly name = 'NotInBackup'
}

export const bytesOf = (path: string): ByteString => Buffer.from(path, 'utf8').toString('latin1')

/**
 * Reads the znodes to restore.
 * @throws NotInBackupError; StoreError if the backup is damaged; Error if it was replaced since the plan
 */
export async function readSubtree(world: World, { source, at, path, into }: Subtree): Promise<Read> {
  const opened = await openSource(world, source)
  const wanted = new WantedCollector(bytesOf(path), bytesOf(into))
  const { content } = opened.object
  const of =
    content.kind === 'zookeeper-files'
      ? await fromFiles(
          opened,
          { fuzzEnd: BigInt(content.fuzzEnd), upTo: at === null ? undefined : BigInt(at) },
          wanted,
        )
      : await fromZnodes(opened, wanted)
  return { wanted: wanted.result(), of }
}

async function fromZnodes({ plain }: OpenedSource, wanted: WantedCollector): Promise<string> {
  const { zxid, claim } = await readZnodes(plain(), znode => {
    if (wanted.wants(znode.path)) wanted.add(znode)
  })
  if (claim === 'exact') return `the state at ${zxid}, copied through the API`
  const how = claim === 'except' ? `the state at ${zxid}, some znodes somewhat later or earlier` : 'no one state'
  return `${how}: it was copied through the API while it changed`
}

/** Smaller archives are fetched once; larger ones are read from the store at each pass. */
const keptBytes = 64 * 1024 * 1024

export async function openDataFiles({ object, plain }: OpenedSource): Promise<DataFiles> {
  if (object.plainBytes > keptBytes) return openArchive(plain)
  const kept = await collected(plain(), keptBytes)
  return openArchive(() => once(kept))
}

async function fromFiles(
  opened: OpenedSource,
  range: { readonly fuzzEnd: bigint; readonly upTo: bigint | undefined },
  wanted: WantedCollector,
): Promise<string> {
  const { upTo } = range
  const found = await inspect(await openDataFiles(opened), range)
  if (found.claim === 'none') {
    const [note] = found.notes
    const why = note ? `${found.reason} (${note.file}: expected ${note.expected}, saw ${note.saw})` : found.reason
    throw new NotInBackup(upTo === undefined ? why : `there is no state at ${hex(upTo)} in it: ${why}`)
  }
  if (found.claim !== 'exact' || (upTo !== undefined && found.zxid !== upTo))
    throw new NotInBackup(
      `its files reach only to ${hex(found.zxid)}${upTo === undefined ? '' : `, not to ${hex(upTo)}`}`,
    )
  for await (const [key, znode] of found.state.znodes()) {
    const path = key === '' ? '/' : key
    if (wanted.wants(path)) wanted.add(backedUp(path, znode, found.state.rules))
  }
  return `the state at ${hex(found.zxid)}`
}

function backedUp(path: ByteString, { data, acl, ephemeralOwner, cversion }: Znode, rules: ReplayRules): BackedUpZnode {
  return {
    path,
    data: data && Buffer.from(data),
    acl: acl ?? [],
    lifetime: lifetimeOf(ephemeralOwner, rules),
    created: cversion,
  }
}

function lifetimeOf(owner: bigint, rules: ReplayRules): BackedUpZnode['lifetime'] {
  if (owner === 0n) return 'persistent'
  if (shownOwner(owner, rules) !== 0n) return 'ephemeral'
  return owner === CONTAINER_OWNER ? 'container' : 'ttl'
}
