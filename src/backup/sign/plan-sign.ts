// Plans `backup sign`, for one backup or for all that were taken before signatures existed.
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { buildSignOneBackupPlan, buildSignSeveralBackupsPlan } from '../../../runbooks/sign-or-remove-backups.ts'
import { DcosctlError, errorMessage } from '../../base/errors.ts'
import { withScratchFolder } from '../../base/files/scratch-folder.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { whoami } from '../../cluster/lock/whoami.ts'
import { diffDataTrees } from '../../formats/zookeeper/diff-states.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type Manifest, manifestDigest } from '../../store/manifest.ts'
import { checkBackupSignature } from '../../store/signed.ts'
import type { Store } from '../../store/store.ts'
import { ensureSigningKey } from '../create/signature-notes.ts'
import { type LoadedDiffSide, loadDiffSide } from '../diff/diff-side.ts'
import { formatResourceChanges } from '../diff/diff-text.ts'
import { openBackupDiffSource, openLiveDiffSource } from '../diff/open-diff-source.ts'
import { diffResources } from '../diff/resources.ts'
import { subtreeMatcher } from '../inspect/subtree.ts'
import { loadBackupManifest } from '../read/find-backup.ts'
import { verifyAndRecordBackup } from '../verify/verify-one.ts'
import { backupDamageError, formatVerification } from '../verify/verify-text.ts'

/**
 * Plans to sign one backup. Verifies it first, because a signature vouches for every byte.
 * @returns undefined if it is already signed
 * @throws DcosctlError CHECK_FAILED if it differs from its manifest
 */
export async function planSignBackup(
  ctx: ClusterContext,
  backupName: string,
  { reason, identity }: { readonly reason: string; readonly identity: string | undefined },
  printNotice: (notice: string) => void,
): Promise<DcosPlan | undefined> {
  const store = await ctx.store()
  const { cluster } = ctx.file
  const manifest = await loadBackupManifest(ctx, backupName)
  const { backup } = manifest
  const signatureStatus = await checkBackupSignature(store, cluster.name, manifest, await ctx.signing.trusted())
  if (signatureStatus.by === 'trusted') return undefined
  await ensureSigningKey(ctx, printNotice)
  const line = ctx.reporter.startProgress()
  // The first signer would not trust our record, and lose its own.
  const record = signatureStatus.by !== 'unknown-signer'
  const options = { level: 'decoded', identity, drillNode: undefined, zookeeperHome: undefined, record } as const
  const verification = await verifyAndRecordBackup(ctx, store, backup, options, line.show).finally(() => line.close())
  const error = backupDamageError(store.where, [verification])
  if (error) throw error
  printNotice(formatVerification(verification))
  const digest = manifestDigest(manifest)
  if (verification.manifest === undefined || manifestDigest(verification.manifest) !== digest) {
    throw new DcosctlError('REFUSED', {
      what: `Somebody replaced ${backup} while it was verified.`,
      state: 'Nothing was signed.',
    })
  }
  return buildSignOneBackupPlan({ store: store.where, cluster, backup, manifest: digest, user: whoami().user, reason })
}

export interface SignAllBackupsOptions {
  readonly reason: string
  readonly identity: string | undefined
}

/**
 * Verifies every unsigned backup, and reports how each differs from the next signed one, or else from the cluster.
 * Anyone with write access to the store could have replaced them. Writes nothing.
 * @returns undefined if there is nothing to sign
 */
export async function planSignAllBackups(
  ctx: ClusterContext,
  { reason, identity }: SignAllBackupsOptions,
  printNotice: (notice: string) => void,
): Promise<DcosPlan | undefined> {
  const store = await ctx.store()
  const { cluster } = ctx.file
  const { assessed } = await (await getBackupCatalog(ctx)).all()
  const progressLine = ctx.reporter.startProgress()
  const goodManifests = await withScratchFolder(0, async scratchFolder => {
    const describeDifferences = comparer(ctx, store, identity, scratchFolder, progressLine.show)
    const verifiedManifests: Manifest[] = []
    for (const [backupIndex, { backup: name, manifest, signed: signature }] of assessed.entries()) {
      if (signature.by !== 'nobody') continue
      const verifyRequest = {
        level: 'decoded',
        identity,
        drillNode: undefined,
        zookeeperHome: undefined,
        record: false,
      } as const
      const verification = await verifyAndRecordBackup(ctx, store, name, verifyRequest, progressLine.show)
      const nextTrusted = assessed.slice(backupIndex).find(laterBackup => laterBackup.signed.by === 'trusted')?.backup
      const diffLines = verification.findings.length > 0 ? undefined : await describeDifferences(name, nextTrusted)
      progressLine.close()
      printNotice([formatVerification(verification), ...(diffLines ?? [])].join('\n'))
      if (diffLines) verifiedManifests.push(manifest)
    }
    return verifiedManifests
  }).finally(() => progressLine.close())
  if (goodManifests.length === 0) return undefined
  const backupsToSign = goodManifests.map(manifest => ({ backup: manifest.backup, manifest: manifestDigest(manifest) }))
  return buildSignSeveralBackupsPlan({ store: store.where, cluster, user: whoami().user, reason }, backupsToSign)
}

/** The znode under which open DC/OS stores the users who may log in (dcos/dcos packages/dcos-oauth). */
const usersPath = '/dcos/users'

/**
 * Returns a function that describes how a backup differs from another one, or from the cluster. Each baseline is opened
 * only once.
 */
function comparer(
  ctx: ClusterContext,
  store: Store,
  ageKeyPath: string | undefined,
  scratchFolder: string,
  showProgress: (progressText: string) => void,
): (unsignedBackupName: string, nextTrustedBackupName: string | undefined) => Promise<readonly string[]> {
  const baselineSideByLabel = new Map<string, Promise<LoadedDiffSide>>()
  const openSide = async (backupName: string | undefined) => {
    const diffSource = backupName
      ? await openBackupDiffSource(ctx, store, backupName, ageKeyPath)
      : await openLiveDiffSource(ctx, new AbortController().signal)
    const sideFolder = join(scratchFolder, diffSource.name)
    await mkdir(sideFolder, { mode: 0o700 })
    return loadDiffSide(diffSource, sideFolder, showProgress)
  }
  return async (unsignedBackupName, nextTrustedBackupName) => {
    const baselineLabel = nextTrustedBackupName ?? 'the cluster as it is now'
    try {
      const baselineSidePromise = baselineSideByLabel.getOrInsertComputed(baselineLabel, () =>
        openSide(nextTrustedBackupName),
      )
      const diffLines = await differences(await baselineSidePromise, await openSide(unsignedBackupName))
      return diffLines.length === 0
        ? [`It has the same apps, jobs, agents and users as ${baselineLabel}.`]
        : [`Compared with ${baselineLabel} (+ is only in this backup):`, ...diffLines.map(diffLine => `  ${diffLine}`)]
    } catch (error) {
      return [`It could not be compared with ${baselineLabel}: ${errorMessage(error)}.`]
    } finally {
      await rm(join(scratchFolder, unsignedBackupName), { recursive: true, force: true })
    }
  }
}

/** Lists the differences. `+` marks what exists only in the unsigned backup. */
async function differences(baselineSide: LoadedDiffSide, unsigned: LoadedDiffSide): Promise<readonly string[]> {
  const changes = diffResources(baselineSide.resources, unsigned.resources).filter(({ kind }) => kind !== 'Versions')
  const differenceLines = [...formatResourceChanges(changes, Number.POSITIVE_INFINITY)]
  if (!baselineSide.zookeeper || !unsigned.zookeeper) return differenceLines
  const userDiffs = diffDataTrees(baselineSide.zookeeper.state, unsigned.zookeeper.state, subtreeMatcher(usersPath))
  for await (const { path, change: changeKind } of userDiffs)
    if (changeKind !== 'stat') differenceLines.push(`User ${path.slice(usersPath.length + 1)}: ${changeKind}`)
  return differenceLines
}
