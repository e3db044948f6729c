// Checks that the masters run the DC/OS version of the backup.

import { versionsOfBackup } from '../../backup/read/version-of-backup.ts'
import { refused } from '../../base/errors.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { askNode } from '../../cluster/discovery/node.ts'
import type { Manifest } from '../../store/manifest.ts'
import { fitsVersion } from '../../store/restorable.ts'

export interface Versions {
  readonly now: string
  /** The DC/OS version that the backup was taken from; undefined if it doesn't say. */
  readonly taken: string | undefined
}

/**
 * Returns the DC/OS versions of the masters and of the backup.
 * @throws DcosctlError REFUSED if masters can't be queried, differ from each other, or differ from the backup
 */
export async function versionsOf(world: World, backup: Manifest, identity: string | undefined): Promise<Versions> {
  const [now, taken] = await Promise.all([versionOfMasters(world), versionsOfBackup(world, backup, identity)])
  const verdict = fitsVersion([now], taken)
  if (verdict.can !== 'no') return { now, taken: taken[0] }
  throw refused(
    `${backup.backup} ${verdict.why}. Both versions must be the same.`,
    `see what it can still restore:  dcosctl backup show ${backup.backup}`,
    'see what the others can restore:  dcosctl backup list',
  )
}

/**
 * Returns the DC/OS version that all masters run.
 * @throws DcosctlError REFUSED if one can't be queried, or they differ
 */
export async function versionOfMasters(world: World): Promise<string> {
  const said = await Promise.all(
    masterNames(world).map(async node => ({ node, version: (await askNode(world, node)).version })),
  )
  const [first] = said
  if (first?.version !== undefined && said.every(({ version }) => version === first.version)) return first.version
  throw refused(
    `The masters run different versions of DC/OS: ${said.map(({ node, version }) => `${node} ${version ?? 'an unknown one'}`).join(', ')}.`,
    'finish the upgrade first; see how:  dcosctl status',
    'apps, jobs and single paths of ZooKeeper can be restored now:  dcosctl restore --help',
  )
}

export const sayVersions = ({ now, taken }: Versions): string =>
  taken === undefined
    ? `The backup doesn't say which version of DC/OS it was taken from. Restore it only if that was ${now}.`
    : `The backup was taken from DC/OS ${now}, the version that the masters run.`
