// BookKeeper. A bookie deletes each ledger that has no znode (apache/bookkeeper ScanAndCompareGarbageCollector), and a
// new ledger's id is the number of a sequential znode (LongZkLedgerIdGenerator).

import { applicationLayouts } from '../../../formats/zookeeper/applications.ts'
import type { Application, ApplicationFindings, ApplicationZnodes, RestoredInstallation } from './application.ts'
import { type ApplicationRow, isLiveKnown, listItemPaths, toApplication } from './listed-items.ts'
import { getRestoredZnode, joinZnodePath, listMatchingPaths } from './znodes.ts'

const cookies = 'cookies/*'

const toLedgerId = (relativePath: string): bigint => BigInt(relativePath.replaceAll(/\D/g, ''))

const row: ApplicationRow = {
  ...applicationLayouts.bookkeeper,
  serverZnodePatterns: ['available/*', 'available/readonly/*'],
  knownServerPattern: cookies,
  identityPath: 'INSTANCEID',
  // The hierarchical, the long and the flat layout.
  itemPatterns: ['##/####/L####', '###/####/####/####/L####', 'L##########'],
  itemNoun: 'ledger',
  nameItems: path => [String(toLedgerId(path))],
  riskName: 'lose-ledgers',
  ifRemoved: 'The bookies delete such ledgers from their disks. After that, no restore brings them back.',
  ifSetBack: 'Entries that have gone to other bookies since are lost.',
  isAlwaysAdding: true,
  keepFiles:
    "copy each bookie's ledger and journal folders, or start it with gcWaitTime=31536000000, minorCompactionInterval=0 and majorCompactionInterval=0",
  afterwards:
    'Start the bookies, then their clients. If one ends because its cookie is lost, move its folders aside, so that it starts as a new one.',
}

const longCounters = 'idgen-long/*'
/** The number of ids that a counter skips if the last id in use is known, and if it is not. */
const idsPastLive = 1000
const idsPastUnknown = 1_000_000
/** A counter's highest value. There, BookKeeper goes over to a new counter by itself. */
const maxCounter = 2 ** 31 - 1

/** Only the lower 32 bits of a ledger's id come from the counter. */
const findNextUnusedId = (znodes: ApplicationZnodes): number =>
  listItemPaths(row, znodes).reduce((next, ledger) => Math.max(next, Number(toLedgerId(ledger) % 2n ** 32n) + 1), 0)

/**
 * In the flat layout, the root znode is the counter (FlatLedgerManagerFactory). Its value is not read, so the highest
 * ledger id stands in for it.
 */
function advanceFlatLedgerIds(installation: RestoredInstallation): ApplicationFindings {
  const { root, backup, live, mode, covers } = installation
  const [backupNext, liveNext] = [findNextUnusedId(backup), findNextUnusedId(live)]
  if (!covers('')) return {}
  if (mode === 'whole' && root === '/') return {}
  // Only a whole restore can take a counter back, so any other leaves one alone that is far enough.
  if (mode !== 'whole' && isLiveKnown(row, installation) && liveNext >= backupNext) return {}

  const counter = Math.min(maxCounter, Math.max(backupNext, liveNext) + idsPastUnknown)
  return {
    edits: { set: [{ path: root, data: '', counter }] },
    notes: [
      `BookKeeper at ${root}: the next ledger id is at least ${counter}, ${idsPastUnknown} past the highest known one.`,
    ],
  }
}

/** A new ledger with the id of a lost one would get that one's entries from the bookies' disks. */
function advanceLedgerIds(installation: RestoredInstallation): ApplicationFindings {
  const { root, backup, live, mode, covers } = installation
  if (backup.get('LAYOUT')?.text?.includes('Flat')) return advanceFlatLedgerIds(installation)

  const path = findCounterPath(installation)
  if (!covers(path) || !backup.has('LAYOUT')) return {}

  const backupNext = backup.get(path)?.counter ?? 0
  const liveNext = live.get(path)?.counter
  // A live counter that is behind the backup's has been lost and created again, so it does not tell the last id.
  const isKnown = isLiveKnown(row, installation) && (liveNext ?? 0) >= backupNext
  // Only a whole restore can take a counter back, and only one that has been used.
  if (isKnown && mode !== 'whole') return {}
  if (isKnown && !liveNext) return {}

  const usedNext = Math.max(findNextUnusedId(live), backupNext, liveNext ?? 0)
  const counter = Math.min(maxCounter, usedNext + (isKnown ? idsPastLive : idsPastUnknown))
  const past = isKnown ? `past the live ${liveNext}` : `a margin of ${idsPastUnknown}, since the last one is unknown`
  return {
    edits: { set: [{ path: joinZnodePath(root, path), data: '', counter }] },
    notes: [`BookKeeper at ${root}: the next ledger id moves from the backup's ${backupNext} to ${counter}, ${past}.`],
  }
}

/** Returns the counter in use: the newest of the long ones, or else `idgen`. */
function findCounterPath({ backup, live }: RestoredInstallation): string {
  const longCounterPaths = [...listMatchingPaths(backup, longCounters), ...listMatchingPaths(live, longCounters)]
  return longCounterPaths.sort().at(-1) ?? 'idgen'
}

/** A bookie starts only with the cookie that fits its disks (LegacyCookieValidation). */
function keepCookies(installation: RestoredInstallation): ApplicationFindings {
  const { root, live } = installation
  const isSetBack = (path: string) => getRestoredZnode(installation, path)?.bytes !== live.get(path)?.bytes
  const newer = isLiveKnown(row, installation) ? listMatchingPaths(live, cookies).filter(isSetBack) : []
  return { edits: { keep: newer.map(path => joinZnodePath(root, path)) } }
}

const byRow = toApplication(row)

export const bookkeeperApplication: Application = {
  ...byRow,
  znodes: [...byRow.znodes, 'idgen', longCounters],
  assess: (installations, options) => [
    ...byRow.assess(installations, options),
    ...(options.isExact ? [] : installations.flatMap(each => [advanceLedgerIds(each), keepCookies(each)])),
  ],
}
