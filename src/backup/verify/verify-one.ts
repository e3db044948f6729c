// Verifies one backup and saves the result in the store.

import { errorMessage } from '../../base/errors.ts'
import { withScratchFolder } from '../../base/files/scratch-folder.ts'
import { loadAgeDecrypter } from '../../cluster/config/identity-file.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getExpectedClusterId } from '../../cluster/context/kind.ts'
import { isZookeeperObjectKind } from '../../plan/backup-objects.ts'
import { hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { describeFindings, mergeVerificationResult } from '../../store/merge-verification.ts'
import { type DecryptStream, readBackupObject } from '../../store/open-object.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { checkBackupSignature, type SignatureStatus } from '../../store/signed.ts'
import { type Store, StoreError } from '../../store/store.ts'
import {
  readVerificationRecord,
  type VerificationLevel,
  type VerificationRecord,
  verificationLevels,
  writeVerificationRecord,
} from '../../store/verified.ts'
import {
  type DamagedObject,
  type IntegrityCheckResult,
  verifyBackupAgainstManifest,
} from '../../store/verify-backup.ts'
import { readSnapshotFromEtcdArchive } from '../objects/etcd.ts'
import { decodeAndValidateBackupObject } from '../objects/open-and-decode.ts'
import { missingAgeKeyError } from '../read/pinned-object.ts'
import { createBackupContentVerifier, type DeepVerificationFindings } from './deep-verifier.ts'
import { runTrialRestore, type TrialRestoreResult } from './drill.ts'
import { type EtcdDrillResult, runEtcdDrill } from './drill-etcd.ts'
import { prepareTrialRestoreOnMaster } from './drill-on-master.ts'
import type { ReplayedZookeeperFiles } from './open-zookeeper.ts'
import { prepareLocalTrialRestore } from './trial-restore/local-server.ts'
import { estimateScratchDiskBytes } from './trial-restore/scratch-server.ts'

export interface VerifyBackupRequest {
  readonly level: VerificationLevel
  readonly identity: string | undefined
  /** The master to run the drill on. Undefined means this machine. */
  readonly drillNode: string | undefined
  readonly zookeeperHome: string | undefined
  readonly record: boolean
}

export interface BackupVerificationResult extends IntegrityCheckResult {
  /** The highest level that passed; undefined if the bytes themselves are damaged. */
  readonly reached: VerificationLevel | undefined
  /** The reason why verification stopped below the requested level although nothing is wrong. */
  readonly short: string | undefined
  readonly zookeeper: DeepVerificationFindings['zookeeperReplay']
  readonly remarks: readonly string[]
  /** The signature's status. Undefined if the manifest can't be read. */
  readonly signed: SignatureStatus | undefined
  readonly drilled: TrialRestoreResult | undefined
  /** Set after a drill of a backup that has etcd. */
  readonly etcdDrill?: EtcdDrillResult
  /** The reason why the result could not be saved in the store. */
  readonly unrecorded: string | undefined
  /** This result merged with earlier ones, whether or not it was saved. */
  readonly verification: VerificationRecord
}

export type ProgressCallback = (progressText: string) => void

/**
 * Verifies one backup and, if asked, records the result.
 * @throws DcosctlError USAGE if an identity is needed and missing; StoreError
 */
export async function verifyAndRecordBackup(
  ctx: ClusterContext,
  store: Store,
  backupName: string,
  request: VerifyBackupRequest,
  showProgress: ProgressCallback,
): Promise<BackupVerificationResult> {
  const { cluster } = ctx.file
  const manifestResult = await readManifest(store, cluster.name, backupName)
  const manifest = 'manifest' in manifestResult ? manifestResult.manifest : undefined
  const isEncrypted = manifest !== undefined && manifest.encryption !== 'none'
  const isOpenOrDrillLevel = request.level === 'opened' || request.level === 'drilled'
  if (isEncrypted && request.identity === undefined && isOpenOrDrillLevel) {
    throw missingAgeKeyError(backupName)
  }
  const decrypt = isEncrypted && request.identity !== undefined ? await loadAgeDecrypter(request.identity) : undefined
  const verifyJob = { ctx, store, backup: backupName, request, decrypt, showProgress }
  const verifyOutcome =
    isOpenOrDrillLevel && manifest
      ? await withScratchFolder(estimateScratchBytes(manifest), scratch => verifyDeep(verifyJob, manifest, scratch))
      : await verifyFlat(verifyJob, isEncrypted)
  const verificationRecord = await withEarlierResults(verifyJob, verifyOutcome)
  const recordSaveFailureText = request.record && manifest ? await record(verifyJob, verificationRecord) : undefined
  const signature = manifest && (await checkBackupSignature(store, cluster.name, manifest, await ctx.signing.trusted()))
  return { ...verifyOutcome, signed: signature, unrecorded: recordSaveFailureText, verification: verificationRecord }
}

type Outcome = Omit<BackupVerificationResult, 'unrecorded' | 'signed' | 'verification'>

interface VerifyJob {
  readonly ctx: ClusterContext
  readonly store: Store
  readonly backup: string
  readonly request: VerifyBackupRequest
  readonly decrypt: DecryptStream | undefined
  readonly showProgress: ProgressCallback
}

async function verifyFlat(job: VerifyJob, isEncrypted: boolean): Promise<Outcome> {
  const { ctx, store, backup: backupName, request, decrypt, showProgress } = job
  const lacksAgeKey = isEncrypted && decrypt === undefined && request.level === 'decoded'
  const level = lacksAgeKey ? 'stored' : request.level
  const integrityResult = await verifyBackupAgainstManifest(store, ctx.file.cluster.name, backupName, {
    level: level === 'stored' ? level : { decode: decodeAndValidateBackupObject, ...(decrypt ? { decrypt } : {}) },
    onProgress: percent(showProgress),
  })
  return {
    ...integrityResult,
    reached: reachedOf(integrityResult.findings, level),
    short: lacksAgeKey ? 'encrypted; use --age-identity FILE to check more' : undefined,
    zookeeper: undefined,
    remarks: [],
    drilled: undefined,
  }
}

async function verifyDeep(verifyJob: VerifyJob, manifest: Manifest, scratchFolder: string): Promise<Outcome> {
  const { ctx, store, request, decrypt, showProgress } = verifyJob
  const { cluster } = ctx.file
  const { backup: backupName } = manifest
  const { decode, result: getFindings } = createBackupContentVerifier(scratchFolder, getExpectedClusterId(ctx))
  const integrityResult = await verifyBackupAgainstManifest(store, cluster.name, backupName, {
    level: { decode, ...(decrypt ? { decrypt } : {}) },
    onProgress: percent(showProgress),
  })
  const { zookeeperReplay, remarks, findings: deepFindings, staleEntriesByObject } = getFindings()
  const allDamagedObjects = [...integrityResult.findings, ...deepFindings]
  const openedResult = {
    ...integrityResult,
    findings: allDamagedObjects,
    zookeeper: zookeeperReplay,
    remarks,
    short: undefined,
    ...(integrityResult.manifest && { manifest: withBehind(integrityResult.manifest, staleEntriesByObject) }),
  }
  if (request.level !== 'drilled' || allDamagedObjects.length > 0)
    return { ...openedResult, reached: reachedOf(allDamagedObjects, 'opened'), drilled: undefined }
  if (!zookeeperReplay) {
    const noDrillReason = 'it has no data of ZooKeeper to start a server from'
    return { ...openedResult, reached: 'opened', short: noDrillReason, drilled: undefined }
  }
  const drilled = await runDrill(verifyJob, zookeeperReplay)
  const etcd = await drillEtcd(verifyJob, manifest)
  const drillFindings = [...differencesIn(zookeeperReplay.object, drilled), ...etcd.findings]
  return { ...openedResult, drilled, ...etcd, findings: drillFindings, reached: reachedOf(drillFindings, 'drilled') }
}

async function drillEtcd(
  { ctx, store, request, decrypt, showProgress }: VerifyJob,
  { backup: backupName, objects }: Manifest,
): Promise<Pick<Outcome, 'etcdDrill' | 'findings'>> {
  const etcdObject = objects.find(candidate => hasObjectKind(candidate, 'etcd'))
  if (!etcdObject) return { findings: [] }
  showProgress('starting a scratch etcd')
  const backupRef = { store, cluster: ctx.file.cluster.name, backup: backupName }
  const etcdDrill = await runEtcdDrill(ctx, {
    node: request.drillNode,
    snapshotBytes: Number(etcdObject.content.snapshotBytes ?? etcdObject.plainBytes),
    readSnapshot: () => readSnapshotFromEtcdArchive(readBackupObject(backupRef, etcdObject, decrypt)),
  })
  if (etcdDrill.is !== 'failed') return { etcdDrill, findings: [] }
  const goalText = 'an etcd with the keys of the backup'
  return {
    etcdDrill,
    findings: [{ object: etcdObject.name, fault: 'differs', observed: etcdDrill.why, expected: goalText }],
  }
}

/**
 * Adds to an older manifest what each replicated log lacks compared with the leader (`staleByObject`). Newer manifests
 * record that themselves.
 */
const withBehind = (manifest: Manifest, staleByObject: DeepVerificationFindings['staleEntriesByObject']): Manifest => ({
  ...manifest,
  objects: manifest.objects.map(object => {
    const staleEntries = staleByObject.get(object.name)
    return staleEntries && hasObjectKind(object, 'replicated-logs')
      ? { ...object, content: { ...object.content, behind: staleEntries } }
      : object
  }),
})

async function runDrill(
  { ctx, request, showProgress }: VerifyJob,
  replay: ReplayedZookeeperFiles,
): Promise<TrialRestoreResult> {
  const onCompared = (comparedCount: number) => showProgress(`compared ${comparedCount} of ${replay.znodes} znodes`)
  if (request.drillNode === undefined) {
    showProgress('starting a scratch ZooKeeper')
    return runTrialRestore(replay, await prepareLocalTrialRestore(replay.files, request.zookeeperHome), onCompared)
  }
  let sentBytes = 0
  const trialHost = await prepareTrialRestoreOnMaster(
    ctx,
    request.drillNode,
    replay,
    request.zookeeperHome,
    chunkBytes => {
      sentBytes += chunkBytes
      showProgress(`${Math.floor((100 * sentBytes) / Math.max(1, replay.files.bytes))} %  to ${request.drillNode}`)
    },
  )
  try {
    return await runTrialRestore(replay, trialHost, onCompared)
  } finally {
    await trialHost.close()
  }
}

function differencesIn(object: string, { problem, differences }: TrialRestoreResult): readonly DamagedObject[] {
  if (problem !== undefined)
    return [{ object, fault: 'differs', observed: problem, expected: 'a server with the state of the backup' }]
  return differences.map(({ path, observed, expected }) => ({
    object,
    fault: 'differs',
    observed: `${path}: ${observed}`,
    expected,
  }))
}

const percent =
  (showProgress: ProgressCallback) =>
  ({ object: objectName, bytes, total }: { readonly object: string; readonly bytes: number; readonly total: number }) =>
    showProgress(`${Math.floor((100 * bytes) / Math.max(1, total))} %  ${objectName}`)

const estimateScratchBytes = ({ objects }: Manifest): number => {
  const zookeeperBytes = objects
    .filter(({ content }) => isZookeeperObjectKind(content.kind))
    .reduce((totalPlainBytes, { plainBytes }) => totalPlainBytes + plainBytes, 0)
  return estimateScratchDiskBytes({ bytes: zookeeperBytes, snapshotBytes: zookeeperBytes })
}

/** Returns the verification level that a finding fails. The levels below it passed. */
function levelOf({ fault }: DamagedObject, targetLevel: VerificationLevel): VerificationLevel {
  if (fault === 'differs') return 'drilled'
  if (fault === 'contradicts') return 'opened'
  if (fault === 'not decodable') return targetLevel === 'drilled' ? 'opened' : targetLevel
  return 'stored'
}

function findLowestFailedLevel(
  findings: readonly DamagedObject[],
  targetLevel: VerificationLevel,
): VerificationLevel | undefined {
  return verificationLevels.find(level => findings.some(finding => levelOf(finding, targetLevel) === level))
}

function reachedOf(findings: readonly DamagedObject[], targetLevel: VerificationLevel): VerificationLevel | undefined {
  const failedLevel = findLowestFailedLevel(findings, targetLevel)
  if (failedLevel === undefined) return targetLevel
  // A backup that can't be opened may not be decodable either; only its bytes are known to be good.
  if (failedLevel === 'opened' && findings.some(({ fault }) => fault === 'not decodable')) return 'stored'
  return verificationLevels[verificationLevels.indexOf(failedLevel) - 1]
}

async function withEarlierResults(
  { ctx, store, request }: VerifyJob,
  { backup, findings, reached, manifest }: Outcome,
): Promise<VerificationRecord> {
  const { cluster } = ctx.file
  const oldRecord = manifest && (await readVerificationRecord(store, cluster, backup, await ctx.signing.trusted()))
  const failedLevel = findLowestFailedLevel(findings, request.level)
  const newFailure = failedLevel && { level: failedLevel, ...describeFindings(findings, manifest) }
  // Our signature must not vouch for a record of somebody we don't trust.
  const trustedOldRecord = oldRecord?.signed.by === 'trusted' ? oldRecord : undefined
  return mergeVerificationResult(trustedOldRecord, {
    backup,
    clusterId: cluster.id,
    verifiedAt: new Date().toISOString(),
    reached,
    failure: newFailure,
  })
}

/**
 * Saves the result. On failure it returns the reason instead of throwing, because a read-only store is not the backup's
 * fault.
 */
async function record({ ctx, store }: VerifyJob, verificationRecord: VerificationRecord): Promise<string | undefined> {
  try {
    const ownKeyLookup = await ctx.signing.ownKey()
    await writeVerificationRecord(
      store,
      ctx.file.cluster.name,
      verificationRecord,
      ownKeyLookup.kind === 'usable' ? ownKeyLookup.key : 'nobody',
    )
    return undefined
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    return errorMessage(error)
  }
}
