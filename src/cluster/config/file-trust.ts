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

const groupWrites = 0o020
const everybodyWrites = 0o002

export function currentUser(environment: NodeJS.ProcessEnv): CurrentUser {
  const uid = process.geteuid?.() ?? 0
  const sudoUid = /^\d{1,10}$/.test(environment.SUDO_UID ?? '') ? Number(environment.SUDO_UID) : undefined
  // Only root's SUDO_UID can be trusted: anybody else can set it to any number.
  return { uid, sudoUid: uid === 0 ? sudoUid : undefined }
}

export const isOurs = ({ uid }: Pick<FileFacts, 'uid'>, account: CurrentUser): boolean =>
  uid === 0 || uid === account.uid || uid === account.sudoUid

/** Returns why a cluster file found in the current folder can't be trusted, or undefined if it can. */
export function whyFoundIsUnsafe(file: FileFacts, account: CurrentUser): string | undefined {
  if (!isOurs(file, account)) return `it belongs to user ${file.uid}, not to you`
  if (account.uid === 0 && file.mode & groupWrites) return 'its group can write it, and you are root'
  return whyNamedIsUnsafe(file)
}

/**
 * Returns why a cluster file that the operator named can't be trusted. Any owner is fine, since the operator chose the
 * file.
 */
export const whyNamedIsUnsafe = ({ mode }: Pick<FileFacts, 'mode'>): string | undefined =>
  mode & everybodyWrites ? 'everybody can write it' : undefined
