// Reads the paths that a restore by path was given, and refuses those that are never restored.

import { refusedError, usageError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { isRestorablePath } from '../../../clients/zookeeper/protected-paths.ts'
import { getChroot } from '../../../cluster/config/connect.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeRestore } from '../../../plan/actions/restore.ts'
import { refuseMesosLogMembers } from '../applications/mesos.ts'
import { type RestoreOptions, rejectInapplicableRestoreOptions } from '../options.ts'

/**
 * Returns the paths of `--only` and `--into`.
 * @throws DcosctlError USAGE; REFUSED for a path that is never restored
 */
export function parseSubtreePaths(
  ctx: ClusterContext,
  options: RestoreOptions,
  sourceChroot = getChroot(ctx.file),
): Pick<SubtreeRestore, 'path' | 'into'> {
  const { scope } = options
  if (scope.kind !== 'path') throw new TypeError(`asked to plan ${scope.kind}`)
  rejectInapplicableRestoreOptions(options, ['node'])
  const path = validateZnodePath('--only path:', scope.path)
  const into = options.into === undefined ? path : validateZnodePath('--into ', options.into)
  refuseProtectedPaths(path, into, sourceChroot, getChroot(ctx.file))
  return { path, into }
}

/**
 * Validates a znode path, and returns it without a trailing slash. Rejects the common mistakes among those that
 * apache/zookeeper PathUtils.validatePath refuses.
 */
function validateZnodePath(flagText: string, path: string): string {
  const trimmed = path.length > 1 ? path.replace(/\/$/, '') : path
  const segments = trimmed.split('/').slice(1)
  const isInvalidPath =
    !trimmed.startsWith('/') || (trimmed !== '/' && segments.some(name => name === '' || name === '.' || name === '..'))
  if (!isInvalidPath) return trimmed
  throw usageError(`${flagText}${path} is not the path of a znode.`, suggest`for example:  --only path:/marathon/state`)
}

function refuseProtectedPaths(sourcePath: string, targetPath: string, ...sourceTargetChroots: readonly string[]): void {
  for (const [sideIndex, checkedPath] of [sourcePath, targetPath].entries()) {
    const znodeKey = pathToByteString(checkedPath)
    refuseMesosLogMembers(checkedPath)
    if (checkedPath !== '/' && !isRestorablePath(znodeKey, sourceTargetChroots[sideIndex]))
      throw refusedError(
        `${checkedPath} is ${checkedPath.startsWith('/dcosctl') ? "dcosctl's own" : "the ZooKeeper server's own"}, and is never restored.`,
      )
  }
}
