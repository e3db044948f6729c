// Keys that sign backups in tests: the operator's own, and one that nobody knows. The same in every process of a test.
import { createHash, createPrivateKey, createPublicKey } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SigningKeys } from '../../src/cluster/config/signing.ts'
import { formatPrivateKeyFile, formatSshPublicKey, type PrivateSshKey } from '../../src/formats/ssh-key.ts'
import { encodeSshString } from '../../src/formats/ssh-wire.ts'
import { parseSigner } from '../../src/store/signed.ts'

/** An ed25519 key in PKCS #8 (RFC 8410, 7), up to its 32 bytes. */
const pkcs8 = Buffer.from('302e020100300506032b657004220420', 'hex')

function keyOf(comment: string): PrivateSshKey {
  const seed = createHash('sha256').update(comment).digest()
  const privateKey = createPrivateKey({ key: Buffer.concat([pkcs8, seed]), format: 'der', type: 'pkcs8' })
  const { x = '' } = createPublicKey(privateKey).export({ format: 'jwk' })
  const publicKey = Buffer.concat([encodeSshString('ssh-ed25519'), encodeSshString(Buffer.from(x, 'base64url'))])
  return { privateKey, publicKey, comment }
}

export const ownKey = keyOf('operator@control')
export const strangersKey = keyOf('mallory@elsewhere')

/** As `signers` of a cluster file names it. */
export const ownSigner = `operator@control ${formatSshPublicKey(ownKey.publicKey)}`
export const trusted = [parseSigner(ownSigner)]

const usable = { kind: 'usable', path: '/state/signing-key', key: ownKey } as const

export const signingInTests: SigningKeys = {
  ownKey: async () => usable,
  ownOrNewKey: async () => usable,
  trusted: async () => trusted,
}

/** An account as it is after its first backup, which tells about the key that it made. */
export function hasKeyAlready(stateHome: string): void {
  mkdirSync(join(stateHome, 'dcosctl'), { recursive: true, mode: 0o700 })
  writeFileSync(join(stateHome, 'dcosctl/signing-key'), formatPrivateKeyFile(ownKey), { mode: 0o600 })
}
