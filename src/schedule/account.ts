// Finds the account that a schedule runs as.
import { execFile } from 'node:child_process'
import { userInfo } from 'node:os'
import { promisify } from 'node:util'
import { hasErrorCode, usageError } from '../base/errors.ts'

export interface UserAccount {
  readonly name: string
  readonly uid: number
  readonly gid: number
  readonly homeDir: string
}

/**
 * Returns the named account, or by default the user who typed the command, even under sudo.
 * @throws DcosctlError USAGE
 */
export async function lookUpAccount(userArg: string | undefined, environment: NodeJS.ProcessEnv): Promise<UserAccount> {
  const userName = userArg ?? environment.SUDO_USER ?? userInfo().username
  const [, , uid, gid, , homeDir] = (await readPasswdEntry(userName)).trim().split(':')
  if (uid && gid && homeDir) return { name: userName, uid: Number(uid), gid: Number(gid), homeDir }
  throw usageError(`There is no user ${userName} on this host.`)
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
