// Plans restores that have only ZooKeeper's client port: by path, or of everything into an empty ensemble.

import { errorMessage, refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format-list.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { listTopLevelZnodes } from '../../cluster/discovery/top-znodes.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper-server.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { type RestorePlanner, rejectInapplicableRestoreOptions } from './options.ts'
import { getBackupChroot } from './other-members.ts'
import { planSubtreeRestore } from './subtree/plan-subtree.ts'

/** Plans `--only path:…`. The run creates a missing chroot for its lock, and a merge would then leave it open and empty. */
export const planPathRestoreBelowChroot: RestorePlanner = async (ctx, backup, options) => {
  const isMissing = options.how === 'merge' && (await listTopLevelZnodes(ctx)) === undefined
  return planSubtreeRestore(ctx, backup, isMissing ? { ...options, how: 'overwrite' } : options)
}

/** True if a copy through the API has only the znodes of a new server, or only its chroot. */
function isCopyOfEmptyTree(backup: Manifest): boolean {
  const content = backup.objects.find(object => hasObjectKind(object, 'zookeeper-znodes'))?.content
  const ofNewServer = content?.serverVersion.startsWith('3.4.') ? 3 : 4
  return content !== undefined && content.znodes <= (getBackupChroot(backup) === '/' ? ofNewServer : 1)
}

/** Plans `--only zookeeper` as a restore of the path `/`. Running servers can't be given other files this way. */
export const planRestoreIntoEmptyEnsemble: RestorePlanner = async (ctx, backup, options) => {
  rejectInapplicableRestoreOptions(options, ['into', 'node'])
  const byPath = `dcosctl restore ${backup.backup} --only path:`
  const [then, now] = [getBackupChroot(backup), ctx.file.connect?.chroot ?? '/']
  if (then !== now)
    throw refusedError(
      `${backup.backup} holds what was below ${then}, and ${ctx.file.cluster.name} now begins at ${now}.`,
      then === '/'
        ? `restore that part of it:  ${byPath}${shellQuoteIfNeeded(now)} --into / --plan`
        : `if the data is to be there:  ${byPath}/${now === '/' ? ` --into ${shellQuoteIfNeeded(then)}` : ''} --plan`,
    )
  if (isCopyOfEmptyTree(backup))
    throw refusedError(
      `${backup.backup} holds no application's data. It may have been taken after the loss.`,
      'choose an earlier one:  dcosctl backup list',
    )
  const top = (await listTopLevelZnodes(ctx)) ?? []
  if (top.length > 0)
    throw refusedError(
      `Through the client port, all of ZooKeeper is restored only into an empty ensemble, and this one has ${formatShortList(top.map(toPrintableLine))}.`,
      'if a restore was interrupted, see how to go on:  dcosctl status',
      `create what is missing:  ${byPath}/ --plan`,
      `or also undo what has changed since:  ${byPath}/ --how mirror --plan`,
    )
  return planSubtreeRestore(ctx, backup, { ...options, only: { what: 'path', path: '/' }, how: 'overwrite' })
}

/** Makes a plan begin with the servers and what they hold. Nothing else tells the operator that they are the right ones. */
export const withServersShown =
  (planner: RestorePlanner): RestorePlanner =>
  async (ctx, backup, options) => {
    const plan = await planner(ctx, backup, options)
    const servers = await Promise.all(ctx.file.masters.map(server => describeServer(ctx, server)))
    const lines = [...servers, describeTop(ctx.file.connect?.chroot ?? '/', await listTopLevelZnodes(ctx))]
    return {
      ...plan,
      summary: { title: "Make sure that these are the right servers: dcosctl can't identify them", lines },
    }
  }

const describeServer = (
  ctx: ClusterContext,
  { name, address }: { readonly name: string; readonly address: string },
): Promise<string> =>
  fetchZookeeperState(ctx, name).then(
    ({ mode, version = '?', znodes = '?', zxid }) =>
      `${address}: ${mode}, ${version}, ${znodes} znodes at zxid ${formatHex(zxid)}`,
    (error: unknown) => `${address}: ${toPrintableLine(errorMessage(error))}`,
  )

function describeTop(root: string, top: readonly string[] | undefined): string {
  if (!top) return `${root} does not exist, and is created; anybody may write to it until / is restored`
  return top.length === 0 ? `${root} is empty` : `${root} holds ${formatShortList(top.map(toPrintableLine))}`
}
