// The name of the account that this process runs as.
import { userInfo } from 'node:os'

/** A container may run under a number that /etc/passwd does not list. That number is then the name. */
export function getUserName(): string {
  try {
    return userInfo().username
  } catch {
    return `uid-${process.getuid?.()}`
  }
}
