// A real ZooKeeper server with trees that tests make and read, for what goes through the pipeline.

import { createHash } from 'node:crypto'
import { afterAll, beforeAll } from 'vitest'
import { Secret } from '../../../../../src/base/secret.ts'
import { type BatchClient, openBatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { readCreatedChildCount, readDataVersion } from '../../../../../src/clients/zookeeper/batch/stat.ts'
import type { BackedUpZnode } from '../../../../../src/clients/zookeeper/walk/read-znodes.ts'
import { walkZnodes } from '../../../../../src/clients/zookeeper/walk/walk.ts'
import type { Acl } from '../../../../../src/formats/zookeeper/acl.ts'
import type { LockFenceZnode } from '../../../../../src/operations/restore/subtree/apply.ts'
import type { SubtreeRestoreModeAndCutoff } from '../../../../../src/operations/restore/subtree/compare.ts'
import type { DesiredSubtree } from '../../../../../src/operations/restore/subtree/desired-subtree.ts'
import {
  reconcileSubtree,
  type SubtreeRestoreCounts,
} from '../../../../../src/operations/restore/subtree/reconcile-subtree.ts'
import fc from '../../../../utils/fast-check.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'
import {
  type Ensemble,
  type EnsembleMember,
  type EnsembleOptions,
  startEnsemble,
} from '../../../clients/zookeeper/ensemble.ts'
import { getClassPath, type ServerRelease } from '../../../clients/zookeeper/releases.ts'

export const open: readonly Acl[] = [{ perms: 31, scheme: 'world', id: 'anyone' }]
export const overwrite: SubtreeRestoreModeAndCutoff = { mode: 'overwrite', removesUpTo: 0n }
/** Nothing is too young to go. */
export const mirror: SubtreeRestoreModeAndCutoff = { mode: 'mirror', removesUpTo: 1n << 62n }
export const user = new Secret('operator:secret')
export const somebody = new Secret('somebody:else')

/** As DigestAuthenticationProvider.generateDigest makes it. */
export const digestOf = (who: string): string =>
  `${who.split(':')[0]}:${createHash('sha1').update(who).digest('base64')}`

interface ServerOptions extends Pick<EnsembleOptions, 'heapMb' | 'settings' | 'jvmFlags'> {
  readonly release?: ServerRelease
}

/** Started before the tests of a file, stopped after them. */
export function realServer({ heapMb = 64, release = 'debian', settings = [], jvmFlags = [] }: ServerOptions = {}): {
  readonly member: EnsembleMember
  pipe(auth?: Secret, chroot?: string): Promise<BatchClient>
} {
  let ensemble: Ensemble | undefined
  const pipes: BatchClient[] = []
  beforeAll(async () => {
    const options = { heapMb, settings, jvmFlags, classPath: await getClassPath(release) }
    ensemble = await startEnsemble({ members: 1, tickTime: 500, maxSessionTimeoutMs: hangLimitMs, ...options })
  })
  afterAll(async () => {
    for (const pipe of pipes) await pipe.close()
    await ensemble?.stop()
  })
  const found = () => {
    const member = ensemble?.members[0]
    if (!member) throw new Error('the server was not started')
    return member
  }
  return {
    get member() {
      return found()
    },
    async pipe(auth, chroot = '') {
      const pipe = await openBatchClient({
        endpoints: [found()],
        timeoutMs: hangLimitMs,
        chroot,
        hasMultiRead: async () => true,
        ...(auth ? { auth } : {}),
      })
      pipes.push(pipe)
      return pipe
    },
  }
}

export const znode = (path: string, over: Partial<BackedUpZnode> = {}): BackedUpZnode => ({
  path,
  data: Buffer.from(path),
  acl: open,
  lifetime: 'persistent',
  createdCount: 0,
  ...over,
})

export { wantedOf } from './backed-up-tree.ts'

export const restored = (pipe: BatchClient, wanted: DesiredSubtree, rule = overwrite): Promise<SubtreeRestoreCounts> =>
  reconcileSubtree(pipe, wanted, rule, {
    lockFence: undefined,
    supportsContainers: true,
    log: () => {},
  })

export interface Held {
  readonly data: string | null
  readonly acl: readonly Acl[]
  readonly next: number
}

/** Everything at and below a path that a restore can bring back. */
export async function held(pipe: BatchClient, from: string): Promise<Map<string, Held>> {
  const all = new Map<string, Held>()
  await walkZnodes(pipe, from, {
    onZnode: ({ path, data, acl, stat }) =>
      all.set(path, { data: data?.toString('base64') ?? null, acl, next: readCreatedChildCount(stat) }),
  })
  return all
}

export async function create(
  pipe: BatchClient,
  path: string,
  data: Buffer | null = Buffer.from('x'),
  flags = 0,
): Promise<string> {
  const body = await pipe.call(opCodes.create, 'create', to => {
    to.string(path).buffer(data).int(1).int(31).string('world').string('anyone').int(flags)
  })
  return body.string().toString()
}

/** Does what `setquota` of zkCli.sh does, if the parent of the quota's znode exists. */
export async function setQuota(pipe: BatchClient, path: string, limits: string): Promise<void> {
  await create(pipe, `/zookeeper/quota${path}`)
  await create(pipe, `/zookeeper/quota${path}/zookeeper_limits`, Buffer.from(limits))
  await create(pipe, `/zookeeper/quota${path}/zookeeper_stats`, Buffer.from('count=0,bytes=0'))
}

/** Raises the lock's token, as each run does before it restores: what an earlier one sent and arrives later is refused. */
export async function nextFence(pipe: BatchClient, path: string): Promise<LockFenceZnode> {
  const body = await pipe.call(opCodes.setData, 'set', to => to.string(path).buffer(null).int(-1))
  return { path, version: readDataVersion(body.bytes.subarray(body.pos)) }
}

/** Random trees, with null and empty data, ACLs of all kinds and counters ahead of their children. */
export const trees = (top: string, acls: readonly (readonly Acl[])[]): fc.Arbitrary<readonly BackedUpZnode[]> => {
  const data = fc.oneof(
    fc.constant(null),
    fc.constant(Buffer.alloc(0)),
    fc.uint8Array({ maxLength: 300 }).map(bytes => Buffer.from(bytes)),
  )
  const one = fc.record({
    parent: fc.nat(),
    name: fc.constantFrom('a', 'b-c', 'member_0000000007', 'ä', '日本', '%2F', 'x'.repeat(60)),
    data,
    acl: fc.constantFrom(...acls),
    ahead: fc.oneof(
      { weight: 3, arbitrary: fc.constant(0) },
      { weight: 1, arbitrary: fc.integer({ min: 1, max: 700 }) },
    ),
  })
  return fc.array(one, { minLength: 1, maxLength: 40 }).map(parts => {
    const paths = [top]
    const children = new Map<string, number>()
    const made = new Map<string, (typeof parts)[number]>()
    for (const part of parts) {
      const parent = paths[part.parent % paths.length] ?? top
      const path = `${parent}/${Buffer.from(part.name).toString('latin1')}`
      if (made.has(path)) continue
      made.set(path, part)
      paths.push(path)
      children.set(parent, (children.get(parent) ?? 0) + 1)
    }
    return paths.map(path => {
      const part = made.get(path)
      const createdCount = (children.get(path) ?? 0) + (part?.ahead ?? 3)
      return znode(path, { createdCount, ...(part ? { data: part.data, acl: part.acl } : {}) })
    })
  })
}
