// Plans restores that have only ZooKeeper's client port: by path, or of everything into an empty ensemble.

import { errorMessage, refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { prefixSuggestion, type ShellCommand, type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { getChroot } from '../../cluster/config/connect.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { listTopLevelZnodes } from '../../cluster/discovery/zookeeper/top-znodes.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { formatChroot } from '../../formats/zookeeper/chroot.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { addNotes, listNote } from '../../plan/notes.ts'
import { getBackupChroot } from '../../store/restorable.ts'
import { type RestorePlanner, rejectInapplicableRestoreOptions } from './options.ts'
import { planSubtreeRestore } from './subtree/plan-subtree.ts'

/** @param topLevelZnodeNames what `listTopLevelZnodes` returns */
type PlannerWithTop = (topLevelZnodeNames: readonly string[] | undefined) => RestorePlanner

/** Makes a plan begin with the servers and what they hold. Nothing else tells the operator that they are the right ones. */
const withServersShown =
  (createPlanner: PlannerWithTop): RestorePlanner =>
  async (ctx, manifest, options) => {
    const topLevelZnodeNames = await listTopLevelZnodes(ctx)
    const plan = await createPlanner(topLevelZnodeNames)(ctx, manifest, options)
    const serverStatusLines = await Promise.all(ctx.file.masters.map(server => describeServer(ctx, server)))
    const summaryRows = [...serverStatusLines, describeTop(formatChroot(getChroot(ctx.file)), topLevelZnodeNames)]
    return addNotes(plan, [
      listNote('change', "Make sure that these are the right servers: dcosctl can't identify them", summaryRows),
    ])
  }

/** Plans `--only path:…`. The run creates a missing chroot for its lock, and a merge would then leave it open and empty. */
export const planPathRestoreBelowChroot: RestorePlanner = withServersShown(
  liveTop => (ctx, backup, options) =>
    planSubtreeRestore(ctx, backup, options.how === 'merge' && !liveTop ? { ...options, how: 'overwrite' } : options),
)

/** Plans `--only zookeeper` as a restore of the path `/`. Running servers can't be given other files this way. */
export const planRestoreIntoEmptyEnsemble: RestorePlanner = withServersShown(
  (topLevelZnodeNames = []) =>
    async (ctx, manifest, options) => {
      rejectInapplicableRestoreOptions(options, ['into', 'node'])
      const commandPrefix = shell`dcosctl restore ${manifest.backup} --only path:`
      const oldChroot = getBackupChroot(manifest)
      const currentChroot = getChroot(ctx.file)
      if (oldChroot !== currentChroot)
        throw refusedError(
          `${manifest.backup} holds what was below ${formatChroot(oldChroot)}, and ${ctx.file.cluster.name} now begins at ${formatChroot(currentChroot)}.`,
          ...suggestRestoresBetweenChroots(commandPrefix, oldChroot, currentChroot, options.otherCluster !== undefined),
        )
      if (topLevelZnodeNames.length > 0)
        throw refusedError(
          `Through the client port, all of ZooKeeper is restored only into an empty ensemble, and this one has ${formatShortList(topLevelZnodeNames.map(toPrintableLine))}.`,
          suggest`if a restore was interrupted, see how to go on:  dcosctl status`,
          suggest`create what is missing:  ${commandPrefix}/ --plan`,
          suggest`or also undo what has changed since:  ${commandPrefix}/ --how mirror --plan`,
        )
      return planSubtreeRestore(ctx, manifest, { ...options, scope: { kind: 'path', path: '/' }, how: 'overwrite' })
    },
)

/** First suggests what leaves each znode at its path on the server, if one chroot is below the other. */
function suggestRestoresBetweenChroots(
  restoreCommandPrefix: ShellCommand,
  backupChroot: string,
  currentChroot: string,
  isOfOtherCluster: boolean,
): readonly Suggestion[] {
  const moveHint = suggest`put all of it below ${formatChroot(currentChroot)}:  ${restoreCommandPrefix}/ --plan`
  // Where it was may be where production still runs.
  if (isOfOtherCluster) return [moveHint]
  if (currentChroot.startsWith(`${backupChroot}/`))
    return [
      suggest`if it has ${currentChroot}, restore only that:  ${restoreCommandPrefix}${currentChroot.slice(backupChroot.length)} --into / --plan`,
      prefixSuggestion('or ', moveHint),
    ]
  if (backupChroot.startsWith(`${currentChroot}/`))
    return [
      suggest`put it where it was:  ${restoreCommandPrefix}/ --into ${backupChroot.slice(currentChroot.length)} --plan`,
      prefixSuggestion('or ', moveHint),
    ]
  return [`to put it where it was, end the connection string with ${backupChroot}`, prefixSuggestion('or ', moveHint)]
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

function describeTop(chroot: string, names: readonly string[] | undefined): string {
  if (!names) return `${chroot} does not exist, and is created; anybody may write to it until / is restored`
  return names.length === 0 ? `${chroot} is empty` : `${chroot} holds ${formatShortList(names.map(toPrintableLine))}`
}
