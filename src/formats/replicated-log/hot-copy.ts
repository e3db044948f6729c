// Makes the script that copies replicated logs on a running master.
import { readScript, withVariables } from '../../base/shell/script.ts'

const hotCopyScript = readScript(import.meta, 'scripts/hot-copy.sh')

export interface LogFolders {
  /** The absolute path of the folder that contains `replicated_log`. */
  readonly root: string
  /** The same for `overlay_replicated_log`, if that is elsewhere. */
  readonly logDataFolder?: string
}

export interface LogCopyOptions {
  /** The time after which a stalled transfer is abandoned, because its hard links keep deleted tables on the disk. */
  readonly timeoutSeconds: number
  /**
   * A folder on the same disk in which to leave the copy, for a stopped master. Hard links are enough there, because
   * LevelDB never writes to an old table, log or manifest (google/leveldb DBImpl::Recover).
   */
  readonly localCopyFolder?: string
}

/**
 * Builds a `sh` script for the owner of the files to run. It needs the GNU tools of EL7, and changes no file of Mesos.
 * The tar stream on stdout is complete only after exit 0; verify it with `decodeLogArchive`.
 * @throws RangeError if a folder is not absolute or `timeoutSeconds` is not positive
 */
export function buildLogCopyScript(
  { root, logDataFolder: overlayRoot = root }: LogFolders,
  { timeoutSeconds, localCopyFolder }: LogCopyOptions,
): string {
  for (const folder of [root, overlayRoot])
    if (!folder.startsWith('/'))
      throw new RangeError(`the folder of the replicated logs must be absolute, not "${folder}"`)
  if (!Number.isInteger(timeoutSeconds) || timeoutSeconds < 1)
    throw new RangeError(`${timeoutSeconds} is no number of seconds to wait`)
  return withVariables(hotCopyScript, { root, overlayRoot, timeoutSeconds, keepIn: localCopyFolder ?? '' })
}

export const streamSavedLogsScript = readScript(import.meta, 'scripts/print-kept-copy.sh')
