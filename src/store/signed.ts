// Checks who signed a backup, and whether you trust that key.
import { OperationError } from '../base/errors.ts'
import { getSuggestedArgs, type Suggestion, suggest } from '../base/text/suggestion.ts'
import { formatSshPublicKey, type PrivateSshKey, parseEd25519PublicKey, sshKeyFingerprint } from '../formats/ssh-key.ts'
import { createSshSignature, verifySshSignature } from '../formats/ssh-signature.ts'
import { readStreamToBuffer } from './bytes.ts'
import { getFurtherSignaturePrefix } from './folders.ts'
import { getStoredBytes, type Manifest, signatureFileName } from './manifest.ts'
import { isObjectNotFoundError, type Store } from './store.ts'

/** The signature namespace, as passed to `ssh-keygen -Y verify -n`. */
const namespace = 'dcosctl-backup'

/** Someone whose backups you trust. */
export interface TrustedSigner {
  readonly name: string
  /** The public key, in SSH wire format. */
  readonly publicKey: Buffer
}

export type SignatureStatus =
  | { readonly by: 'trusted'; readonly name: string; readonly fingerprint: string }
  | { readonly by: 'unknown-signer'; readonly fingerprint: string; readonly key: string }
  | { readonly by: 'nobody' }
  /** The signature does not fit: the manifest was changed, or it belongs to another backup. */
  | { readonly by: 'bad-signature'; readonly why: string }

/** Parses a line of an `allowed_signers` or `.pub` file. @throws Error that says what is wrong */
export function parseSigner(line: string): TrustedSigner {
  const [, nameAndOptions, base64, comment] = /^(.*?)\bssh-ed25519 ([A-Za-z0-9+/=]+)(?: (.*))?$/.exec(line.trim()) ?? []
  if (base64 === undefined) throw new OperationError('holds no key of type ssh-ed25519')
  const publicKey = Buffer.from(base64, 'base64')
  parseEd25519PublicKey(publicKey)
  const [signerName, signerOptions] = (nameAndOptions ?? '').trim().split(/ (.*)/)
  if (signerOptions && signerOptions !== `namespaces="${namespace}"`)
    throw new OperationError(`has options that dcosctl can't honour: ${signerOptions}`)
  return { name: signerName || comment || sshKeyFingerprint(publicKey), publicKey }
}

export const createBackupSignature = (bytesToSign: Uint8Array, privateSigningKey: PrivateSshKey): string =>
  createSshSignature(bytesToSign, namespace, privateSigningKey)

/** Checks a signature against the trusted keys. @param signatureText the signature, if there is one */
export function checkSignature(
  signedBytes: Uint8Array,
  signatureText: string | undefined,
  trustedSigners: readonly TrustedSigner[],
): SignatureStatus {
  if (signatureText === undefined) return { by: 'nobody' }
  let publicKey: Buffer
  try {
    publicKey = verifySshSignature(signedBytes, namespace, signatureText)
  } catch (error) {
    return { by: 'bad-signature', why: error instanceof Error ? error.message : String(error) }
  }
  const matchingSigner = trustedSigners.find(candidate => candidate.publicKey.equals(publicKey))
  if (!matchingSigner)
    return { by: 'unknown-signer', fingerprint: sshKeyFingerprint(publicKey), key: formatSshPublicKey(publicKey) }
  return { by: 'trusted', name: matchingSigner.name, fingerprint: sshKeyFingerprint(publicKey) }
}

const maxSignatureBytes = 8 * 1024

/** Returns the key of the backup's first signature, or of the further one by the signer with this fingerprint. */
export const getSignatureKey = (clusterName: string, backupName: string, fingerprint?: string): string =>
  fingerprint === undefined
    ? `${clusterName}/${backupName}/${signatureFileName}`
    : getFurtherSignaturePrefix(clusterName, backupName) +
      Buffer.from(fingerprint.replace('SHA256:', ''), 'base64').toString('hex', 0, 8)

/**
 * Checks a backup's signature. It covers the whole backup, because the manifest contains the digest of every object.
 * If it is by an unknown key, a further one by a trusted key counts instead.
 * @throws StoreError
 */
export async function checkBackupSignature(
  store: Store,
  clusterName: string,
  manifest: Manifest,
  trustedSigners: readonly TrustedSigner[],
): Promise<SignatureStatus> {
  const check = async (fingerprint?: string) =>
    (await readSignature(store, getSignatureKey(clusterName, manifest.backup, fingerprint), manifest, trustedSigners))
      .signed
  const first = await check()
  for (const { publicKey } of first.by === 'unknown-signer' ? trustedSigners : []) {
    const further = await check(sshKeyFingerprint(publicKey))
    if (further.by === 'trusted') return further
  }
  return first
}

/** Reads and checks one signature of a manifest. @throws StoreError */
export async function readSignature(
  store: Store,
  key: string,
  manifest: Manifest,
  trustedSigners: readonly TrustedSigner[],
): Promise<{ readonly signed: SignatureStatus; readonly bytes?: Buffer }> {
  try {
    const bytes = await readStreamToBuffer(await store.get(key), maxSignatureBytes)
    return { signed: checkSignature(getStoredBytes(manifest), bytes.toString('latin1'), trustedSigners), bytes }
  } catch (error) {
    if (isObjectNotFoundError(error)) return { signed: { by: 'nobody' } }
    if (error instanceof RangeError) return { signed: { by: 'bad-signature', why: 'it is too long for a signature' } }
    throw error
  }
}

/** Returns the first advice for a good signature by an unknown key, and nothing for any other. */
export const suggestTrustingSigner = (signed: SignatureStatus | undefined): readonly Suggestion[] =>
  signed?.by === 'unknown-signer'
    ? [
        suggest`if another host or account of yours signs with this key, trust it. Compare ${signed.fingerprint} with the fingerprint that \`ssh-keygen -lf ~/.local/state/dcosctl/signing-key\` prints there. If they are the same, add to the list \`signers\` in the cluster file:  ${signed.key}`,
      ]
    : []

export const suggestsTrustingSigner = (suggestion: Suggestion): boolean =>
  getSuggestedArgs(suggestion)[0]?.startsWith("'ssh-ed25519 ") ?? false

/** Describes the signature as a phrase to embed in a sentence. */
export function formatSignatureStatus(signatureStatus: SignatureStatus): string {
  switch (signatureStatus.by) {
    case 'trusted':
      // A key without a name goes by its fingerprint.
      return `signed by ${[...new Set([signatureStatus.name, signatureStatus.fingerprint])].join(', ')}`
    case 'unknown-signer':
      return `signed by a key that is not trusted here, ${signatureStatus.fingerprint}`
    case 'nobody':
      return 'not signed'
    case 'bad-signature':
      return `badly signed: ${signatureStatus.why}`
  }
}
