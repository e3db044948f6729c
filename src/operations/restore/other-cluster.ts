// Restores ZooKeeper from another cluster's backup, such as production's into staging. That cluster's store is only read.

import { DcosctlError, usageError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { changeSuggestedCommand, getSuggestedArgs, shell, suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { toUserFacingError } from '../../cluster/context/operator-error.ts'
import { getContextForOtherCluster } from '../../cluster/context/stores.ts'
import { isAtOrBelow } from '../../formats/zookeeper/znode-path.ts'
import { nodeNamePattern } from '../../plan/facts/node-name.ts'
import type { Risk } from '../../plan/risks.ts'
import { isBackupId, manifestFileName } from '../../store/manifest.ts'
import { readManifest } from '../../store/read-manifest.ts'
import type { Store } from '../../store/store.ts'
import type { RestoreOptions } from './options.ts'
import { getRestoreStrategyForClusterKind } from './zookeeper/strategy.ts'

export const otherClusterRisk = 'other-cluster'

export const describeOtherClusterRisk = (otherClusterName: string, ownClusterName: string): Risk => ({
  name: otherClusterRisk,
  extent: [otherClusterName],
  description: `${ownClusterName} gets data of ${otherClusterName}, with the passwords and addresses in it. Applications that read them may connect to the servers of ${otherClusterName}.`,
})

/**
 * Returns a context in which the other cluster's backups are found and verified as if they were this one's.
 * @throws DcosctlError USAGE, or CHECK_FAILED if the store has no backup of it
 */
export async function openBackupsOfOtherCluster(
  ctx: ClusterContext,
  otherClusterName: string,
  backupName: string,
  { scope, into: intoPath }: Pick<RestoreOptions, 'scope' | 'into'>,
): Promise<ClusterContext> {
  const { kind: scopeKind } = scope
  const { hasIdentityInTree } = getRestoreStrategyForClusterKind(ctx)
  if (!nodeNamePattern.test(otherClusterName) || otherClusterName === ctx.file.cluster.name)
    throw usageError('--from takes the name of another cluster.', 'for a backup of this one, leave it out')
  if (scopeKind !== 'path' && (scopeKind !== 'zookeeper' || hasIdentityInTree))
    throw usageError(
      `--from can't be used with --only ${scopeKind} here: ${ctx.file.cluster.name} would lose its identity.`,
      suggest`restore a part of ZooKeeper:  --only path:/PATH`,
    )
  if (scope.kind === 'path' && hasIdentityInTree) refuseIdentityZnodes(intoPath ?? scope.path, ctx.file.cluster.name)
  const otherCtx = getContextForOtherCluster(ctx, otherClusterName)
  const id = await findClusterId(await otherCtx.store(), otherClusterName, backupName)
  return { ...otherCtx, file: { ...otherCtx.file, cluster: { ...otherCtx.file.cluster, name: otherClusterName, id } } }
}

/** The znodes that say which cluster of DC/OS this is, which masters it has, and whose tasks run on it. */
const identityZnodes: readonly string[] = [
  '/cluster-id',
  '/cockroach',
  '/etcd',
  '/marathon/state/framework-id',
  '/metronome/state/framework-id',
]

function refuseIdentityZnodes(destinationPath: string, clusterName: string): void {
  const targetPath = destinationPath.replace(/(?<=.)\/$/, '')
  const hitIdentityPaths = identityZnodes.filter(path => isAtOrBelow(path, targetPath) || isAtOrBelow(targetPath, path))
  if (hitIdentityPaths.length === 0) return
  throw usageError(
    `--from can't write to ${targetPath}: ${clusterName} must keep its own ${formatFullList(hitIdentityPaths)}.`,
    suggest`restore only your application's part:  --only path:/PATH`,
    suggest`or make a copy elsewhere:  --into /PATH`,
  )
}

/** Returns the id in the named backup, else in the newest one that can be read. */
async function findClusterId(store: Store, clusterName: string, wantedId: string): Promise<string> {
  const backupIds: string[] = []
  for await (const { key: objectKey } of store.list(`${clusterName}/`)) {
    const [, listedBackupId = '', objectName] = objectKey.split('/')
    if (isBackupId(listedBackupId) && objectName === manifestFileName) backupIds.push(listedBackupId)
  }
  for (const candidate of [...backupIds.filter(id => id === wantedId), ...backupIds.toSorted().toReversed()]) {
    const manifestResult = await readManifest(store, clusterName, candidate)
    if ('manifest' in manifestResult) return manifestResult.manifest.cluster.id
  }
  throw new DcosctlError('CHECK_FAILED', {
    what: `There is no backup of ${clusterName} in ${store.where}.`,
    state: 'Nothing was changed.',
    next: [suggest`name its store in the cluster file:  restoreFrom: { ${clusterName}: { s3: { bucket: NAME } } }`],
  })
}

/** Makes the suggested commands fit: `restore` gets `--from`, and `backup` would act on this cluster's own backups. */
export function adaptSuggestionsToOtherCluster(error: unknown, otherClusterName: string): unknown {
  const userFacingError = toUserFacingError(error)
  if (!(userFacingError instanceof DcosctlError)) return error
  const isDcosctlCommand = ([program, subcommand]: readonly string[], wantedSubcommand: string): boolean =>
    program === 'dcosctl' && subcommand === wantedSubcommand
  const addFromFlag = (suggestedArgs: readonly string[]): readonly string[] =>
    isDcosctlCommand(suggestedArgs, 'restore') && suggestedArgs[2]?.startsWith('-') === false
      ? suggestedArgs.toSpliced(3, 0, ...shell`--from ${otherClusterName}`.args)
      : suggestedArgs
  return userFacingError.withSuggestions(
    userFacingError.next
      .filter(suggestion => !isDcosctlCommand(getSuggestedArgs(suggestion), 'backup'))
      .map(suggestion => changeSuggestedCommand(suggestion, addFromFlag)),
  )
}
