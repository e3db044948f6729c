// Plans `backup sign --all`, which signs the backups that were taken before signatures existed.

import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { signBackupsPlan } from '../../../runbooks/one-backup.ts'
import { because } from '../../base/errors.ts'
import { withScratchFolder } from '../../base/files/scratch-folder.ts'
import { progressLine } from '../../base/text/progress-line.ts'
import { whoami } from '../../cli/whoami.ts'
import type { World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { diffStates } from '../../formats/zookeeper/diff-states.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type Manifest, manifestDigest } from '../../store/manifest.ts'
import type { Store } from '../../store/store.ts'
import { resourceLines } from '../diff/diff-text.ts'
import { type OpenedSnapshot, openSnapshot } from '../diff/opened-snapshot.ts'
import { diffResources } from '../diff/resources.ts'
import { backupSource, liveSource } from '../diff/sources.ts'
import { isInSubtree } from '../inspect/subtree.ts'
import { verifyOne } from '../verify/verify-one.ts'
import { verificationText } from '../verify/verify-text.ts'

export interface SignAllOptions {
  readonly reason: string
  readonly identity: string | undefined
}

/**
 * Verifies every unsigned backup, and reports how each differs from the next signed one, or else from the cluster.
 * Anyone with write access to the store could have replaced them. Writes nothing.
 * @returns undefined if there is nothing to sign
 */
export async function planSignAll(
  world: World,
  { reason, identity }: SignAllOptions,
  tell: (text: string) => void,
): Promise<DcosPlan | undefined> {
  const store = await world.store()
  const { cluster } = world.file
  const { assessed } = await (await catalogOf(world)).all()
  const line = progressLine(process.stderr)
  const good = await withScratchFolder(0, async folder => {
    const compare = comparer(world, store, identity, folder, line.show)
    const found: Manifest[] = []
    for (const [at, { backup, manifest, signed }] of assessed.entries()) {
      if (signed.by !== 'nobody') continue
      const asked = { level: 'decoded', identity, drillOn: undefined, zookeeperHome: undefined, record: false } as const
      const verified = await verifyOne(world, store, backup, asked, line.show)
      const next = assessed.slice(at).find(other => other.signed.by === 'trusted')?.backup
      const differs = verified.findings.length > 0 ? undefined : await compare(backup, next)
      line.close()
      tell([verificationText(verified), ...(differs ?? [])].join('\n'))
      if (differs) found.push(manifest)
    }
    return found
  }).finally(() => line.close())
  if (good.length === 0) return undefined
  const backups = good.map(manifest => ({ backup: manifest.backup, manifest: manifestDigest(manifest) }))
  return signBackupsPlan({ store: store.where, cluster, by: whoami().user, reason }, backups)
}

/** The znode under which open DC/OS stores the users who may log in (dcos/dcos packages/dcos-oauth). */
const users = '/dcos/users'

/**
 * Returns a function that describes how a backup differs from another one, or from the cluster. Each baseline is opened
 * only once.
 */
function comparer(
  world: World,
  store: Store,
  identity: string | undefined,
  folder: string,
  say: (text: string) => void,
): (backup: string, next: string | undefined) => Promise<readonly string[]> {
  const opened = new Map<string, Promise<OpenedSnapshot>>()
  const open = async (name: string | undefined) => {
    const source = name
      ? await backupSource(world, store, name, identity)
      : await liveSource(world, new AbortController().signal)
    const place = join(folder, source.name)
    await mkdir(place, { mode: 0o700 })
    return openSnapshot(source, place, say)
  }
  return async (backup, next) => {
    const meant = next ?? 'the cluster as it is now'
    try {
      const other = opened.get(meant) ?? open(next)
      opened.set(meant, other)
      const lines = await differences(await other, await open(backup))
      return lines.length === 0
        ? [`It has the same apps, jobs, agents and users as ${meant}.`]
        : [`Compared with ${meant} (+ is only in this backup):`, ...lines.map(text => `  ${text}`)]
    } catch (error) {
      return [`It could not be compared with ${meant}: ${because(error)}.`]
    } finally {
      await rm(join(folder, backup), { recursive: true, force: true })
    }
  }
}

/** Lists the differences. `+` marks what exists only in the unsigned backup. */
async function differences(other: OpenedSnapshot, own: OpenedSnapshot): Promise<readonly string[]> {
  const changes = diffResources(other.resources, own.resources).filter(({ kind }) => kind !== 'Versions')
  const lines = changes.length === 0 ? [] : [...resourceLines(changes, Number.POSITIVE_INFINITY)]
  if (!other.zookeeper || !own.zookeeper) return lines
  for await (const { path, change } of diffStates(other.zookeeper.state, own.zookeeper.state, isInSubtree(users)))
    if (change !== 'stat') lines.push(`User ${path.slice(users.length + 1)}: ${change}`)
  return lines
}
