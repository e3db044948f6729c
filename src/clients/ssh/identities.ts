// Finds the SSH keys to log in with.
import { createPrivateKey } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import ssh2, { type ParsedKey } from 'ssh2'
import { hasErrorCode, ignoreMissing } from '../../base/errors.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import { certificateSuffix } from '../../formats/ssh-certificate.ts'
import { findPublicKeyInPrivateKeyFile } from '../../formats/ssh-key.ts'
import { getSshKeyType } from './known-hosts.ts'

export interface SshIdentity {
  readonly file: string
  readonly key?: ParsedKey
  /** Why the key can't be used. */
  readonly unusable?: string
  readonly isEncrypted?: true
  /** The public key in SSH wire format, base64. Usually also known for an encrypted key. */
  readonly publicKey?: string | undefined
  /** As in `ssh -i KEY -i CERTIFICATE`. */
  readonly isCertificate?: true
}

/** The key files that ssh also tries by default. Those of security keys are read only to explain a refused login. */
export const defaultIdentityFiles: readonly string[] = ['ed25519', 'ecdsa', 'rsa', 'ed25519_sk', 'ecdsa_sk'].map(
  keyType => `~/.ssh/id_${keyType}`,
)

export const isSecurityKeyType = (keyType: string): boolean => keyType.startsWith('sk-')

export function expandTilde(path: string): string {
  return path === '~' || path.startsWith('~/') ? join(homedir(), path.slice(1)) : path
}

/** Reads an SSH key file. Does not throw for an encrypted or missing key, since the agent may have it. */
export async function readSshIdentity(keyFile: string): Promise<SshIdentity> {
  const keyFilePath = expandTilde(keyFile)
  const commonFields = { file: keyFile, publicKey: await readPublicKey(`${keyFilePath}.pub`) }
  let keyFileBytes: Buffer
  try {
    keyFileBytes = await readFile(keyFilePath)
  } catch (error) {
    return { ...commonFields, unusable: `${keyFile} cannot be read (${codeOf(error)})` }
  }
  const keyFileText = keyFileBytes.toString()
  if (keyFileText.split(' ', 1)[0]?.endsWith(certificateSuffix))
    return { file: keyFile, isCertificate: true, unusable: `${keyFile} is a certificate, and needs its key` }
  const key: ParsedKey | Error = ssh2.utils.parseKey(convertPkcs8(keyFileText) ?? keyFileBytes)
  if (!(key instanceof Error)) {
    const publicKey = key.getPublicSSH().toString('base64')
    if (key.isPrivateKey()) return { ...commonFields, key, publicKey }
    return { ...commonFields, publicKey, unusable: `${keyFile} is a public key; its private half must be in the agent` }
  }
  const publicKey = commonFields.publicKey ?? findPublicKeyInPrivateKeyFile(keyFileText)?.toString('base64')
  const unusable = (reason: string): SshIdentity => ({ ...commonFields, publicKey, unusable: `${keyFile} ${reason}` })
  const quoted = shellQuoteIfNeeded(keyFilePath)
  if (isSecurityKeyType(getSshKeyType(publicKey ?? '')))
    return unusable('is a FIDO security key, which dcosctl does not support')
  if (/encrypted|passphrase/i.test(key.message) || keyFileText.includes('-----BEGIN ENCRYPTED PRIVATE KEY-----'))
    return { ...unusable(`is encrypted: load it into an agent with \`ssh-add ${quoted}\``), isEncrypted: true }
  return unusable(`cannot be parsed (${key.message}): if ssh reads it, convert it with \`ssh-keygen -p -f ${quoted}\``)
}

/** Converts an RSA or ECDSA key in PKCS#8, as OpenSSL 3 and cloud consoles write it, to the PEM that ssh2 reads. */
function convertPkcs8(keyText: string): string | undefined {
  if (!keyText.includes('-----BEGIN PRIVATE KEY-----')) return undefined
  try {
    const pkcs8Key = createPrivateKey(keyText)
    return pkcs8Key.export({ type: pkcs8Key.asymmetricKeyType === 'rsa' ? 'pkcs1' : 'sec1', format: 'pem' }).toString()
  } catch {
    return undefined
  }
}

export async function readPublicKey(pubPath: string): Promise<string | undefined> {
  const publicKeyLine = await ignoreMissing(readFile(pubPath, 'utf8'), error => hasErrorCode(error, 'ENOENT', 'EACCES'))
  return publicKeyLine?.split(/\s+/)[1]
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : String(error)
}
