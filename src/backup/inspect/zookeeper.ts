// Runs `inspect zookeeper`.

import { existsSync } from 'node:fs'
import type { Writable } from 'node:stream'
import { setFlagsFromString } from 'node:v8'
import { DcosctlError, errorMessage, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { BackupStoreContext } from '../../cluster/context/cluster-context.ts'
import { readLoggedChanges } from '../../formats/zookeeper/changes.ts'
import { type DamageNote, formatHex } from '../../formats/zookeeper/damage.ts'
import type { UnverifiableStateReport } from '../../formats/zookeeper/data-files.ts'
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import {
  type InspectedZookeeperState,
  rebuildAndVerifyZookeeperTree,
  type ZookeeperInspection,
} from '../../formats/zookeeper/inspect.ts'
import { formatZnodeLineBatches } from '../../formats/zookeeper/print-large.ts'
import {
  formatJsonHeaderLine,
  formatUnverifiableStateJsonLine,
  type ZnodeTotals,
} from '../../formats/zookeeper/print-tree.ts'
import { getClientVisibleOwner } from '../../formats/zookeeper/tree.ts'
import { isBackupId } from '../../store/manifest.ts'
import { BrokenArchiveError, openFolderOrArchiveForInspect, readArchiveManifestInfo } from './open.ts'
import { computeZnodeStats } from './sizes.ts'
import type { StoredZookeeperFiles } from './stored.ts'
import { subtreeMatcher } from './subtree.ts'
import { writeLines } from './write-lines.ts'
import { formatZnodeDetails } from './znode-text.ts'
import {
  formatInspectionHeader,
  formatTransactionLogLines,
  formatZnodeStats,
  formatZookeeperSummary,
  inexactZookeeperStateError,
  missingTransactionsError,
  noSuchZnodeError,
} from './zookeeper-text.ts'

export interface InspectZookeeperFlags {
  readonly files: string
  readonly identity?: string | undefined
  readonly at?: string | undefined
  readonly path?: string | undefined
  readonly stats: boolean
  readonly depth?: number | undefined
  readonly log: boolean
  readonly fuzzEnd?: string | undefined
  readonly json: boolean
}

interface InspectResult {
  /** The error that makes the exit code non-zero, if any. Whatever could be read is still printed. */
  readonly error: DcosctlError | undefined
  /**
   * The statistics to print as JSON, set only with `--stats --json`. All other output is written directly to the output
   * stream.
   */
  readonly json?: ReturnType<typeof headJson> & Partial<Awaited<ReturnType<typeof computeZnodeStats>>>
}

/** Called only for a stored backup, because local files need no cluster file. */
type StoreOpener = () => Promise<BackupStoreContext>

/**
 * Prints ZooKeeper's data or transactions from a folder, an archive or a stored backup.
 * @throws DcosctlError USAGE; CHECK_FAILED if `--log` can't read an archive
 */
export async function inspectZookeeper(
  flags: InspectZookeeperFlags,
  output: Writable,
  openStore: StoreOpener,
): Promise<InspectResult> {
  const { path } = flags
  // With pretenuring, V8 would put short-lived znodes into the old space: 50 MB for a million znodes. The flag is set
  // at run time, because on Node's command line it disables Node's compiled code (40 ms per start).
  setFlagsFromString('--no-allocation-site-pretenuring')

  const upToZxid = parseZxidFlag('at', flags.at)
  const fuzzEnd = parseZxidFlag('fuzz-end', flags.fuzzEnd)
  if (path !== undefined && !path.startsWith('/')) throw usageError(`--path ${path}: a path starts with /.`)

  const { files: source, stored } = await resolveSource(flags, openStore)
  const needsTransactions = flags.log || upToZxid !== undefined || fuzzEnd !== undefined
  if (stored?.apiCopy && needsTransactions)
    throw usageError(
      `${source} was taken through the API, so it has one state and no transactions.`,
      'leave out --log, --at and --fuzz-end',
      suggest`see what changed since:  dcosctl backup diff ${source}`,
    )

  if (flags.log) return { error: await writeChanges(flags, stored, upToZxid, output) }

  const inspection = await rebuildZookeeperStateFromFiles(source, { upTo: upToZxid, fuzzEnd, storedFiles: stored })
  const error = inexactZookeeperStateError(source, inspection, upToZxid)
  if (inspection.claim === 'none')
    return { error, ...(await reportUnverifiableState(source, inspection, flags, output)) }

  const { hasZnode, ...statsJson } = flags.stats
    ? await reportStats(source, inspection, flags, stored, output)
    : await reportZnodes(source, inspection, flags, output)
  // An inexact state is the more important error, since it may be the reason why the znode is missing.
  if (error || hasZnode) return { error, ...statsJson }
  return { error: noSuchZnodeError(source, path ?? '/', inspection), ...statsJson }
}

interface ZnodeReport extends Pick<InspectResult, 'json'> {
  /** False if there is no znode at `--path`. */
  readonly hasZnode: boolean
}

/** Writes why the files give no state, or returns that as the JSON of `--stats`. */
async function reportUnverifiableState(
  source: string,
  inspection: UnverifiableStateReport,
  { stats, json }: InspectZookeeperFlags,
  output: Writable,
): Promise<Pick<InspectResult, 'json'>> {
  if (stats && json) return { json: headJson(inspection) }

  const lines = json ? [formatUnverifiableStateJsonLine(inspection)] : formatInspectionHeader(source, inspection)
  await writeLines(lines, output)
  return {}
}

/** Writes the statistics as text, or returns them as JSON. */
async function reportStats(
  source: string,
  inspection: InspectedZookeeperState,
  { path, depth = 1, json }: InspectZookeeperFlags,
  stored: StoredZookeeperFiles | undefined,
  output: Writable,
): Promise<ZnodeReport> {
  const stats = await computeZnodeStats(inspection.state.parentsFirst(), depth, path)
  const hasZnode = stats.whole.znodes > 0
  if (json) return { hasZnode, json: { ...headJson(inspection), ...stats } }

  await writeLines([formatZnodeStats(source, inspection, stats, stored?.clusterKind.describeForeignZnodes)], output)
  return { hasZnode }
}

async function reportZnodes(
  source: string,
  inspection: InspectedZookeeperState,
  { path, json }: InspectZookeeperFlags,
  output: Writable,
): Promise<ZnodeReport> {
  if (json) return { hasZnode: await writeJsonLines(inspection, path, output) }
  return { hasZnode: await writePage(source, inspection, path, output) }
}

/**
 * Resolves the argument to local files or a stored backup. A local file or folder wins over a backup with the same
 * name.
 */
async function resolveSource(
  { files: argument, identity }: InspectZookeeperFlags,
  openStore: StoreOpener,
): Promise<{ files: string; stored?: StoredZookeeperFiles }> {
  const looksLikeBackup = argument === 'latest' || isBackupId(argument)
  if (!looksLikeBackup || existsSync(argument)) return { files: argument }

  const { openStoredZookeeperFiles } = await import('./stored.ts')
  const storedFiles = await openStoredZookeeperFiles(await openStore(), argument, identity)
  return { files: storedFiles.backup, stored: storedFiles }
}

const smallTreeBytes = 16 * 1024 * 1024
/** The approximate size of a znode's path and stat in a snapshot. */
const znodeOverheadBytes = 200

/** Writes the znodes as JSON lines. Returns false if there is no znode at `subtreePath`. */
async function writeJsonLines(
  inspection: InspectedZookeeperState,
  subtreePath: string | undefined,
  outputStream: Writable,
): Promise<boolean> {
  const { state } = inspection
  const isInSubtree = subtreePath === undefined ? () => true : subtreeMatcher(subtreePath)
  const znodeTotals = subtreePath === undefined ? state.totals : await totalsWithin(state, isInSubtree)

  async function* lines() {
    yield formatJsonHeaderLine(inspection, znodeTotals, state.tree.sessions)
    // Read a small subtree in one pass, and a large one in ranges.
    const fitsOnePass = znodeTotals.dataBytes + znodeOverheadBytes * znodeTotals.znodes < smallTreeBytes
    if (znodeTotals.znodes === 0) return
    const lineBatches = formatZnodeLineBatches(state, isInSubtree, fitsOnePass ? Number.POSITIVE_INFINITY : undefined)
    for await (const lineBatch of lineBatches) if (lineBatch.length > 0) yield lineBatch.join('\n')
  }

  await writeLines(lines(), outputStream)
  return znodeTotals.znodes > 0
}

async function totalsWithin(dataTree: DataTree, isInSubtree: (znodeKey: string) => boolean): Promise<ZnodeTotals> {
  const subtreeTotals = { znodes: 0, dataBytes: 0, ephemerals: 0 }
  for await (const znodeBatch of dataTree.parentsFirst()) {
    for (const [znodeKey, { data, ephemeralOwner }] of znodeBatch) {
      if (!isInSubtree(znodeKey)) continue
      subtreeTotals.znodes++
      subtreeTotals.dataBytes += data?.length ?? 0
      if (getClientVisibleOwner(ephemeralOwner, dataTree.rules) !== 0n) subtreeTotals.ephemerals++
    }
  }
  return subtreeTotals
}

/** Writes the summary, or the details of the znode at `path`. Returns false if that znode does not exist. */
async function writePage(
  filesPath: string,
  inspection: InspectedZookeeperState,
  path: string | undefined,
  output: Writable,
): Promise<boolean> {
  if (path === undefined) {
    const treeStats = await computeZnodeStats(inspection.state.parentsFirst(), 1)
    await writeLines([formatZookeeperSummary(filesPath, inspection, treeStats)], output)
    return true
  }
  const page = await formatZnodeDetails(inspection, path)
  await writeLines([...formatInspectionHeader(filesPath, inspection), '', page ?? `There is no ${path}.`], output)
  return page !== undefined
}

const headJson = (inspection: ZookeeperInspection) =>
  inspection.claim === 'none'
    ? { zxid: null, claim: inspection.claim, reason: inspection.reason, notes: inspection.notes }
    : { zxid: formatHex(inspection.zxid), claim: inspection.claim, notes: inspection.notes }

async function writeChanges(
  flags: InspectZookeeperFlags,
  storedFiles: StoredZookeeperFiles | undefined,
  upToZxid: bigint | undefined,
  outputStream: Writable,
): Promise<DcosctlError | undefined> {
  const { files: source, path, json } = flags
  const gapNotes: DamageNote[] = []
  try {
    const steps = readLoggedChanges(await (storedFiles?.open() ?? openFolderOrArchiveForInspect(source)), upToZxid)
    await writeLines(formatTransactionLogLines(steps, { path, json, onGap: note => gapNotes.push(note) }), outputStream)
  } catch (error) {
    if (!(error instanceof BrokenArchiveError)) throw error
    return new DcosctlError('CHECK_FAILED', {
      what: `${errorMessage(error)}.`,
      state: 'What was printed was read before that; there may be more. Nothing was changed.',
      cause: error,
    })
  }
  return missingTransactionsError(source, gapNotes)
}

/**
 * Parses a zxid. The 0x prefix is required to avoid confusion: file names use hex without it, and mntr uses decimal.
 * @throws DcosctlError USAGE
 */
function parseZxidFlag(flagName: string, zxidText: string | undefined): bigint | undefined {
  if (zxidText === undefined) return undefined
  if (/^0x[0-9a-f]{1,16}$/i.test(zxidText)) return BigInt(zxidText)
  throw usageError(`--${flagName} ${zxidText} is not a zxid. Write it in hexadecimal, such as 0x20000028f.`)
}

interface ReadZookeeperStateOptions {
  readonly upTo: bigint | undefined
  /** The value of `--fuzz-end`, which overrides the one in a manifest. */
  readonly fuzzEnd: bigint | undefined
  readonly storedFiles: StoredZookeeperFiles | undefined
}

/** Rebuilds ZooKeeper's state from its files. @throws DcosctlError USAGE if the path can't be inspected; disk errors */
export async function rebuildZookeeperStateFromFiles(
  filesPath: string,
  { upTo, fuzzEnd, storedFiles }: ReadZookeeperStateOptions,
): Promise<ZookeeperInspection> {
  if (storedFiles) {
    const inspection = await rebuildAndVerifyZookeeperTree(await storedFiles.open(), {
      upTo,
      fuzzEnd: fuzzEnd ?? storedFiles.fuzzEnd,
    })
    if (!storedFiles.apiCopy || inspection.claim === 'none') return inspection
    return {
      ...inspection,
      base: 'a copy through the API',
      claim: storedFiles.apiCopy.isExact ? inspection.claim : 'unproven',
    }
  }

  try {
    const zkFiles = await openFolderOrArchiveForInspect(filesPath)
    const manifestInfo = await readArchiveManifestInfo(filesPath)
    const inspection = await rebuildAndVerifyZookeeperTree(zkFiles, { upTo, fuzzEnd: fuzzEnd ?? manifestInfo.fuzzEnd })
    return { ...inspection, notes: [...manifestInfo.notes, ...inspection.notes] }
  } catch (error) {
    if (!(error instanceof BrokenArchiveError)) throw error
    return { claim: 'none', reason: errorMessage(error), notes: [] }
  }
}
