// Runs `inspect zookeeper`.

import { existsSync } from 'node:fs'
import type { Writable } from 'node:stream'
import { because, DcosctlError, wrongUsage } from '../../base/errors.ts'
import { changesIn } from '../../formats/zookeeper/changes.ts'
import { hex, type Note } from '../../formats/zookeeper/damage.ts'
import type { InspectedState, Inspection } from '../../formats/zookeeper/inspect.ts'
import type { DataTree } from '../../formats/zookeeper/large-state.ts'
import { linesInBatches } from '../../formats/zookeeper/print-large.ts'
import { headLine, type Totals, unprovenLine } from '../../formats/zookeeper/print-tree.ts'
import { shownOwner } from '../../formats/zookeeper/tree.ts'
import { isBackupId } from '../../store/manifest.ts'
import { changeLines } from './changes-lines.ts'
import { withoutPretenuring } from './no-pretenuring.ts'
import { BrokenArchive, openForInspection } from './open.ts'
import { readState } from './read-state.ts'
import { statsOf } from './sizes.ts'
import type { StoreAccess, StoredFiles } from './stored.ts'
import { isInSubtree } from './subtree.ts'
import { writeLines } from './write-lines.ts'
import { znodePage } from './znode-text.ts'
import { gapsError, inspectionError, noSuchZnode } from './zookeeper-errors.ts'
import { headOf, statsPage, zookeeperPage } from './zookeeper-text.ts'
import { zxidOf } from './zxid-flag.ts'

export interface InspectFlags extends StoreAccess {
  readonly files: string
  readonly at?: string | undefined
  readonly path?: string | undefined
  readonly stats: boolean
  readonly depth?: number | undefined
  readonly log: boolean
  readonly fuzzEnd?: string | undefined
  readonly json: boolean
}

interface Answered {
  /** The error that makes the exit code non-zero, if any. Whatever could be read is still printed. */
  readonly ending: DcosctlError | undefined
  /** Set only with `--stats --json`. All other output goes to `out`. */
  readonly json?: ReturnType<typeof headJson> & Partial<Awaited<ReturnType<typeof statsOf>>>
}

/** @throws DcosctlError USAGE; CHECK_FAILED if `--log` can't read an archive */
export async function inspectZookeeper(wanted: InspectFlags, out: Writable): Promise<Answered> {
  const { path, json } = wanted
  withoutPretenuring()
  const upTo = zxidOf('at', wanted.at)
  const fuzzEnd = zxidOf('fuzz-end', wanted.fuzzEnd)
  requireAbsolutePath(path)
  const { files, stored } = await sourceNamed(wanted)
  if (wanted.log) return { ending: await writeChanges(wanted, stored, upTo, out) }
  const inspection = await readState(files, { upTo, fuzzEnd, stored })
  const ending = inspectionError(files, inspection, upTo)
  if (inspection.claim === 'none') {
    if (wanted.stats && json) return { ending, json: headJson(inspection) }
    await writeLines(json ? [unprovenLine(inspection)] : headOf(files, inspection), out)
    return { ending }
  }
  if (wanted.stats) {
    const stats = await statsOf(inspection.state.parentsFirst(), wanted.depth ?? 1, path)
    const missing = stats.whole.znodes === 0 ? noSuchZnode(files, path ?? '/', inspection) : undefined
    if (json) return { ending: ending ?? missing, json: { ...headJson(inspection), ...stats } }
    await writeLines([statsPage(files, inspection, stats, stored?.isOfEnsemble)], out)
    return { ending: ending ?? missing }
  }
  const isThere = await (json ? writeJsonLines(inspection, path, out) : writePage(files, inspection, path, out))
  return { ending: ending ?? (isThere ? undefined : noSuchZnode(files, path ?? '/', inspection)) }
}

/** A local file or folder takes precedence over a stored backup with the same name. */
async function sourceNamed({ files, ...access }: InspectFlags): Promise<{ files: string; stored?: StoredFiles }> {
  if ((files !== 'latest' && !isBackupId(files)) || existsSync(files)) return { files }
  const stored = await (await import('./stored.ts')).storedFiles(files, access)
  return { files: stored.backup, stored }
}

const littleBytes = 16 * 1024 * 1024
/** The approximate size of a znode's path and stat in a snapshot. */
const bytesBesideData = 200

/** Writes the znodes as JSON lines. Returns false if there is no znode at `path`. */
async function writeJsonLines(found: InspectedState, path: string | undefined, out: Writable): Promise<boolean> {
  const { state } = found
  const isWanted = path === undefined ? () => true : isInSubtree(path)
  const totals = path === undefined ? state.totals : await totalsWithin(state, isWanted)
  async function* lines() {
    yield headLine(found, totals, state.tree.sessions)
    // Read a small subtree in one pass, and a large one in ranges.
    const isLittle = totals.dataBytes + bytesBesideData * totals.znodes < littleBytes
    if (totals.znodes === 0) return
    const batches = linesInBatches(state, isWanted, isLittle ? Number.POSITIVE_INFINITY : undefined)
    for await (const batch of batches) if (batch.length > 0) yield batch.join('\n')
  }
  await writeLines(lines(), out)
  return totals.znodes > 0
}

async function totalsWithin(state: DataTree, isWanted: (key: string) => boolean): Promise<Totals> {
  const totals = { znodes: 0, dataBytes: 0, ephemerals: 0 }
  for await (const batch of state.parentsFirst()) {
    for (const [key, { data, ephemeralOwner }] of batch) {
      if (!isWanted(key)) continue
      totals.znodes++
      totals.dataBytes += data?.length ?? 0
      if (shownOwner(ephemeralOwner, state.rules) !== 0n) totals.ephemerals++
    }
  }
  return totals
}

/** Writes the summary, or the details of the znode at `path`. Returns false if that znode does not exist. */
async function writePage(
  files: string,
  found: InspectedState,
  path: string | undefined,
  out: Writable,
): Promise<boolean> {
  if (path === undefined) {
    await writeLines([zookeeperPage(files, found, await statsOf(found.state.parentsFirst(), 1))], out)
    return true
  }
  const znode = await znodePage(found, path)
  await writeLines([...headOf(files, found), '', znode ?? `There is no ${path}.`], out)
  return znode !== undefined
}

function requireAbsolutePath(path: string | undefined): void {
  if (path === undefined || path.startsWith('/')) return
  throw wrongUsage(`--path ${path}: a path starts with /.`)
}

const headJson = (inspection: Inspection) =>
  inspection.claim === 'none'
    ? { zxid: null, claim: inspection.claim, reason: inspection.reason, notes: inspection.notes }
    : { zxid: hex(inspection.zxid), claim: inspection.claim, notes: inspection.notes }

async function writeChanges(
  wanted: InspectFlags,
  stored: StoredFiles | undefined,
  upTo: bigint | undefined,
  out: Writable,
): Promise<DcosctlError | undefined> {
  const { files, path, json } = wanted
  const gaps: Note[] = []
  try {
    const steps = changesIn(await (stored?.open() ?? openForInspection(files)), upTo)
    await writeLines(changeLines(steps, { path, json, onTrouble: note => gaps.push(note) }), out)
  } catch (error) {
    if (!(error instanceof BrokenArchive)) throw error
    return new DcosctlError('CHECK_FAILED', {
      what: `${because(error)}.`,
      state: 'What was printed was read before that; there may be more. Nothing was changed.',
      cause: error,
    })
  }
  return gapsError(files, gaps)
}
