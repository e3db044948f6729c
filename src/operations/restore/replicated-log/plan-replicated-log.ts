// Plans the restore of Mesos' replicated logs.
import { Readable } from 'node:stream'
import { emptyReplicatedLogs, restoreReplicatedLogs } from '../../../../runbooks/restore-replicated-log.ts'
import { openSource } from '../../../backup/read/open-source.ts'
import { pinnedAll } from '../../../backup/read/pinned-object.ts'
import { because, DcosctlError, Failed, refused } from '../../../base/errors.ts'
import { registryOf } from '../../../clients/mesos/registry.ts'
import { sayDuration } from '../../../cluster/config/duration.ts'
import { patienceOf } from '../../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../../cluster/context/world.ts'
import { canFillEmptyLogs, restoreAllLogs } from '../../../cluster/discovery/lost-logs.ts'
import { healthOf } from '../../../cluster/discovery/master-health.ts'
import { leadingMesos } from '../../../cluster/discovery/mesos-leader.ts'
import { type LogName, readArchive } from '../../../formats/replicated-log/archive.ts'
import { type GroupImage, groupImage } from '../../../formats/replicated-log/group-image.ts'
import type { BackupSource } from '../../../plan/actions.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import type { Manifest } from '../../../store/manifest.ts'
import { type Planner, type RestoreOptions, refuseOptions } from '../options.ts'
import { sayVersions, versionOfMasters, versionsOf } from '../versions.ts'
import { previewLogs, previewRebuiltLogs } from './preview.ts'

/** Extra free space to require. The logs take tens of megabytes at most. */
const spareRoom = 64 * 1024

export const planReplicatedLog: Planner = async (world, backup, options) => {
  refuseOptions(options, ['at', 'into'])
  const { source, images, bytes } = await bestCopy(world, backup, options)
  const versions = await versionsOf(world, backup, options.identity)
  const masters = masterNames(world)
  const patience = patienceOf(world.file)
  const room = Math.ceil(bytes / 1024) + spareRoom
  const current = await leadingMesos(world)
    .then(registryOf)
    .catch((error: unknown) => ({ why: because(error) }))
  return restoreReplicatedLogs({
    cluster: world.file.cluster,
    masters,
    version: versions.now,
    room,
    accepted: options.accepted,
    patience,
    lay: { do: 'lay-log-image', masters, source, room },
    notes: [
      ...previewLogs({ taken: backup.started, images, current }),
      sayVersions(versions),
      `The Mesos masters are stopped for a short time. Tasks keep running. If dcosctl dies meanwhile, each master starts again after ${sayDuration(patience.master.within)}.`,
      'The old logs are kept on each master in .dcosctl-restore-RUN/old, next to the new ones. Delete them when you no longer need them.',
    ],
  })
}

/**
 * Plans rebuilding one master's logs from the other masters, without a backup.
 * @throws DcosctlError REFUSED
 */
export async function planRebuiltLogs(
  world: World,
  node: string,
  accepted: RestoreOptions['accepted'],
): Promise<DcosPlan> {
  const others = masterNames(world).filter(name => name !== node)
  if (others.length === 0)
    throw refused(
      `${node} is the only master: empty logs would be a new, empty registry.`,
      'restore the copy of a backup:  dcosctl restore BACKUP --only replicated-log',
    )
  await requireFullLogs(world, node, others)
  const patience = patienceOf(world.file)
  return emptyReplicatedLogs({
    cluster: world.file.cluster,
    masters: [node],
    others,
    version: await versionOfMasters(world),
    room: spareRoom,
    accepted,
    patience,
    lay: { do: 'lay-log-image', masters: [node], source: null, room: spareRoom },
    notes: previewRebuiltLogs(node, others),
  })
}

/**
 * Mesos fills an empty log only if a majority of the masters have theirs.
 * @throws DcosctlError REFUSED if emptying one more log would lose the registry
 */
async function requireFullLogs(world: World, node: string, others: readonly string[]): Promise<void> {
  const states = await Promise.all(
    others.map(async name => ({ name, recovered: await healthOf(world, name).then(({ recovered }) => recovered) })),
  )
  const without = states.filter(({ recovered }) => !recovered).map(({ name }) => name)
  if (canFillEmptyLogs(others.length - without.length, others.length + 1)) return
  throw refused(
    `${without.join(' and ')} ${without.length === 1 ? 'has' : 'have'} no log to fill ${node} from.`,
    restoreAllLogs,
  )
}

interface Copy {
  readonly source: BackupSource
  readonly images: ReadonlyMap<LogName, GroupImage>
  readonly bytes: number
}

/**
 * Returns the backup's most complete copy of the logs.
 * @throws DcosctlError REFUSED if no copy can be used for all masters
 */
async function bestCopy(world: World, backup: Manifest, options: RestoreOptions): Promise<Copy> {
  const store = await world.store()
  const copies: Copy[] = []
  const refused: { readonly object: string; readonly error: unknown }[] = []
  for (const { source, object } of pinnedAll(store.where, backup, 'replicated-logs', options)) {
    try {
      const { plain } = await openSource(world, source)
      const logs = await readArchive(Readable.from(plain()))
      const images = new Map([...logs].map(([log, files]): [LogName, GroupImage] => [log, groupImage(log, files)]))
      if (!images.has('replicated_log')) throw new Failed('it has no replicated_log')
      copies.push({ source, images, bytes: object.plainBytes })
    } catch (error) {
      refused.push({ object: source.object, error })
    }
  }
  const endOf = ({ images }: Copy): number => images.get('replicated_log')?.replica.end ?? 0
  const [best] = copies.toSorted((a, b) => endOf(b) - endOf(a))
  if (best) return best
  throw new DcosctlError('REFUSED', {
    what: `No copy of the replicated logs in ${backup.backup} can be restored: ${refused.map(({ object, error }) => `${object}: ${because(error)}`).join('; ')}.`,
    state: 'Nothing was changed.',
    next: ['see from which backups they can be restored:  dcosctl backup list'],
    cause: refused[0]?.error,
  })
}
