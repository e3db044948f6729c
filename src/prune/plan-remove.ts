// Plans `backup remove`.
import { removeBackupPlan } from '../../runbooks/one-backup.ts'
import { chosenName } from '../backup/find-backup.ts'
import { backupText } from '../backup/report.ts'
import { DcosctlError } from '../base/errors.ts'
import { whoami } from '../cli/whoami.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { manifestFileDigest } from '../store/backup-folder.ts'
import { readManifest } from '../store/backups.ts'
import { findNewestGood } from '../store/newest-good.ts'
import { catalogOf } from '../survey/newest-backup.ts'
import type { World } from '../world/world.ts'

/** `preview` describes the backup to remove. @throws DcosctlError CHECK_FAILED, REFUSED */
export async function planRemove(
  world: World,
  named: string,
  reason: string,
): Promise<{ readonly plan: DcosPlan; readonly preview: string }> {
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
  if (!('manifest' in seen)) return { plan, preview: `${backup} is damaged: ${seen.problem}\n` }
  const catalog = await catalogOf(world)
  const [entry, { newest }] = [await catalog.get(backup), await findNewestGood(catalog)]
  const warning =
    newest?.backup === backup
      ? '\nThis is the NEWEST backup that can be trusted. Take another one first:  dcosctl backup\n'
      : ''
  return { plan, preview: `${entry?.is === 'whole' ? backupText(entry) : backup}\n${warning}` }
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
