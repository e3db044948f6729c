// Decides whether a cluster file can be trusted: it can name commands that we run.

/** The user who runs dcosctl. */
export interface CurrentUser {
  readonly uid: number
  /** The user who called sudo, if any. */
  readonly sudoUid: number | undefined
}

interface FileFacts {
  readonly uid: number
  readonly mode: number
}

const groupWriteBit = 0o020
const worldWriteBit = 0o002

export function getCurrentUser(environment: NodeJS.ProcessEnv): CurrentUser {
  const effectiveUid = process.geteuid?.() ?? 0
  const sudoUid = /^\d{1,10}$/.test(environment.SUDO_UID ?? '') ? Number(environment.SUDO_UID) : undefined
  // Only root's SUDO_UID can be trusted: anybody else can set it to any number.
  return { uid: effectiveUid, sudoUid: effectiveUid === 0 ? sudoUid : undefined }
}

export const hasTrustedOwner = ({ uid }: Pick<FileFacts, 'uid'>, currentUser: CurrentUser): boolean =>
  uid === 0 || uid === currentUser.uid || uid === currentUser.sudoUid

/** Returns why a cluster file found in the current folder can't be trusted, or undefined if it can. */
export function findWhyAutoFoundConfigIsUntrusted(fileStats: FileFacts, currentUser: CurrentUser): string | undefined {
  if (!hasTrustedOwner(fileStats, currentUser)) return `it belongs to user ${fileStats.uid}, not to you`
  if (currentUser.uid === 0 && fileStats.mode & groupWriteBit) return 'its group can write it, and you are root'
  return findWhyNamedConfigIsUntrusted(fileStats)
}

/**
 * Returns why a cluster file that the operator named can't be trusted. Any owner is fine, since the operator chose the
 * file.
 */
export const findWhyNamedConfigIsUntrusted = ({ mode }: Pick<FileFacts, 'mode'>): string | undefined =>
  mode & worldWriteBit ? 'everybody can write it' : undefined
