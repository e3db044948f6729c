// Reads the file of `RevokedHostKeys` (ssh_config(5)): a list of public keys, or a KRL.

import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { expandTilde } from './identities.ts'
import { getSshKeyType } from './known-hosts.ts'

export interface RevokedKeys {
  readonly file: string
  /**
   * @param hostKey in SSH's wire format
   * @throws OperationError if it can't tell
   */
  has(hostKey: Buffer): boolean
}

const krlMagic = 'SSHKRL\n\0'

/** Never throws. If the file can't be read, `has` does, so every host is refused as ssh refuses it. */
export async function readRevokedKeys(file: string): Promise<RevokedKeys> {
  try {
    const text = await readFile(expandTilde(file), 'latin1')
    if (text.startsWith(krlMagic)) return { file, has: hostKey => askKrl(expandTilde(file), hostKey) }

    const keys = parseKeyList(text)
    // A certificate holds the fields of its key, and ssh takes it for that key.
    return { file, has: hostKey => keys.some(key => key.includes(withoutType(hostKey))) }
  } catch (error) {
    return {
      file,
      has() {
        throw new OperationError(errorMessage(error), { cause: error })
      },
    }
  }
}

const withoutType = (key: Buffer): Buffer => key.subarray(4 + key.readUInt32BE(0))

/** @throws OperationError for a line that is no key, since it may be meant to revoke one */
function parseKeyList(text: string): readonly Buffer[] {
  return text.split('\n').flatMap((line, index) => {
    const [type = '', base64 = ''] = line.trim().split(/\s+/)
    if (type === '' || type.startsWith('#')) return []
    if (getSshKeyType(base64) !== type) throw new OperationError(`line ${index + 1} is not a public key`)
    return [Buffer.from(base64, 'base64')]
  })
}

/** `ssh-keygen -Q` reads the key only from a file, and exits with 1 for a revoked one. */
function askKrl(krlFile: string, hostKey: Buffer): boolean {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'dcosctl-'))
  const keyFile = join(folder.path, 'host.pub')
  const base64 = hostKey.toString('base64')
  writeFileSync(keyFile, `${getSshKeyType(base64)} ${base64}\n`)

  const { error, status, stdout, stderr } = spawnSync('ssh-keygen', ['-Q', '-f', krlFile, keyFile], {
    encoding: 'utf8',
    timeout: 10_000,
  })
  if (error) throw new OperationError(`it is a KRL, which needs ssh-keygen: ${errorMessage(error)}`)
  if (status === 0) return false
  if (stdout.includes('REVOKED')) return true
  throw new OperationError(stderr.trim() || `ssh-keygen has ended with ${status}`)
}
