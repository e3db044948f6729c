// Reads the cluster file and known_hosts from a signer's newest backup in which both are intact.

import { DcosctlError } from '../../base/errors.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { loadAgeDecrypter } from '../../cluster/config/identity-file.ts'
import { formatDamagedObject } from '../../store/assessment.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import { type AssessedBackup, openCatalog } from '../../store/catalog.ts'
import { isFinishedBackupFolder, listBackupFolders } from '../../store/folders.ts'
import { type BackupObject, hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { readBackupObject } from '../../store/open-object.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { getSignatureKey, parseSigner, readSignature } from '../../store/signed.ts'
import type { Store } from '../../store/store.ts'
import { findDamagedObjects } from '../../store/verify-backup.ts'

export const nothingWrittenError = (
  errorCode: 'USAGE' | 'REFUSED' | 'CHECK_FAILED',
  message: string | readonly string[],
  ...suggestions: readonly Suggestion[]
): DcosctlError => new DcosctlError(errorCode, { what: message, state: 'Nothing was written.', next: suggestions })

export interface SignerAndIdentity {
  /** The fingerprint of the key that signed the backups, in the format of `ssh-keygen -l`. */
  readonly signer: string
  /** Path of an age identity file. */
  readonly identity: string | undefined
}

interface ControlFiles {
  readonly manifest: Manifest
  /** The signer's public key. */
  readonly key: string
  readonly clusterFile: string
  /** Undefined for an ensemble that is reached by its connection string. */
  readonly hosts: string | undefined
  /** One sentence for each newer backup that couldn't be used. */
  readonly skipped: readonly string[]
}

const askClusterSuggestion = suggest`ask the cluster instead:  dcosctl init --master HOST`

/** The size limit for a cluster file or known_hosts read from a backup. It is enough for ten thousand agents. */
const maxFileBytes = 32 * 1024 * 1024

/**
 * Returns the cluster file and known_hosts of the newest usable backup.
 * @throws DcosctlError, StoreError
 */
export async function readBackedUpClusterFileAndHosts(
  store: Store,
  name: string,
  signerAndIdentity: SignerAndIdentity,
): Promise<ControlFiles> {
  const { cluster: clusterIdentity, key } = await findSigned(store, name, signerAndIdentity.signer)
  const catalog = await openCatalog(store, clusterIdentity, { signers: [parseSigner(key)] })
  const skipped: string[] = []
  let signedBackupCount = 0
  for await (const entry of catalog.newestFirst()) {
    if (entry.kind === 'damaged') skipped.push(`${entry.backup} was skipped: ${entry.reason}.`)
    if (entry.kind !== 'whole' || entry.signed.by !== 'trusted') continue
    signedBackupCount++
    const { backup: backupName, manifest } = entry
    const fileObject = manifest.objects.find(candidate => hasObjectKind(candidate, 'cluster-file'))
    const hosts = manifest.objects.find(candidate => hasObjectKind(candidate, 'known-hosts'))
    if (!fileObject || (!hosts && fileObject.content.connect === undefined)) continue
    const damagedObjects = await findDamagedObjects(store, name, manifest, hosts ? [fileObject, hosts] : [fileObject])
    if (damagedObjects.length > 0) {
      skipped.push(`${backupName} was skipped: ${damagedObjects.map(formatDamagedObject).join(', ')}.`)
      continue
    }
    if (entry.problem) skipped.push(`Its cluster file is intact, but ${backupName} is not good: ${entry.problem.why}.`)
    const read = (objectToRead: BackupObject) => readText(store, entry, objectToRead, signerAndIdentity.identity)
    return { manifest, key, clusterFile: await read(fileObject), hosts: hosts && (await read(hosts)), skipped }
  }
  const failureMessage = `${signedBackupCount} backups of ${name} were signed by ${signerAndIdentity.signer}, and none holds a cluster file${skipped.length > 0 ? ' that is intact' : ''}.`
  throw nothingWrittenError('CHECK_FAILED', [failureMessage, ...skipped.slice(0, 5)], askClusterSuggestion)
}

/** Finds the signer's full public key and the cluster's id in a signed backup, given only a fingerprint and a name. */
async function findSigned(
  store: Store,
  clusterName: string,
  signerFingerprint: string,
): Promise<{ readonly cluster: Manifest['cluster']; readonly key: string }> {
  const backupFolders = (await listBackupFolders(store, clusterName)).filter(isFinishedBackupFolder)
  for (const { backup: backupName } of backupFolders.toReversed()) {
    const manifestResult = await readManifest(store, clusterName, backupName)
    if (!('manifest' in manifestResult) || manifestResult.manifest.cluster.name !== clusterName) continue
    for (const furtherBy of [undefined, signerFingerprint]) {
      const key = getSignatureKey(clusterName, backupName, furtherBy)
      const { signed } = await readSignature(store, key, manifestResult.manifest, [])
      if (signed.by === 'unknown-signer' && signed.fingerprint === signerFingerprint)
        return { cluster: manifestResult.manifest.cluster, key: signed.key }
    }
  }
  const failureMessage = `None of the ${backupFolders.length} backups of ${clusterName} in ${store.where} was signed by ${signerFingerprint}.`
  const signerSuggestion = suggest`name the fingerprint that init or the first backup printed:  --signer SHA256:…`
  throw nothingWrittenError('CHECK_FAILED', failureMessage, signerSuggestion, askClusterSuggestion)
}

async function readText(
  store: Store,
  { backup, manifest }: AssessedBackup,
  backupObject: BackupObject,
  identityPath: string | undefined,
): Promise<string> {
  const isEncrypted = backupObject.name.endsWith('.age')
  if (isEncrypted && identityPath === undefined)
    throw nothingWrittenError(
      'USAGE',
      `${backup} is encrypted.`,
      suggest`name the file that age-keygen wrote:  --age-identity FILE`,
    )
  const decrypter = isEncrypted && identityPath !== undefined ? await loadAgeDecrypter(identityPath) : undefined
  const plaintextStream = readBackupObject({ store, cluster: manifest.cluster.name, backup }, backupObject, decrypter)
  return (await readStreamToBuffer(plaintextStream, maxFileBytes)).toString()
}
