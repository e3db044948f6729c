// Plans `backup remove`.
import { removeBackupPlan } from '../../../runbooks/one-backup.ts'
import { DcosctlError } from '../../base/errors.ts'
import { foldText } from '../../base/text/wrap.ts'
import { whoami } from '../../cli/whoami.ts'
import { adviceFor, storeNameOf } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { manifestFileDigest } from '../../store/backup-folder.ts'
import { readManifest } from '../../store/backups.ts'
import { shrinking } from '../../store/shrunk.ts'
import { chosenName } from '../read/find-backup.ts'
import { backupText } from '../read/report.ts'
import { describeRemoval } from './describe-removal.ts'

/**
 * Plans the removal of one backup. `preview` describes it, and `warning` is empty if other backups can replace it.
 * @throws DcosctlError CHECK_FAILED, REFUSED
 */
export async function planRemove(
  world: World,
  named: string,
  reason: string,
): Promise<{ readonly plan: DcosPlan; readonly preview: string; readonly warning: string }> {
  const store = await world.store()
  const { cluster } = world.file
  const backup = await chosenName(world, named)
  const digest = await digestOf(world, backup)
  const seen = await readManifest(store, cluster.name, backup)
  if ('manifest' in seen && seen.manifest.cluster.id !== cluster.id) {
    throw new DcosctlError('REFUSED', {
      what: `${backup} was taken from another cluster (${seen.manifest.cluster.id}).`,
      state: 'Nothing was removed.',
    })
  }
  const plan = removeBackupPlan({ store: store.where, cluster, backup, manifest: digest, by: whoami().user, reason })
  if (!('manifest' in seen)) return { plan, preview: `${backup} is damaged: ${seen.problem}\n`, warning: '' }
  const { assessed } = await (await catalogOf(world)).all()
  const entry = assessed.find(one => one.backup === backup)
  const losses = entry ? describeRemoval(entry, assessed, world.file.checks.limits[shrinking.id], new Date()) : []
  const lines =
    losses.length > 0
      ? [`Warning: ${losses.join(' ')}`, adviceFor(storeNameOf(world), 'See what is left:  dcosctl backup list')]
      : []
  const warning = lines
    .flatMap(foldText)
    .map(line => `${line}\n`)
    .join('')
  return { plan, preview: `${entry ? backupText(entry) : backup}\n`, warning }
}

async function digestOf(world: World, backup: string): Promise<string> {
  const store = await world.store()
  const digest = await manifestFileDigest(store, world.file.cluster, backup)
  if (digest !== undefined) return digest
  throw new DcosctlError('CHECK_FAILED', {
    what: `There is no backup ${backup} in ${store.where}.`,
    state: 'Nothing was changed.',
    next: ['see all:  dcosctl backup list'],
  })
}
