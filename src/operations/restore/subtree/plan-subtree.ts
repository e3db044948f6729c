// Plans the restore of a subtree of ZooKeeper.

import { restoreSubtreePlan } from '../../../../runbooks/restore-subtree.ts'
import { openSource } from '../../../backup/read/open-source.ts'
import { type Pinned, pinned } from '../../../backup/read/pinned-object.ts'
import { because, refused, wrongUsage } from '../../../base/errors.ts'
import { isRestorable, memberships } from '../../../clients/zookeeper/protected-paths.ts'
import { patienceOf } from '../../../cluster/config/time-limits.ts'
import { isEnsemble } from '../../../cluster/context/kind.ts'
import { masterNames, type World } from '../../../cluster/context/world.ts'
import { compareMembersDeeply } from '../../../cluster/discovery/compare-members.ts'
import { withPipe } from '../../../cluster/discovery/zookeeper-pipe.ts'
import { oldestServer } from '../../../cluster/discovery/zookeeper-server.ts'
import { hex } from '../../../formats/zookeeper/damage.ts'
import { isAtOrBelow } from '../../../formats/zookeeper/znode-path.ts'
import type { BackupSource, Subtree } from '../../../plan/actions.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { disagree, formatDisagreement, type MemberComparison } from '../../../plan/facts/member-comparison.ts'
import type { Manifest, ObjectOf } from '../../../store/manifest.ts'
import { type RestoreOptions, refuseOptions } from '../options.ts'
import { stateAt } from '../zookeeper/state-at.ts'
import { previewSubtree } from './preview.ts'
import { bytesOf, NotInBackup, openDataFiles, readSubtree } from './read-subtree.ts'
import { compare } from './restore.ts'
import { mergeRuleOf } from './restore-subtree.ts'

/**
 * Returns the plan for `restore --only path:…`.
 * @throws DcosctlError USAGE, REFUSED; CHECK_FAILED if the backup is damaged
 */
export async function planSubtree(world: World, backup: Manifest, options: RestoreOptions): Promise<DcosPlan> {
  const { only, into, how, accepted } = options
  if (only.what !== 'path') throw new TypeError(`asked to plan ${only.what}`)
  refuseOptions(options, ['node'])
  const path = wellFormed('--only path:', only.path)
  const to = into === undefined ? path : wellFormed('--into ', into)
  refuseProtectedPaths(path, to)
  const { source, object } = await zookeeperIn(world, backup, options)
  const unread = { source, at: null, path, into: to, how, removesUpTo: '0x0' } as const
  const at = await atOf(world, source, object, options)
  const { wanted, of } = await readSubtree(world, { ...unread, at }).catch((error: unknown) => {
    if (!(error instanceof NotInBackup)) throw error
    throw refused(
      `${backup.backup} doesn't have this state: ${because(error)}.`,
      'look at another one:  dcosctl backup list',
    )
  })
  if (wanted.znodes.size === 0) {
    throw refused(
      `${backup.backup} has nothing to restore at ${path}, in ${of}${wanted.ephemerals.size > 0 ? `: only ${wanted.ephemerals.size} ephemeral znodes, whose sessions are gone` : ''}.`,
      `see what it holds:  dcosctl backup show ${backup.backup}`,
    )
  }
  // Compare every znode, because counts would miss a lost data change. Later connections then avoid a member that
  // disagrees.
  const [version, compared] = await Promise.all([oldestServer(world), compareMembersDeeply(world, masterNames(world))])
  const everything = mergeRuleOf({ ...unread, removesUpTo: hex((1n << 63n) - 1n) })
  const { difference, upTo } = await withPipe(world, pipe => compare(pipe, wanted, everything))
  const subtree: Subtree = { ...unread, at, removesUpTo: hex(upTo) }
  const hasCredentials = world.file.zookeeper.auth !== undefined
  const preview = previewSubtree({
    subtree,
    wanted,
    of,
    difference,
    hasCredentials,
    version,
    isDcos: !isEnsemble(world),
  })
  const { cluster } = world.file
  return restoreSubtreePlan(
    { cluster: { name: cluster.name, id: cluster.id }, masters: masterNames(world) },
    subtree,
    disagree(compared) ? [formatDisagreementNote(compared), ...preview] : preview,
    accepted,
    patienceOf(world.file).cluster,
  )
}

const formatDisagreementNote = (compared: MemberComparison): string =>
  `ZooKeeper's members disagree: ${formatDisagreement(compared)}. This plan compares with ${compared.hasMajority ? 'the majority' : 'one of them'}, and a restore by path does not make them agree.`

/** Rejects the common mistakes among those that apache/zookeeper PathUtils.validatePath refuses. */
function wellFormed(flag: string, path: string): string {
  const trimmed = path.length > 1 ? path.replace(/\/$/, '') : path
  const names = trimmed.split('/').slice(1)
  const isWrong =
    !trimmed.startsWith('/') || (trimmed !== '/' && names.some(name => name === '' || name === '.' || name === '..'))
  if (!isWrong) return trimmed
  throw wrongUsage(`${flag}${path} is not the path of a znode.`, 'for example:  --only path:/marathon/state')
}

function refuseProtectedPaths(path: string, to: string): void {
  for (const each of new Set([path, to])) {
    const key = bytesOf(each)
    const member = memberships.find(top => isAtOrBelow(key, top))
    if (member !== undefined) {
      throw refused(
        `${each} lists the members of Mesos' replicated log. The masters write it themselves, so it can't be restored.`,
        'restore the log itself:  dcosctl restore BACKUP --only replicated-log',
      )
    }
    if (each !== '/' && !isRestorable(key))
      throw refused(
        `${each} is ${each.startsWith('/dcosctl') ? "dcosctl's own" : "the ZooKeeper server's own"}, and is never restored.`,
      )
  }
}

async function zookeeperIn(
  world: World,
  backup: Manifest,
  options: RestoreOptions,
): Promise<Pinned<'zookeeper-files' | 'zookeeper-znodes'>> {
  const { where } = await world.store()
  const kinds = ['zookeeper-files', 'zookeeper-znodes'] as const
  const kind = kinds.find(one => backup.objects.some(({ content }) => content.kind === one))
  if (kind !== undefined) return pinned(where, backup, kind, options)
  throw refused(`${backup.backup} contains no ZooKeeper data.`, 'look at another one:  dcosctl backup list')
}

/** Returns the zxid for `--at` in hex, or null for the end of the backup. */
async function atOf(
  world: World,
  source: BackupSource,
  { content }: ObjectOf<'zookeeper-files' | 'zookeeper-znodes'>,
  { at }: RestoreOptions,
): Promise<string | null> {
  if (at === undefined) return null
  if (content.kind === 'zookeeper-znodes')
    throw refused(`${source.backup} was taken through the API, so it has only one state. Leave out --at.`)
  const { zxid } = await stateAt(await openDataFiles(await openSource(world, source)), at, content)
  return hex(zxid)
}
