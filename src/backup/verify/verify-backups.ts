// Runs `backup verify` for one backup or all.

import { DcosctlError, usageError } from '../../base/errors.ts'
import { createProgressLine } from '../../base/text/progress-line.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { writeStderr } from '../../base/text/terminal.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { assertClusterHasFeature } from '../../cli/cluster-kinds.ts'
import { parseDuration } from '../../cluster/config/duration.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../cluster/context/kind.ts'
import { getStoreName, listStoreNames, runInEveryStore } from '../../cluster/context/stores.ts'
import { findNormalSizesInStores, getBackupCatalog } from '../../cluster/discovery/newest-backup.ts'
import { refuseWhileRunIsActive } from '../../cluster/lock/session.ts'
import { ClusterBusyError } from '../../cluster/lock/zookeeper/errors.ts'
import { assessBackup } from '../../store/assessment.ts'
import { getBackupFolder } from '../../store/backup-folder.ts'
import type { BackupListing } from '../../store/catalog.ts'
import { describeLosses, listUnacceptedLosses } from '../../store/loss.ts'
import { isBackupId } from '../../store/manifest.ts'
import { WrongIdentityError } from '../../store/open-object.ts'
import { isBackupOfEmptyTree } from '../../store/restorable.ts'
import { isFaultOfOneObject } from '../../store/store.ts'
import type { VerificationLevel } from '../../store/verified.ts'
import { ensureSigningKey } from '../create/signature-notes.ts'
import { noBackupError, resolveBackupName } from '../read/find-backup.ts'
import { suggestAboutLosses } from '../read/loss-advice.ts'
import { describeRestorability } from '../read/restorable-text.ts'
import { readBackupDcosVersions } from '../read/version-of-backup.ts'
import { fetchMasterDcosVersions } from '../read/versions-of-masters.ts'
import { type VerifyBackupRequest, verifyAndRecordBackup } from './verify-one.ts'
import {
  type AssessedVerificationResult,
  formatVerification,
  verificationError,
  verificationToJson,
} from './verify-text.ts'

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

type OneJson = ReturnType<typeof verificationToJson>

interface UnreadableBackup {
  readonly backup: string
  readonly why: string
}

interface Answer {
  readonly text: string
  readonly json: { readonly store: string } & (
    | OneJson
    | {
        readonly backups: readonly OneJson[]
        readonly left: number
        readonly archived: readonly string[]
        readonly unreadable: readonly UnreadableBackup[]
      }
  )
  readonly error: DcosctlError | undefined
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
): Promise<Answer> {
  const verifyRequest: VerifyBackupRequest = { ...flags, level: levelIn(flags), identity: flags.identity }
  refuseConflictingFlags(ctx, backupName, flags, verifyRequest.level)
  if (verifyRequest.drillNode !== undefined) await refuseDuringRun(ctx)
  const store = await ctx.store()
  const { cluster } = ctx.file
  const listing = flags.all && (await (await getBackupCatalog(ctx, { goesOnIfUnreadable: true })).all())
  const names = listing
    ? orderBackupsToVerify(listing, verifyRequest.level)
    : [await resolveBackupName(ctx, backupName)]
  if (names.length === 0) throw noBackupError(store, cluster) // Having nothing to verify must not count as success.
  const seconds = flags.within === undefined ? Number.POSITIVE_INFINITY : secondsOf(flags.within)
  const deadlineMs = performance.now() + (1000 * seconds) / (flags.storeCount ?? 1)
  if (flags.record) await ensureSigningKey(ctx, signingKeyNotice => writeStderr(`${signingKeyNotice}\n`))
  const runningVersionsPromise = fetchMasterDcosVersions(ctx.file)
  const verifyResults: AssessedVerificationResult[] = []
  const archivedNames: string[] = []
  const unreadable: UnreadableBackup[] = []
  const progressLine = createProgressLine(process.stderr)
  try {
    for (const nameToVerify of names) {
      if (performance.now() >= deadlineMs) break
      const verifyAtLevel = (level: VerificationLevel) =>
        verifyAndRecordBackup(ctx, store, nameToVerify, { ...verifyRequest, level }, progressText =>
          progressLine.show(flags.all ? `${nameToVerify}: ${progressText}` : progressText),
        )
      const pendingResult = verifyAtLevel(verifyRequest.level).catch(async (error: unknown) => {
        if (error instanceof WrongIdentityError) error.backup = nameToVerify
        if (!flags.all || !(error instanceof WrongIdentityError)) throw error
        writeStderr(`Warning: ${nameToVerify} is ${otherKeyText}, so only its stored bytes are checked.\n`)
        return { ...(await verifyAtLevel('stored')), short: otherKeyText }
      })
      const verifyResult = await pendingResult.catch((error: unknown) => {
        if (!flags.all || !isFaultOfOneObject(error)) throw error
        if (error.kind === 'archived') archivedNames.push(nameToVerify)
        else unreadable.push({ backup: nameToVerify, why: error.message })
      })
      progressLine.show('')
      if (!verifyResult) continue
      const { manifest, signed, verification } = verifyResult
      const backupVersions = manifest && (await readBackupDcosVersions(ctx, manifest, flags.identity))
      const versionsToCompare = { running: await runningVersionsPromise, backupVersions }
      verifyResults.push({
        ...verifyResult,
        assessment: manifest && signed && assessBackup({ manifest, signed, verification }, versionsToCompare),
      })
      if (verifyResult.unrecorded !== undefined)
        writeStderr(`Warning: the result for ${nameToVerify} could not be saved: ${verifyResult.unrecorded}\n`)
    }
  } finally {
    progressLine.close()
  }
  if (archivedNames.length === names.length) throw allArchivedError(store.where)
  const leftCount = names.length - verifyResults.length - archivedNames.length - unreadable.length
  const reportSections = [
    ...verifyResults.map(result => {
      if (result.short === otherKeyText && result.findings.length === 0) return formatVerification(result)
      if (result.assessment && result.findings.length === 0) {
        const isOpened = result.reached === 'opened' || result.reached === 'drilled'
        const verdict = describeRestorability(result.assessment, isOpened)
        return [formatVerification(result), ...verdict.flatMap(wrapReportLine)].join('\n')
      }
      return flags.all ? `${result.backup}:\n${formatVerification(result)}` : formatVerification(result)
    }),
    ...archivedNames.map(archivedName => `${archivedName} is archived, and was not verified.`),
    ...(leftCount > 0 ? [`${leftCount} more were not started within ${flags.within}; they come first next time.`] : []),
  ]
  const [firstResult] = verifyResults
  const json =
    flags.all || !firstResult
      ? {
          store: store.where,
          backups: verifyResults.map(verificationToJson),
          left: leftCount,
          archived: archivedNames,
          unreadable,
        }
      : { store: store.where, ...verificationToJson(firstResult) }
  const newestName = listing ? listing.assessed.at(-1)?.backup : names[0]
  const isLevelAsked = verifyRequest.level !== 'decoded' || flags.isLevelGiven || flags.identity !== undefined
  const newest = verifyResults.find(({ backup }) => backup === newestName)
  const whyShort = archivedNames.includes(newestName ?? '') ? 'it is archived' : isLevelAsked && newest?.short
  const notVerified = [
    ...unreadable.map(({ backup, why }) => `${backup} can't be read: ${why}.`),
    ...(whyShort ? [`${newestName} did not reach the level ${verifyRequest.level}: ${whyShort}.`] : []),
  ]
  const error =
    verificationError(store.where, verifyResults, notVerified) ?? (await findOpenLossError(ctx, verifyResults))
  return { text: reportSections.join('\n'), json, error }
}

/** Fails for a suspect backup as long as `check` does. An empty one of 0.9 has no verdict in its manifest. */
async function findOpenLossError(
  ctx: ClusterContext,
  results: readonly AssessedVerificationResult[],
): Promise<DcosctlError | undefined> {
  const suspects = results.flatMap(({ manifest }) =>
    manifest && (listUnacceptedLosses(manifest).length > 0 || isBackupOfEmptyTree(manifest)) ? manifest.backup : [],
  )
  if (suspects.length === 0) return undefined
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
  if (drillNode !== undefined)
    assertClusterHasFeature(ctx.file, 'shell', '--drill-on', suggest`start it on this host:  --drill`)
  if (drillNode !== undefined && !listMasterNames(ctx).includes(drillNode))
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
