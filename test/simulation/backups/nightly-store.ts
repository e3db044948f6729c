// Small signed backups, one for each night, on a fake clock. The objects hold no real data: only their checksums fit.
import { createHash } from 'node:crypto'
import { vi } from 'vitest'
import { planPrune } from '../../../src/backup/prune/plan.ts'
import { removeBackupHandler } from '../../../src/backup/prune/remove-backup.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { createRunName } from '../../../src/engine/runs.ts'
import { formatChecksumsFile, type Manifest, serializeManifest } from '../../../src/store/manifest.ts'
import { createBackupSignature } from '../../../src/store/signed.ts'
import { stepContextOf } from '../../utils/contexts.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { ownKey } from '../../utils/signing.ts'
import { type MemoryStore, memoryStore } from './memory-store.ts'

export const dayMs = 86_400_000

export interface Night {
  readonly way?: Manifest['way']
  /** Of DC/OS, on each master. */
  readonly versions?: readonly string[]
  /** Kinds of objects whose service was down. */
  readonly lacks?: readonly string[]
  /** The members of an ensemble, whose files name no version. Replaces `versions`. */
  readonly members?: readonly string[]
  readonly apps?: number
  readonly zxid?: number
  readonly noMajority?: boolean
  readonly isOfUpgrade?: boolean
  readonly isSigned?: boolean
  readonly hostOffMs?: number
  readonly storeOffMs?: number
}

const sha256 = (bytes: Buffer | string) => createHash('sha256').update(bytes).digest('hex')

function contentsOf(night: Night, zxid: string) {
  const { way, members, versions = members ? [] : ['2.1.1'], apps = 10, noMajority, isOfUpgrade } = night
  const from = 'm1'
  const zookeeper = { from, serverVersion: '3.4.14', znodes: 100, ...(noMajority && { noMajority }) }
  return {
    ...(way === 'api'
      ? { 'zookeeper/znodes.jsonl': { kind: 'zookeeper-znodes', ...zookeeper, claim: 'exact', zxid } }
      : {
          'zookeeper/files.tar': {
            kind: 'zookeeper-files',
            ...zookeeper,
            exactAt: zxid,
            fuzzEnd: zxid,
            znodesInSnapshot: 100,
          },
        }),
    'replicated-log/m1.tar': { kind: 'replicated-logs', from, logs: {} },
    'marathon/groups.json': { kind: 'marathon-groups', from, apps },
    'iam/iam.sql': { kind: 'iam-database', from },
    'control/dcosctl.yaml': {
      kind: 'cluster-file',
      ...(isOfUpgrade && { purpose: 'before-upgrade' }),
      ...(members && { members: members.map((name, at) => ({ name, address: `192.0.2.${at + 1}` })) }),
    },
    ...Object.fromEntries(
      members?.map(name => [`nodes/${name}.tar`, { kind: 'node-files', from: name, files: 1 }]) ?? [],
    ),
    ...Object.fromEntries(
      versions.map((version, at) => [
        `nodes/m${at + 1}.tar`,
        { kind: 'node-files', from: `m${at + 1}`, files: 1, version },
      ]),
    ),
  }
}

/** Named by the host's clock, as releases before 0.5 did. Returns the name. */
export function writeNight(stores: readonly MemoryStore[], cluster: Manifest['cluster'], count: number, night: Night) {
  const { way = 'files', lacks = [], zxid = count, isSigned = true, hostOffMs = 0, storeOffMs = 0 } = night
  const at = new Date(Date.now() + hostOffMs)
  const backup = createRunName(at, count.toString(16).padStart(4, '0'))
  const files = new Map<string, Buffer>()
  const objects = Object.entries(contentsOf(night, `0x${zxid.toString(16)}`))
    .filter(([, { kind }]) => !lacks.includes(kind))
    .map(([plainName, content]) => {
      const [name, bytes] = [`${plainName}.zst`, Buffer.from(`${backup} ${plainName}`)]
      files.set(name, bytes)
      const [size, digest] = [bytes.length, sha256(bytes)]
      return { name, bytes: size, sha256: digest, plainBytes: size, plainSha256: digest, level: 'stored', content }
    })
  const bytes = serializeManifest({
    format: 'dcosctl-backup',
    version: 1,
    backup,
    cluster: { name: cluster.name, id: cluster.id },
    dcosctl: '0.4.0',
    started: at.toISOString(),
    finished: at.toISOString(),
    host: 'control',
    way,
    encryption: 'none',
    levels: { decoded: true, stored: true },
    objects: objects as Manifest['objects'],
    absent: lacks.map(what => ({ what, why: 'it is down' })),
    sums: sha256(formatChecksumsFile(objects)),
  })
  files.set('SHA256SUMS', Buffer.from(formatChecksumsFile(objects))).set('manifest.json', bytes)
  if (isSigned) files.set('manifest.json.sig', Buffer.from(createBackupSignature(bytes, ownKey)))
  for (const store of stores)
    for (const [name, file] of files)
      store.write(`${cluster.name}/${backup}/${name}`, file, new Date(Date.now() + storeOffMs))
  return backup
}

export const backupsIn = ({ objects }: MemoryStore): string[] =>
  [...objects.keys()].flatMap(key => /^[^/]+\/([^/]+)\/manifest\.json$/.exec(key)?.[1] ?? []).sort()

/** The removals of a prune, as the engine carries them out. */
export async function pruneOnce(ctx: ClusterContext): Promise<void> {
  const context = stepContextOf({ token: 0 })
  const { plan } = await planPrune(ctx, new Date())
  for (const part of plan.stages.flatMap(({ parts }) => parts))
    if (part.kind === 'step' && part.action.type === 'remove-backup')
      await removeBackupHandler.perform(part.action, ctx, context)
}

export const startFakeClock = () => vi.useFakeTimers({ toFake: ['Date'], now: new Date('2026-03-01T02:00:00Z') })

/** Starts the fake clock: end it with `vi.useRealTimers`. */
export function nightlyStore(keep: object) {
  startFakeClock()
  const store = memoryStore('/main')
  const { ctx } = fakeContext({ store, file: { retention: { keep } } })
  let count = 0
  return {
    store,
    ctx,
    take(night: Night = {}): string {
      vi.setSystemTime(Date.now() + dayMs)
      return writeNight([store], ctx.file.cluster, ++count, night)
    },
    /** Returns what is left, by name. */
    async prune(asContext: ClusterContext = { ...ctx, cache: new Map() }): Promise<string[]> {
      await pruneOnce(asContext)
      return backupsIn(store)
    },
  }
}
