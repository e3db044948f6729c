// Our keys and signatures, and ssh-keygen's, in both directions.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  formatPrivateKeyFile,
  formatSshPublicKey,
  generateSshKey,
  parsePrivateKeyFile,
  sshKeyFingerprint,
} from '../../../src/formats/ssh-key.ts'
import { createSshSignature, verifySshSignature } from '../../../src/formats/ssh-signature.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'

const message = Buffer.from('{"format":"dcosctl-backup"}\n')

test('a signature names its key, and is one of these bytes for this purpose alone', () => {
  const key = generateSshKey('me')
  const signature = createSshSignature(message, 'backup', key)

  expect(verifySshSignature(message, 'backup', signature)).toEqual(key.publicKey)
  expect(() => verifySshSignature(Buffer.from('other bytes'), 'backup', signature)).toThrow(
    'not the signature of these',
  )
  expect(() => verifySshSignature(message, 'file', signature)).toThrow('it is for "backup", not for file')
})

test('no byte of a signature can be changed', () => {
  const key = generateSshKey('me')
  const lines = createSshSignature(message, 'backup', key).split('\n')
  const blob = Buffer.from(lines.slice(1, -2).join(''), 'base64')
  for (let at = 0; at < blob.length; at++) {
    const flipped = Buffer.from(blob)
    flipped.writeUInt8(flipped.readUInt8(at) ^ 1, at)
    const text = [lines[0], flipped.toString('base64'), ...lines.slice(-2)].join('\n')
    expect(() => verifySshSignature(message, 'backup', text), `byte ${at}`).toThrow()
  }
})

test.each(['', 'nonsense', '-----BEGIN SSH SIGNATURE-----\nU1NIU0lH\n-----END SSH SIGNATURE-----\n'])(
  '%j is no signature',
  text => {
    expect(() => verifySshSignature(message, 'backup', text)).toThrow()
  },
)

test('a key file is read back as it was written', () => {
  for (let length = 0; length < 9; length++) {
    const key = generateSshKey('c'.repeat(length))
    const { publicKey, comment, privateKey } = parsePrivateKeyFile(formatPrivateKeyFile(key))
    expect({ publicKey, comment }).toEqual({ publicKey: key.publicKey, comment: key.comment })
    expect(privateKey.equals(key.privateKey)).toBe(true)
  }
})

const keygen = '/usr/bin/ssh-keygen'
const withKeygen = unless(notInstalled([keygen]))
const run = (args: readonly string[], input: Buffer | string = '') =>
  execFileSync(keygen, args, { input, stdio: 'pipe' }).toString()

test('ssh-keygen reads our key, and accepts what it signed', withKeygen, () => {
  const folder = scratch()
  const key = generateSshKey('root@control')
  const file = join(folder, 'key')
  writeFileSync(file, formatPrivateKeyFile(key), { mode: 0o600 })
  writeFileSync(join(folder, 'signature'), createSshSignature(message, 'backup', key))
  writeFileSync(join(folder, 'allowed_signers'), `root@control ${formatSshPublicKey(key.publicKey)}\n`)

  expect(run(['-y', '-f', file])).toBe(`${formatSshPublicKey(key.publicKey)} root@control\n`)
  expect(run(['-l', '-f', file])).toContain(sshKeyFingerprint(key.publicKey))
  const verify = ['-Y', 'verify', '-f', join(folder, 'allowed_signers'), '-I', 'root@control', '-n', 'backup']
  const accepted = run([...verify, '-s', join(folder, 'signature')], message)
  expect(accepted).toContain(
    `Good "backup" signature for root@control with ED25519 key ${sshKeyFingerprint(key.publicKey)}`,
  )
})

test('what ssh-keygen made is read: its key, and its signature of either digest', withKeygen, () => {
  const file = join(scratch(), 'key')
  run(['-q', '-t', 'ed25519', '-N', '', '-C', 'by hand', '-f', file])
  const key = parsePrivateKeyFile(readFileSync(file, 'utf8'))
  expect(key.comment).toBe('by hand')
  for (const digest of ['sha512', 'sha256']) {
    const signature = run(['-Y', 'sign', '-q', '-f', file, '-n', 'backup', '-O', `hashalg=${digest}`], message)
    expect(verifySshSignature(message, 'backup', signature)).toEqual(key.publicKey)
  }
  run(['-q', '-p', '-N', 'a passphrase', '-f', file])
  expect(() => parsePrivateKeyFile(readFileSync(file, 'utf8'))).toThrow('it has a passphrase')
})
