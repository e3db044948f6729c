// Checks who signed a backup, and whether you trust that key.
import { Failed } from '../base/errors.ts'
import { fingerprint, type PrivateSshKey, publicKeyText, verifierOf } from '../formats/ssh-key.ts'
import { signingKey, sshSignature } from '../formats/ssh-signature.ts'
import { collected } from './bytes.ts'
import { type Manifest, manifestBytes, signatureName } from './manifest.ts'
import { isNotFound, type Store } from './store.ts'

/** The signature namespace, as passed to `ssh-keygen -Y verify -n`. */
const namespace = 'dcosctl-backup'

/** Someone whose backups you trust. */
export interface Signer {
  readonly name: string
  /** The public key, in SSH wire format. */
  readonly publicKey: Buffer
}

export type Signed =
  | { readonly by: 'trusted'; readonly name: string; readonly fingerprint: string }
  | { readonly by: 'unknown-signer'; readonly fingerprint: string; readonly key: string }
  | { readonly by: 'nobody' }
  /** The signature does not fit: the manifest was changed, or it belongs to another backup. */
  | { readonly by: 'bad-signature'; readonly why: string }

/** Parses a line of an `allowed_signers` or `.pub` file. @throws Error that says what is wrong */
export function parseSigner(line: string): Signer {
  const [, before, base64, after] = /^(.*?)\bssh-ed25519 ([A-Za-z0-9+/=]+)(?: (.*))?$/.exec(line.trim()) ?? []
  if (base64 === undefined) throw new Failed('holds no key of type ssh-ed25519')
  const publicKey = Buffer.from(base64, 'base64')
  verifierOf(publicKey)
  const [name, options] = (before ?? '').trim().split(/ (.*)/)
  if (options && options !== `namespaces="${namespace}"`)
    throw new Failed(`has options that dcosctl can't honour: ${options}`)
  return { name: name || after || fingerprint(publicKey), publicKey }
}

export const signature = (bytes: Uint8Array, key: PrivateSshKey): string => sshSignature(bytes, namespace, key)

/** Checks a signature against the trusted keys. @param text the signature, if there is one */
export function signedBy(bytes: Uint8Array, text: string | undefined, trusted: readonly Signer[]): Signed {
  if (text === undefined) return { by: 'nobody' }
  let publicKey: Buffer
  try {
    publicKey = signingKey(bytes, namespace, text)
  } catch (error) {
    return { by: 'bad-signature', why: error instanceof Error ? error.message : String(error) }
  }
  const signer = trusted.find(one => one.publicKey.equals(publicKey))
  if (!signer) return { by: 'unknown-signer', fingerprint: fingerprint(publicKey), key: publicKeyText(publicKey) }
  return { by: 'trusted', name: signer.name, fingerprint: fingerprint(publicKey) }
}

export const largestSignature = 8 * 1024

/**
 * Checks a backup's signature. It covers the whole backup, because the manifest contains the digest of every object.
 * @throws StoreError
 */
export async function whoSigned(
  store: Store,
  cluster: string,
  of: Manifest,
  trusted: readonly Signer[],
): Promise<Signed> {
  const key = `${cluster}/${of.backup}/${signatureName}`
  try {
    const text = (await collected(await store.get(key), largestSignature)).toString('latin1')
    return signedBy(manifestBytes(of), text, trusted)
  } catch (error) {
    if (isNotFound(error)) return { by: 'nobody' }
    if (error instanceof RangeError) return { by: 'bad-signature', why: 'it is too long for a signature' }
    throw error
  }
}

/** Describes the signature as a phrase to embed in a sentence. */
export function saySigned(signed: Signed): string {
  switch (signed.by) {
    case 'trusted':
      return `signed by ${signed.name}, ${signed.fingerprint}`
    case 'unknown-signer':
      return `signed by a key that is not trusted here, ${signed.fingerprint}`
    case 'nobody':
      return 'not signed'
    case 'bad-signature':
      return `badly signed: ${signed.why}`
  }
}
