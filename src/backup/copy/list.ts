// Implements `backup list`: shows the backups of one store, and how the other stores differ.

import { errorMessage } from '../../base/errors.ts'
import { mapParallel } from '../../base/parallel.ts'
import { formatShortList } from '../../base/text/format.ts'
import {
  prefixSuggestion,
  type Suggestion,
  suggest,
  toFlags,
  whileSuggestingStore,
} from '../../base/text/suggestion.ts'
import { defaultWrapColumns, formatBulletPoints, wrapReportLine, wrapText } from '../../base/text/wrap.ts'
import { mainStoreName } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import {
  addTryOtherStoreSuggestions,
  getContextForStore,
  listCopyStoreNames,
  toStoreFlag,
} from '../../cluster/context/stores.ts'
import { assessBackup } from '../../store/assessment.ts'
import type { BackupListing } from '../../store/catalog.ts'
import { findVersionedBucketUndeleteHint } from '../../store/deleted-backups.ts'
import { maxConcurrentStoreRequests } from '../../store/read-manifest.ts'
import { wasBackupRemovedOnPurpose } from '../../store/removed.ts'
import { describeBackupsKeptInDoubt } from '../prune/kept-in-doubt.ts'
import { formatBackupTable } from '../read/report.ts'
import { fetchMasterDcosVersions } from '../read/versions-of-masters.ts'
import { getRetentionRulesIfConfigured, listBackupsInStore } from './copy.ts'
import { type CopyState, toBackupListJson } from './list-json.ts'
import { findMissingBackups } from './missing.ts'

/**
 * Builds the output of `backup list`.
 * @param only the name of a store; if given, no other store is queried
 * @throws StoreError, DcosctlError
 */
export async function buildBackupListReport(ctx: ClusterContext, only: string | undefined) {
  const store = await getContextForStore(ctx, only).store()
  const [mainListing, running, ...copyStoreListings] = await Promise.all([
    listBackupsInStore(ctx, only).catch(error => Promise.reject(addTryOtherStoreSuggestions(ctx, only, error))),
    fetchMasterDcosVersions(ctx),
    ...(only === undefined ? listCopyStoreNames(ctx) : []).map(async storeName => ({
      name: storeName,
      listing: await listBackupsInStore(ctx, storeName).catch(errorMessage),
    })),
  ])
  const now = new Date()
  const backups = { ...mainListing, assessed: mainListing.assessed.map(backup => assessBackup(backup, { running })) }
  const listMissingNames = (sourceListing: BackupListing, destListing: BackupListing) =>
    findMissingBackups(sourceListing, destListing, getRetentionRulesIfConfigured(ctx), now).map(({ backup }) => backup)
  const copyStoreStates = await Promise.all(
    copyStoreListings.map(async ({ name, listing }): Promise<CopyState> => {
      if (typeof listing === 'string') return { name, unknown: listing }
      const onlyThere = listMissingNames(listing, backups)
      const wasRemovedFlags = await mapParallel(onlyThere, maxConcurrentStoreRequests, backupName =>
        wasBackupRemovedOnPurpose(store, ctx.file.cluster.name, backupName),
      )
      const removed = onlyThere.filter((_, backupIndex) => wasRemovedFlags[backupIndex])
      return { name, backups: listing.assessed.length, missing: listMissingNames(backups, listing), onlyThere, removed }
    }),
  )
  const undeleteHint = backups.assessed.length === 0 ? await findVersionedBucketUndeleteHint(store) : undefined
  const undeleteHintLines = undeleteHint ? [undeleteHint.message, ...formatBulletPoints([undeleteHint.suggestion])] : []
  const reportText = [
    ...(await whileSuggestingStore(toStoreFlag(only), () => [
      formatBackupTable(backups, now),
      ...describeBackupsKeptInDoubt(backups, now).flatMap(wrapReportLine),
    ])),
    ...undeleteHintLines,
    ...copyStoreStates.flatMap(formatCopyState),
  ].join('\n')
  return { text: reportText, json: toBackupListJson(store.where, backups, copyStoreStates), error: undefined }
}

function formatCopyState(copyState: CopyState): readonly Suggestion[] {
  const wrapIndented = (sentence: string) => wrapText(sentence, defaultWrapColumns, '  ')
  if ('unknown' in copyState) return wrapIndented(`Store ${copyState.name} can't be read: ${copyState.unknown}`)
  const { name, backups: backupCount, missing: missingNames, onlyThere, removed: removedFromMain } = copyState
  const backupsMissingInMain = onlyThere.filter(backupName => !removedFromMain.includes(backupName))
  const formatGapLines = (storeName: string, missingBackupNames: readonly string[], sourceStoreName?: string) =>
    missingBackupNames.length === 0
      ? []
      : [
          ...wrapIndented(`Store ${storeName} lacks a good copy of ${formatShortList(missingBackupNames)}`),
          prefixSuggestion('  ', suggest`fill the gap:  dcosctl backup copy ${toFlags({ from: sourceStoreName })}`),
        ]
  return [
    `Backups in store ${name}: ${backupCount}`,
    ...formatGapLines(name, missingNames),
    ...formatGapLines(mainStoreName, backupsMissingInMain, name),
    ...(removedFromMain.length > 0
      ? wrapIndented(`Removed from ${mainStoreName}, but still in ${name}: ${formatShortList(removedFromMain)}`)
      : []),
  ]
}
