// Finds the SSH keys to log in with.
import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import ssh2, { type IdentityCallback, type ParsedKey } from 'ssh2'
import { hasErrorCode, ignoreMissing, OperationError } from '../../base/errors.ts'

export interface SshIdentity {
  readonly file: string
  readonly key?: ParsedKey
  /** Why the key can't be used. */
  readonly unusable?: string
  readonly isEncrypted?: true
  /** The public key in SSH wire format, base64. Also known for an encrypted key that has a .pub file. */
  readonly publicKey?: string
}

/** The key files that ssh also tries by default. */
export const defaultIdentityFiles: readonly string[] = ['~/.ssh/id_ed25519', '~/.ssh/id_ecdsa', '~/.ssh/id_rsa']

export function expandTilde(path: string): string {
  return path === '~' || path.startsWith('~/') ? join(homedir(), path.slice(1)) : path
}

/** Reads an SSH key file. Does not throw for an encrypted or missing key, since the agent may have it. */
export async function readSshIdentity(file: string): Promise<SshIdentity> {
  const path = expandTilde(file)
  const publicKey = await readPublicKey(`${path}.pub`)
  const beside = publicKey === undefined ? {} : { publicKey }
  let text: Buffer
  try {
    text = await readFile(path)
  } catch (error) {
    return { file, ...beside, unusable: `${file} cannot be read (${codeOf(error)})` }
  }
  const key: ParsedKey | Error = ssh2.utils.parseKey(text)
  if (!(key instanceof Error)) {
    const wire = key.getPublicSSH().toString('base64')
    if (key.isPrivateKey()) return { file, key, publicKey: wire }
    return { file, publicKey: wire, unusable: `${file} is a public key; its private half must be in the agent` }
  }
  const encrypted = /encrypted|passphrase/i.test(key.message)
  const why = encrypted
    ? `is encrypted: load it into an agent with \`ssh-add ${file}\``
    : `cannot be parsed: ${key.message}`
  return { file, ...beside, unusable: `${file} ${why}`, ...(encrypted && { isEncrypted: true }) }
}

async function readPublicKey(path: string): Promise<string | undefined> {
  const text = await ignoreMissing(readFile(path, 'utf8'), error => hasErrorCode(error, 'ENOENT', 'EACCES'))
  return text?.split(/\s+/)[1]
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : String(error)
}

/** An agent that only offers allowed keys (IdentitiesOnly). */
export class FilteredSshAgent extends ssh2.OpenSSHAgent {
  readonly #allowed: ReadonlySet<string>

  constructor(socketPath: string, allowed: ReadonlySet<string>) {
    super(socketPath)
    this.#allowed = allowed
  }

  override getIdentities(callback: IdentityCallback<ParsedKey>): void {
    super.getIdentities((error, keys) => {
      if (error || !keys) return callback(error ?? new OperationError('the agent gave no list of keys'))
      callback(
        null,
        keys.filter(key => 'getPublicSSH' in key && this.#allowed.has(key.getPublicSSH().toString('base64'))),
      )
    })
  }
}
