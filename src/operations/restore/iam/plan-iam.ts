// Plans the restore of the IAM database.

import { buildRestoreIamPlan } from '../../../../runbooks/restore-iam.ts'
import { pinFirstBackupObjectOfKind } from '../../../backup/read/pinned-object.ts'
import { errorMessage } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { getGateTimeouts } from '../../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { buildNodeLogsCommand } from '../../../cluster/dcos/units.ts'
import type { IamDumpSummary } from '../../../formats/iam-dump.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { toLoss } from '../../../plan/losses.ts'
import { changeNote, lossNote, type Note, stopNote, wayBackNote } from '../../../plan/notes.ts'
import { riskNote } from '../../../plan/risks.ts'
import type { NodeName } from '../../../plan/types.ts'
import { compareByName, describeNamedDifferences, formatNames, toNamedLoss } from '../compare-by-name.ts'
import { type RestorePlanner, rejectInapplicableRestoreOptions } from '../options.ts'
import { unsavedIamAcceptFlagValue } from '../trusted-backup.ts'
import { formatRestoreVersionNote, requireMatchingDcosVersion } from '../versions.ts'
import { listDifferentTables, summarizeBackedUpIam, summarizeCurrentIam } from './dumps.ts'

export const planIamRestore: RestorePlanner = async (ctx, manifest, restoreOptions) => {
  rejectInapplicableRestoreOptions(restoreOptions, ['at', 'into', 'node'])
  const { source } = pinFirstBackupObjectOfKind((await ctx.store()).where, manifest, 'iam-database', restoreOptions)
  const dcosVersions = await requireMatchingDcosVersion(ctx, manifest, restoreOptions.identity)
  const backupDumpSummary = await summarizeBackedUpIam(ctx, source)
  const { node, liveDump: liveSummary } = await findMasterWithDatabase(ctx)
  const skipsDump = 'reason' in liveSummary
  return buildRestoreIamPlan({
    cluster: ctx.file.cluster,
    masters: listMasterNames(ctx),
    node,
    source,
    skipsDump,
    timeouts: getGateTimeouts(ctx.file),
    accepted: restoreOptions.accepted,
    notes: omitFalse<Note>(
      ...previewIamRestore(manifest.started, backupDumpSummary, liveSummary),
      formatRestoreVersionNote(dcosVersions),
      stopNote(
        'Bouncer and Admin Router are restarted on one master at a time. Requests through that master fail meanwhile. Tasks keep running.',
      ),
      !skipsDump && wayBackNote(`The current database is first saved on ${node}, in a file that only root can read.`),
    ),
  })
}

/** Returns the first master through which the database can be dumped, or else the first master and its error. */
async function findMasterWithDatabase(
  ctx: ClusterContext,
): Promise<{ readonly node: NodeName; readonly liveDump: IamDumpSummary | { readonly reason: string } }> {
  let firstFailure: { readonly node: NodeName; readonly liveDump: { readonly reason: string } } | undefined
  for (const node of listMasterNames(ctx)) {
    try {
      return { node, liveDump: await summarizeCurrentIam(ctx, node) }
    } catch (error) {
      firstFailure ??= { node, liveDump: { reason: errorMessage(error).replace(/\.$/, '') } }
    }
  }
  if (!firstFailure) throw new Error('a cluster has at least one master')
  return firstFailure
}

/** Describes what the restore would change. It names users and tables, and shows no values. */
function previewIamRestore(
  backupStartedAt: string,
  backupDumpSummary: IamDumpSummary,
  liveSummary: IamDumpSummary | { readonly reason: string },
): readonly Note[] {
  const summaryNote = lossNote(
    `The dump is from ${backupStartedAt}: ${formatCount(backupDumpSummary.rowHashByUid.size, 'user')}, counting service accounts. Every change to users, passwords and permissions since then is lost.`,
    'reason' in liveSummary ? [toNamedLoss('user', 'unknown')] : [],
  )
  if ('reason' in liveSummary)
    return [
      summaryNote,
      riskNote({
        name: unsavedIamAcceptFlagValue,
        extent: 'unknown',
        topic: 'way-back',
        description: `The current IAM database can't be dumped, so it is replaced WITHOUT being saved: ${liveSummary.reason}.`,
        ways: [suggest`unless the database is lost or damaged, see why:  ${buildNodeLogsCommand('iamDatabase')}`],
      }),
    ]
  const otherChangedTables = listDifferentTables(backupDumpSummary, liveSummary).filter(table => table !== 'users')
  return omitFalse<Note>(
    summaryNote,
    `The database now has ${formatCount(liveSummary.rowHashByUid.size, 'user')}.`,
    ...describeUsers(backupDumpSummary, liveSummary),
    otherChangedTables.length > 0 && changeNote(`Other tables that change: ${formatNames(otherChangedTables)}.`),
    backupDumpSummary.signingKeyHash !== liveSummary.signingKeyHash &&
      changeNote('The backup has another key for signing login tokens, so everybody must log in again.'),
  )
}

/** Somebody may have deleted a user on purpose, so each one that returns is named. An empty database has lost them all. */
function describeUsers(backedUp: IamDumpSummary, live: IamDumpSummary): readonly Note[] {
  const differences = compareByName(backedUp.rowHashByUid, live.rowHashByUid)
  const { added, lost, changed } = differences
  if (added.length === 0 || live.rowHashByUid.size === 0) return describeNamedDifferences(differences, 'user')

  const returningNote = {
    ...lossNote(`${formatCount(added.length, 'deleted user')} can log in again`, [
      toLoss('the return of deleted users', added),
    ]),
    items: added.map(name => formatNames([name])),
  }
  const others = lost.length + changed.length > 0 ? describeNamedDifferences({ added: [], lost, changed }, 'user') : []
  return [returningNote, ...others]
}
