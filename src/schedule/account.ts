// Finds the account that a schedule runs as.
import { execFile } from 'node:child_process'
import { userInfo } from 'node:os'
import { promisify } from 'node:util'
import { hasErrorCode, usageError } from '../base/errors.ts'

export interface UserAccount {
  readonly name: string
  readonly uid: number
  readonly gid: number
  readonly home: string
}

/**
 * Returns the named account, or by default the user who typed the command, even under sudo.
 * @throws DcosctlError USAGE
 */
export async function lookUpAccount(named: string | undefined, environment: NodeJS.ProcessEnv): Promise<UserAccount> {
  const name = named ?? environment.SUDO_USER ?? userInfo().username
  const [, , uid, gid, , home] = (await readPasswdEntry(name)).trim().split(':')
  if (uid && gid && home) return { name, uid: Number(uid), gid: Number(gid), home }
  throw usageError(`There is no user ${name} on this host.`)
}

/** Returns the user's passwd(5) line, or '' if there is no such user. */
async function readPasswdEntry(accountName: string): Promise<string> {
  if (!/^[a-z_][\w.-]*\$?$/i.test(accountName)) return ''
  try {
    return (await promisify(execFile)('getent', ['passwd', accountName])).stdout
  } catch (error) {
    // getent(1): 2 means "not found".
    if (hasErrorCode(error, '2')) return ''
    throw error
  }
}
