// Checks that the masters run the DC/OS version of the backup.

import { readBackupDcosVersions } from '../../backup/read/version-of-backup.ts'
import { refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import type { Manifest } from '../../store/manifest.ts'
import { checkDcosVersionAllowsRestore } from '../../store/restorable.ts'

interface CurrentAndBackupDcosVersions {
  readonly now: string
  /** The DC/OS version that the backup was taken from; undefined if it doesn't say. */
  readonly backupVersion: string | undefined
}

/**
 * Returns the DC/OS versions of the masters and of the backup.
 * @throws DcosctlError REFUSED if masters can't be queried, differ from each other, or differ from the backup
 */
export async function requireMatchingDcosVersion(
  ctx: ClusterContext,
  manifest: Manifest,
  identity: string | undefined,
): Promise<CurrentAndBackupDcosVersions> {
  const [now, taken] = await Promise.all([getMastersDcosVersion(ctx), readBackupDcosVersions(ctx, manifest, identity)])
  const versionVerdict = checkDcosVersionAllowsRestore([now], taken)
  if (versionVerdict.can !== 'no') return { now, backupVersion: taken[0] }
  throw refusedError(
    `${manifest.backup} ${versionVerdict.why}. Both versions must be the same.`,
    suggest`see what it can still restore:  dcosctl backup show ${manifest.backup}`,
    suggest`see what the others can restore:  dcosctl backup list`,
  )
}

/**
 * Returns the DC/OS version that all masters run.
 * @throws DcosctlError REFUSED if one can't be queried, or they differ
 */
export async function getMastersDcosVersion(ctx: ClusterContext): Promise<string> {
  const versions = await Promise.all(
    listMasterNames(ctx).map(async node => ({ node, version: (await fetchNodeStatus(ctx, node)).version })),
  )
  const [first] = versions
  if (first?.version !== undefined && versions.every(({ version }) => version === first.version)) return first.version
  throw refusedError(
    `The masters run different versions of DC/OS: ${versions.map(({ node, version }) => `${node} ${version ?? 'an unknown one'}`).join(', ')}.`,
    suggest`finish the upgrade first; see how:  dcosctl status`,
    suggest`apps, jobs and single paths of ZooKeeper can be restored now:  dcosctl restore --help`,
  )
}

export const formatRestoreVersionNote = ({ now, backupVersion }: CurrentAndBackupDcosVersions): string =>
  backupVersion === undefined
    ? `The backup doesn't say which version of DC/OS it was taken from. Restore it only if that was ${now}.`
    : `The backup was taken from DC/OS ${now}, the version that the masters run.`
