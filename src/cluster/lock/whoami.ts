// Identifies the user who runs dcosctl, or the original user under sudo.
import { hostname } from 'node:os'
import { getUserName } from '../../base/user-name.ts'
import { sanitizeName } from '../../plan/values.ts'

interface ProcessIdentity {
  readonly user: string
  readonly host: string
  readonly pid: number
}

/** Returns the user, host and process id in the form that the cluster lock accepts. */
export const whoami = (): ProcessIdentity => ({
  user: sanitizeName(process.env.SUDO_USER ?? getUserName()),
  host: sanitizeName(hostname()),
  pid: process.pid,
})

/** Returns `user@host`, which journals record as the author of a decision. */
export function formatUserAtHost(): string {
  const { user, host } = whoami()
  return `${user}@${host}`
}
