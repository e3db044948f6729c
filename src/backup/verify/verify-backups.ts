// Runs `backup verify` for one backup or all.

import type { CommandReport } from '../../base/command-report.ts'
import { DcosctlError, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { assertClusterHasFeature } from '../../cluster/config/cluster-kinds.ts'
import { parseDuration } from '../../cluster/config/duration.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../cluster/context/kind.ts'
import { getStoreName, listStoreNames, runInEveryStore } from '../../cluster/context/stores.ts'
import { findNormalSizesInStores, getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { refuseWhileRunIsActive } from '../../cluster/lock/session.ts'
import { ClusterBusyError } from '../../cluster/lock/zookeeper/errors.ts'
import { assessBackup } from '../../store/assessment.ts'
import { getBackupFolder } from '../../store/backup-folder.ts'
import type { BackupListing } from '../../store/catalog.ts'
import { describeLosses, listUnacceptedLosses } from '../../store/loss.ts'
import { isBackupId, type Manifest } from '../../store/manifest.ts'
import { WrongIdentityError } from '../../store/open-object.ts'
import { isBackupOfEmptyTree } from '../../store/restorable.ts'
import { isFaultOfOneObject, type Store } from '../../store/store.ts'
import type { VerificationLevel } from '../../store/verified.ts'
import { ensureSigningKey } from '../create/signature-notes.ts'
import { noBackupError, resolveBackupName } from '../read/find-backup.ts'
import { suggestAboutLosses } from '../read/loss-advice.ts'
import { describeRestorability } from '../read/restorable-text.ts'
import { readBackupDcosVersions } from '../read/version-of-backup.ts'
import { fetchMasterDcosVersions } from '../read/versions-of-masters.ts'
import { toVerifyJson, type UnreadableBackup, type VerifyOutcome } from './verify-json.ts'
import {
  type BackupVerificationResult,
  type ProgressCallback,
  type VerifyBackupRequest,
  verifyAndRecordBackup,
} from './verify-one.ts'
import { type AssessedVerificationResult, formatVerification, verificationError } from './verify-text.ts'

interface VerifyFlags extends Omit<VerifyBackupRequest, 'level' | 'identity'> {
  readonly level: 'stored' | 'decoded'
  readonly open: boolean
  readonly drill: boolean
  readonly identity?: string | undefined
  readonly all: boolean
  readonly within?: string | undefined
  /** False if `level` is the default, which without a key settles for the stored bytes. */
  readonly isLevelGiven?: boolean
  /** The number of stores that share the time of `within`. */
  readonly storeCount?: number
}

export interface TypedFlags extends Omit<VerifyFlags, 'drillNode' | 'zookeeperHome' | 'record'> {
  readonly 'drill-on'?: string | undefined
  readonly 'zookeeper-home'?: string | undefined
  readonly 'no-record': boolean
  readonly store?: string | undefined
}

export function verifyBackupsInEveryStore(ctx: ClusterContext, backupName: string | undefined, rawFlags: TypedFlags) {
  const verifyFlags = {
    ...rawFlags,
    drillNode: rawFlags['drill-on'],
    zookeeperHome: rawFlags['zookeeper-home'],
    record: !rawFlags['no-record'],
    storeCount: rawFlags.store === undefined ? listStoreNames(ctx).length : 1,
  }
  return runInEveryStore(ctx, rawFlags.store, async storeCtx => {
    const isCopyStore = storeCtx !== ctx
    if (isCopyStore && backupName !== undefined && isBackupId(backupName)) await refuseIfNotCopied(storeCtx, backupName)
    return verifyBackups(storeCtx, backupName, verifyFlags)
  })
}

/**
 * Reports a backup that was never copied to this store as missing, rather than as damaged.
 * @throws DcosctlError CHECK_FAILED
 */
async function refuseIfNotCopied(ctx: ClusterContext, backupName: string): Promise<void> {
  const store = await ctx.store()
  for await (const _ of store.list(getBackupFolder(ctx.file.cluster, backupName))) return
  throw new DcosctlError('CHECK_FAILED', {
    what: `There is no copy of ${backupName}.`,
    state: 'Nothing was verified.',
    next: [
      suggest`copy what your retention rules keep:  dcosctl backup copy`,
      'or verify only the original: use  --store main',
    ],
  })
}

/**
 * Verifies the selected backups. Damage is reported in the result, not thrown.
 * @throws DcosctlError USAGE, REFUSED, CHECK_FAILED
 */
export async function verifyBackups(
  ctx: ClusterContext,
  backupName: string | undefined,
  flags: VerifyFlags,
): Promise<CommandReport<ReturnType<typeof toVerifyJson>>> {
  const verifyRequest: VerifyBackupRequest = { ...flags, level: levelIn(flags), identity: flags.identity }
  refuseConflictingFlags(ctx, backupName, flags, verifyRequest.level)
  if (verifyRequest.drillNode !== undefined) await refuseDuringRun(ctx)

  const store = await ctx.store()
  const { names, newestName } = await selectBackups(ctx, backupName, flags.all, verifyRequest.level)
  // Having nothing to verify must not count as success.
  if (names.length === 0) throw noBackupError(store, ctx.file.cluster)

  const seconds = flags.within === undefined ? Number.POSITIVE_INFINITY : secondsOf(flags.within)
  const deadlineMs = performance.now() + (1000 * seconds) / (flags.storeCount ?? 1)
  if (flags.record) await ensureSigningKey(ctx, ctx.reporter.note)
  const outcome = await verifyUntilDeadline({ ctx, store, request: verifyRequest, all: flags.all }, names, deadlineMs)
  if (outcome.archivedNames.length === names.length) throw allArchivedError(store.where)

  const text = formatOutcome(outcome, flags)
  const json = toVerifyJson(store.where, outcome, flags.all)
  const notVerified = listNotVerified(outcome, newestName, flags)
  const error =
    verificationError(store.where, outcome.results, notVerified) ?? (await findOpenLossError(ctx, outcome.results))
  return { text, json, error }
}

/** Returns the names of the backups in the order to verify them, and the newest of them. */
async function selectBackups(
  ctx: ClusterContext,
  backupName: string | undefined,
  all: boolean,
  level: VerificationLevel,
): Promise<{ readonly names: readonly string[]; readonly newestName: string | undefined }> {
  if (!all) {
    const name = await resolveBackupName(ctx, backupName)
    return { names: [name], newestName: name }
  }

  const catalog = await getBackupCatalog(ctx, { goesOnIfUnreadable: true })
  const listing = await catalog.all()
  return { names: orderBackupsToVerify(listing, level), newestName: listing.assessed.at(-1)?.backup }
}

interface VerifyJob {
  readonly ctx: ClusterContext
  readonly store: Store
  readonly request: VerifyBackupRequest
  /** True with --all, where the trouble of one backup must not keep the others from being verified. */
  readonly all: boolean
}

/** Verifies one backup after the other. A backup that has begun is finished, even after the deadline. */
async function verifyUntilDeadline(
  job: VerifyJob,
  names: readonly string[],
  deadlineMs: number,
): Promise<VerifyOutcome> {
  const { ctx, request, all } = job
  const runningVersionsPromise = fetchMasterDcosVersions(ctx)
  const results: AssessedVerificationResult[] = []
  const archivedNames: string[] = []
  const unreadable: UnreadableBackup[] = []

  using progressLine = ctx.reporter.startProgress()
  for (const name of names) {
    if (performance.now() >= deadlineMs) break

    const showProgress: ProgressCallback = text => progressLine.show(all ? `${name}: ${text}` : text)
    const result = await verifyAsFarAsKeyAllows(job, name, showProgress).catch((error: unknown) => {
      if (!all || !isFaultOfOneObject(error)) throw error
      if (error.kind === 'archived') archivedNames.push(name)
      else unreadable.push({ backup: name, why: error.message })
    })
    progressLine.show('')
    if (!result) continue

    const { manifest, signed, verification, unrecorded } = result
    const backupVersions = manifest && (await readBackupDcosVersions(ctx, manifest, request.identity))
    const versionsToCompare = { running: await runningVersionsPromise, backupVersions }
    const assessment = manifest && signed && assessBackup({ manifest, signed, verification }, versionsToCompare)
    results.push({ ...result, assessment })
    if (unrecorded !== undefined) ctx.reporter.note(`Warning: the result for ${name} could not be saved: ${unrecorded}`)
  }

  const leftCount = names.length - results.length - archivedNames.length - unreadable.length
  return { results, archivedNames, unreadable, leftCount }
}

/** With --all, a backup for another key gets a check of its stored bytes, because keys change over the years. */
async function verifyAsFarAsKeyAllows(
  { ctx, store, request, all }: VerifyJob,
  name: string,
  showProgress: ProgressCallback,
): Promise<BackupVerificationResult> {
  try {
    return await verifyAndRecordBackup(ctx, store, name, request, showProgress)
  } catch (error) {
    if (!(error instanceof WrongIdentityError)) throw error
    error.backup = name
    if (!all) throw error

    ctx.reporter.note(`Warning: ${name} is ${otherKeyText}, so only its stored bytes are checked.`)
    const result = await verifyAndRecordBackup(ctx, store, name, { ...request, level: 'stored' }, showProgress)
    return { ...result, short: otherKeyText }
  }
}

function formatOutcome({ results, archivedNames, leftCount }: VerifyOutcome, flags: VerifyFlags): string {
  const sections = [
    ...results.map(result => formatResult(result, flags)),
    ...archivedNames.map(archivedName => `${archivedName} is archived, and was not verified.`),
  ]
  if (leftCount > 0)
    sections.push(`${leftCount} more were not started within ${flags.within}; they come first next time.`)
  return sections.join('\n')
}

/** Only an undamaged backup that is not for another key gets a verdict on whether it can be restored. */
function formatResult(result: AssessedVerificationResult, { all }: VerifyFlags): string {
  const text = formatVerification(result)
  const isUndamaged = result.findings.length === 0
  if (isUndamaged && result.short === otherKeyText) return text

  if (isUndamaged && result.assessment) {
    const isOpened = result.reached === 'opened' || result.reached === 'drilled'
    const verdict = describeRestorability(result.assessment, isOpened)
    return [text, ...verdict.flatMap(wrapReportLine)].join('\n')
  }
  return all ? `${result.backup}:\n${text}` : text
}

/** Lists the reasons to fail other than damage: a backup can't be read, or the newest did not reach the level. */
function listNotVerified(outcome: VerifyOutcome, newestName: string | undefined, flags: VerifyFlags): string[] {
  const sentences = outcome.unreadable.map(({ backup, why }) => `${backup} can't be read: ${why}.`)
  const whyShort = findWhyNewestFellShort(outcome, newestName, flags)
  if (whyShort) sentences.push(`${newestName} did not reach the level ${levelIn(flags)}: ${whyShort}.`)
  return sentences
}

function findWhyNewestFellShort(
  { results, archivedNames }: VerifyOutcome,
  newestName: string | undefined,
  flags: VerifyFlags,
): string | undefined {
  if (archivedNames.includes(newestName ?? '')) return 'it is archived'

  // The default level settles for the stored bytes if no key was given, so falling short of it is no failure.
  const isLevelAsked = levelIn(flags) !== 'decoded' || flags.isLevelGiven || flags.identity !== undefined
  if (!isLevelAsked) return undefined
  return results.find(({ backup }) => backup === newestName)?.short
}

/** A backup of an empty tree is suspect by itself, because release 0.9 wrote no losses into its manifests. */
const isSuspect = (manifest: Manifest): boolean =>
  listUnacceptedLosses(manifest).length > 0 || isBackupOfEmptyTree(manifest)

/** Returns an error for a suspect backup while its loss is still open, so that `verify` and `check` agree. */
async function findOpenLossError(
  ctx: ClusterContext,
  results: readonly AssessedVerificationResult[],
): Promise<DcosctlError | undefined> {
  const manifests = results.map(({ manifest }) => manifest).filter(manifest => manifest !== undefined)
  const suspects = manifests.filter(isSuspect).map(({ backup }) => backup)
  if (suspects.length === 0) return undefined

  // A loss concerns every backup after the last normal one. Names sort by time.
  const { openLosses } = await findNormalSizesInStores(ctx)
  const losses = openLosses.filter(loss =>
    suspects.some(backup => backup === loss.backup || backup > loss.normal.backup),
  )
  const [first] = losses
  if (!first) return undefined

  return new DcosctlError('CHECK_FAILED', {
    what: `Backup ${first.backup} is suspect: it ${describeLosses(losses.filter(({ backup }) => backup === first.backup))}.`,
    state: 'No damage was found: it holds what the cluster had then.',
    next: suggestAboutLosses(ctx.file, losses, { store: getStoreName(ctx) }),
  })
}

const otherKeyText = 'encrypted for another key'

const allArchivedError = (storeLocation: string): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what: `Nothing was verified: every backup in ${storeLocation} is archived.`,
    next: [suggest`take a backup:  dcosctl backup`],
  })

function levelIn({ level, open: wantsOpen, drill: wantsDrill, drillNode }: VerifyFlags): VerificationLevel {
  if (wantsDrill || drillNode !== undefined) return 'drilled'
  return wantsOpen ? 'opened' : level
}

function refuseConflictingFlags(
  ctx: ClusterContext,
  backupName: string | undefined,
  flags: VerifyFlags,
  verificationLevel: VerificationLevel,
): void {
  const { all, drillNode, zookeeperHome, drill } = flags
  if (all && backupName !== undefined) throw usageError(`Name one backup, or pass --all; not both.`)
  if (drill && drillNode !== undefined)
    throw usageError('--drill uses this host, --drill-on a master; pass only one of them.')
  if (zookeeperHome !== undefined && verificationLevel !== 'drilled')
    throw usageError('--zookeeper-home needs --drill or --drill-on.')
  if (drillNode === undefined) return

  assertClusterHasFeature(ctx.file, 'shell', '--drill-on', suggest`start it on this host:  --drill`)
  if (!listMasterNames(ctx).includes(drillNode))
    throw usageError(
      `There is no ${getMasterOrMemberNoun(ctx)} ${drillNode} in ${ctx.file.cluster.name}.`,
      `one of: ${listMasterNames(ctx).join(', ')}`,
    )
}

function secondsOf(withinFlagValue: string): number {
  const timeLimitSeconds = parseDuration(withinFlagValue)
  if (timeLimitSeconds !== undefined && timeLimitSeconds > 0) return timeLimitSeconds
  throw usageError(`--within ${withinFlagValue} is not a duration such as 90s, 30m or 2h.`)
}

/**
 * Refuses a trial restore on a master while a run holds the cluster's lock.
 * @throws DcosctlError REFUSED while a run is active; ClusterLockedError if a run holds the lock but nobody is
 * continuing it
 */
async function refuseDuringRun(ctx: ClusterContext): Promise<void> {
  try {
    await refuseWhileRunIsActive(ctx)
  } catch (error) {
    if (!(error instanceof ClusterBusyError)) throw error
    throw new DcosctlError('REFUSED', {
      what: `${error.message}. No scratch ZooKeeper can start on a master until then.`,
      state: 'Nothing was changed.',
      next: [suggest`start it on this host instead:  dcosctl backup verify --drill`],
      cause: error,
    })
  }
}

/**
 * Returns backup names in the order to verify them: the newest if it has never reached this level, then damaged
 * backups, then those whose last verification at this level is oldest.
 */
function orderBackupsToVerify(
  { assessed, damaged, archived }: BackupListing,
  verificationLevel: VerificationLevel,
): readonly string[] {
  const stalestFirst = assessed
    .map(({ backup, verification }) => ({ backup, at: verification?.reached[verificationLevel] ?? '' }))
    .sort((a, b) => Number(a.at > b.at) - Number(a.at < b.at))
  const newest = assessed.slice(-1).filter(({ verification }) => !verification?.reached[verificationLevel])
  return [...new Set([...newest, ...damaged, ...stalestFirst, ...archived].map(({ backup }) => backup))]
}
