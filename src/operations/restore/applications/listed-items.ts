// Applications whose servers keep only those items on their disks that ZooKeeper lists. One row describes each. Pure.

import { refusedError } from '../../../base/errors.ts'
import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { capitalize } from '../../../base/text/one-line.ts'
import { type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import { hasMarkers } from '../../../formats/zookeeper/applications.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { warningNote } from '../../../plan/notes.ts'
import { type Risk, riskNote } from '../../../plan/risks.ts'
import type { Application, ApplicationFindings, ApplicationZnodes, RestoredInstallation } from './application.ts'
import { getRestoredZnode, getZnodeName, listMatchingPaths } from './znodes.ts'

export interface ApplicationRow extends Pick<Application, 'id' | 'name' | 'markerPaths' | 'serverZnodePatterns'> {
  /** Further znodes that are named after its servers, also after stopped ones. */
  readonly knownServerPattern?: string
  /** A znode whose data differs in an installation that was set up again. */
  readonly identityPath?: string
  /** If set, an installation that has no such znode has no items to lose. */
  readonly onlyWithPattern?: string
  /** The znodes that list its items. */
  readonly itemPatterns: readonly string[]
  readonly itemNoun: string
  /** Returns the names of the items that such a znode lists. By default it is one item, named as the znode. */
  nameItems?(relativePath: string, bytes: ByteString): readonly string[] | 'unknown'
  /** The `--accept` value for their loss. */
  readonly riskName: string
  /** What its servers do with the items that are no longer listed. */
  readonly ifRemoved: string
  /** What is lost if the data of an item's znode goes back. Without it, that is harmless. */
  readonly ifSetBack?: string
  /** Set if it adds items all the time, so that a whole restore would remove some that its plan has not seen. */
  readonly isAlwaysAdding?: true
  /** How to keep the items' files, before its servers start again. */
  readonly keepFiles: string
  readonly afterwards: string
}

/** False if the live znodes are lost, or are those of another installation. */
export const isLiveKnown = (row: ApplicationRow, { backup, live }: RestoredInstallation): boolean => {
  const [backupId, liveId] = [backup, live].map(znodes => znodes.get(row.identityPath ?? '')?.bytes)
  return hasMarkers(row, live) && (backupId === undefined || backupId === liveId)
}

export const listItemPaths = ({ itemPatterns }: ApplicationRow, znodes: ApplicationZnodes): readonly string[] =>
  itemPatterns.flatMap(pattern => listMatchingPaths(znodes, pattern))

/**
 * Returns the names of the live items that the restore removes, of those that it sets back, and the znodes that it
 * changes without knowing their items. It changes no znode that our credentials may not read.
 */
function findLostItems(row: ApplicationRow, installation: RestoredInstallation) {
  const name = (path: string, bytes: ByteString) => row.nameItems?.(path, bytes) ?? [getZnodeName(path)]
  const [removed, setBack, unknown]: [string[], string[], string[]] = [[], [], []]
  for (const path of listItemPaths(row, installation.live)) {
    const [live, restored] = [installation.live.get(path)?.bytes, getRestoredZnode(installation, path)?.bytes]
    if (live === undefined || live === restored) continue
    const [liveItems, restoredItems] = [name(path, live), restored === undefined ? [] : name(path, restored)]
    if (liveItems === 'unknown' || restoredItems === 'unknown') {
      unknown.push(path)
      continue
    }
    const kept = new Set(restoredItems)
    for (const item of liveItems) (kept.has(item) ? setBack : removed).push(item)
  }
  return { removed, setBack: row.ifSetBack === undefined ? [] : setBack, unknown }
}

function describeLoss(
  row: ApplicationRow,
  installation: RestoredInstallation,
): Pick<Risk, 'description' | 'extent'> | undefined {
  const { name, itemNoun, ifRemoved, ifSetBack, onlyWithPattern: pattern } = row
  const { root, backup, live } = installation
  if (pattern && [backup, live].every(znodes => listMatchingPaths(znodes, pattern).length === 0)) return undefined
  if (!isLiveKnown(row, installation) || installation.isLiveDisputed)
    return {
      extent: 'unknown',
      description: `${name} at ${root} will lack every ${itemNoun} that is newer than the backup. Their number is unknown, since ${installation.isLiveDisputed ? 'the servers disagree about its znodes' : "its znodes are lost or can't be read"}. ${ifRemoved}`,
    }
  const { removed, setBack, unknown } = findLostItems(row, installation)
  const count = (items: readonly string[]) => `${formatCount(items.length, itemNoun)} (${formatShortList(items)})`
  const sentences = omitFalse(
    removed.length > 0 && `${name} at ${root} will lack ${count(removed)}. ${ifRemoved}`,
    setBack.length > 0 && `${name} at ${root} gets older metadata for ${count(setBack)}. ${ifSetBack}`,
    unknown.length > 0 &&
      `${name} at ${root} may lose any ${itemNoun} in ${formatShortList(unknown)}, which dcosctl can't read.${removed.length > 0 ? '' : ` ${ifRemoved}`}`,
  )
  if (sentences.length === 0) return undefined
  return { description: sentences.join(' '), extent: unknown.length > 0 ? 'unknown' : [...removed, ...setBack] }
}

/** @throws DcosctlError REFUSED */
function refuseMergeIntoOther(
  { name, identityPath }: ApplicationRow,
  { root, backup, live, mode }: RestoredInstallation,
): void {
  const [backupId, liveId] = [backup, live].map(znodes => znodes.get(identityPath ?? '')?.bytes)
  if (mode !== 'merge' || backupId === undefined || liveId === undefined || backupId === liveId) return
  throw refusedError(
    `${name} at ${root} was set up again since the backup. A merge would keep its new ${identityPath}, on which the old servers don't start.`,
    suggest`to replace it, use:  --only ${`path:${root}`} --how overwrite`,
  )
}

/** A merge removes no live item, and the state before a deletion lacks none of those that it took. */
const losesNothing = ({ bringsBackAll, mode }: RestoredInstallation): boolean =>
  bringsBackAll === true && mode === 'merge'

/** ZooKeeper can't tell which of these items the servers have deleted from their disks since. */
function describeUndeletedItems(
  row: ApplicationRow,
  { root, backup }: RestoredInstallation,
  returningPaths: readonly string[],
): ApplicationFindings {
  if (returningPaths.length === 0) return {}
  const items = returningPaths.flatMap(path => {
    const names = row.nameItems?.(path, backup.get(path)?.bytes ?? '')
    return names === undefined || names === 'unknown' ? [getZnodeName(path)] : names
  })
  const text = `${row.name} at ${root} lists ${formatCount(items.length, row.itemNoun)} again (${formatShortList(items)}). If it has run since the deletion, it may have deleted their files, which no restore of ZooKeeper brings back.`
  return { notes: [warningNote(text, 'items that come back', [root])], followUps: [row.afterwards] }
}

function assessInstallation(row: ApplicationRow, installation: RestoredInstallation): ApplicationFindings {
  refuseMergeIntoOther(row, installation)
  const { root, live, backup, covers } = installation
  const loss = losesNothing(installation) ? undefined : describeLoss(row, installation)
  const keepFiles = `to keep the files of such ${row.itemNoun}s, ${row.keepFiles}`
  if (loss === undefined) {
    const returningPaths = listItemPaths(row, backup).filter(path => covers(path) && !live.has(path))
    if (installation.bringsBackAll) return describeUndeletedItems(row, installation, returningPaths)
    const bringsBack = returningPaths.length > 0
    const note = `${row.name} at ${root} gets back ${row.itemNoun}s that it lacks now. If their znodes were lost by accident, it must be stopped until then, and those that are newer than the backup stay lost. ${row.ifRemoved} ${capitalize(keepFiles)}.`
    return { notes: omitFalse(bringsBack && warningNote(note, 'items that come back', [root])) }
  }
  const merge = shell`--only ${`path:${root}`} --how merge`
  const suggestions = omitFalse<Suggestion>(
    isLiveKnown(row, installation) &&
      suggest`to lose nothing, restore other paths one by one, and add only what ${row.name} lacks:  ${merge}`,
    keepFiles,
    suggest`to accept the loss, add:  --accept ${row.riskName}`,
  )
  const risk = { name: row.riskName, scope: `at ${root}`, ...loss, suggestions }
  return {
    notes: [riskNote(risk), `Before ${row.name} starts again: ${keepFiles}.`],
    risks: [risk],
    followUps: [row.afterwards],
  }
}

export const toApplication = (row: ApplicationRow): Application => ({
  id: row.id,
  name: row.name,
  markerPaths: row.markerPaths,
  znodes: [
    ...row.markerPaths,
    ...row.serverZnodePatterns,
    ...row.itemPatterns,
    ...[row.knownServerPattern, row.identityPath, row.onlyWithPattern].flatMap(pattern => pattern ?? []),
  ],
  serverZnodePatterns: row.serverZnodePatterns,
  nameServer: getZnodeName,
  riskNames: [row.riskName],
  mustBeStopped: {
    reason: `It keeps only the ${row.itemNoun}s that these znodes list.`,
    isNeeded: installation =>
      (row.isAlwaysAdding === true && installation.mode === 'whole') || describeLoss(row, installation) !== undefined,
    showsServers: installation => isLiveKnown(row, installation),
    listServersToAsk: ({ backup }) => [
      ...new Set([
        ...row.serverZnodePatterns
          .flatMap(pattern => listMatchingPaths(backup, pattern))
          .filter(path => backup.get(path)?.isEphemeral)
          .map(getZnodeName),
        ...(row.knownServerPattern ? listMatchingPaths(backup, row.knownServerPattern).map(getZnodeName) : []),
      ]),
    ],
  },
  assess: installations => installations.map(installation => assessInstallation(row, installation)),
})
