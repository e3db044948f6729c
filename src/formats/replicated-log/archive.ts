// Verifies the tar stream of a hot copy of replicated logs.
import { buffer } from 'node:stream/consumers'
import type { LevelDbFiles } from '../leveldb/directory.ts'
import { readTarEntries } from '../tar.ts'
import { ReplicatedLogDamageError } from './damage.ts'
import { describeReplica, findReasonsNotToRestoreReplica, type ReplicaDescription } from './description.ts'
import { overlayVariableName } from './overlay.ts'
import { registryVariableName } from './registry.ts'
import { type Replica, readReplica } from './replica.ts'
import { markTrailingWritesLearned } from './trailing-writes.ts'

/** The variable that each log of a master holds. */
const variables = { replicated_log: registryVariableName, overlay_replicated_log: overlayVariableName } as const

export type ReplicatedLogName = keyof typeof variables

export const getLogVariableName = (logName: ReplicatedLogName): string => variables[logName]

/** The size limit for an archive of replicated logs, which is decoded in memory. Real logs have tens of megabytes. */
export const maxLogArchiveBytes = 512 * 1024 * 1024

export type ReplicatedLogCheckResult =
  | {
      readonly log: ReplicatedLogName
      readonly sound: true
      readonly replica: Replica
      /** The replica with its last unfinished writes marked as learned. A restore starts the masters from this one. */
      readonly settledReplica: Replica
      readonly description: ReplicaDescription
      /** Reasons not to restore the log even though it is intact, such as missing positions. */
      readonly concerns: readonly string[]
    }
  | {
      readonly log: ReplicatedLogName
      readonly sound: false
      /** The damaged file in the log's directory, and the offset in it if known. */
      readonly file: string
      readonly damageOffset: number | undefined
      readonly problem: string
    }

/**
 * Decodes `./replicated_log/…` and `./overlay_replicated_log/…` completely.
 * @throws ReplicatedLogDamageError for anything else, or more than `maxBytes` bytes; Error if it is cut off or empty
 */
export async function decodeLogArchive(
  logArchiveTar: AsyncIterable<unknown>,
  maxArchiveBytes: number = maxLogArchiveBytes,
): Promise<ReplicatedLogCheckResult[]> {
  const filesByLogName = await readLogArchiveFiles(logArchiveTar, maxArchiveBytes)
  return [...filesByLogName].map(([logName, levelDbFiles]) => checkReplicatedLog(logName, levelDbFiles))
}

/** Decodes one log directory. */
export function checkReplicatedLog(logName: ReplicatedLogName, levelDbFiles: LevelDbFiles): ReplicatedLogCheckResult {
  try {
    const replicaAsCopied = readReplica(levelDbFiles)
    const replicaWithTailLearned = readReplica(markTrailingWritesLearned(levelDbFiles).files)
    return {
      log: logName,
      sound: true,
      replica: replicaAsCopied,
      settledReplica: replicaWithTailLearned,
      description: describeReplica(replicaAsCopied),
      concerns: findReasonsNotToRestoreReplica(replicaWithTailLearned, variables[logName]),
    }
  } catch (error) {
    if (!(error instanceof ReplicatedLogDamageError)) throw error
    return { log: logName, sound: false, file: error.file, damageOffset: error.offset, problem: error.problem }
  }
}

/** Reads the files of each log into memory. @throws the same errors as `decodeLogArchive` */
export async function readLogArchiveFiles(
  logArchiveTar: AsyncIterable<unknown>,
  maxArchiveBytes: number = maxLogArchiveBytes,
): Promise<Map<ReplicatedLogName, Map<string, Uint8Array>>> {
  const filesByLogName = new Map<ReplicatedLogName, Map<string, Uint8Array>>()
  let totalEntryBytes = 0
  for await (const tarEntry of readTarEntries(logArchiveTar)) {
    const { name: path, type, size = 0 } = tarEntry.header
    const [, logFolderName = '', fileName = ''] = /^(?:\.\/)?([^/]+)\/?([^/]*)$/.exec(path) ?? []
    const isPlainFile = type === 'file' && fileName !== ''
    if (!isLog(logFolderName) || (!isPlainFile && !(type === 'directory' && fileName === ''))) {
      throw new ReplicatedLogDamageError({ file: path }, `does not belong into an archive of replicated logs (${type})`)
    }
    totalEntryBytes += size
    if (totalEntryBytes > maxArchiveBytes)
      throw new ReplicatedLogDamageError(
        { file: path },
        `takes the archive beyond ${maxArchiveBytes} bytes, the most that is decoded`,
      )
    const bytesByFileName = filesByLogName.get(logFolderName) ?? new Map<string, Uint8Array>()
    filesByLogName.set(logFolderName, bytesByFileName)
    if (bytesByFileName.has(fileName)) throw new ReplicatedLogDamageError({ file: path }, 'is twice in the archive')
    const fileBytes = await buffer(tarEntry)
    if (isPlainFile) bytesByFileName.set(fileName, fileBytes)
  }
  if (filesByLogName.size === 0) throw new Error('the archive holds no replicated log')
  return filesByLogName
}

function isLog(folderName: string): folderName is ReplicatedLogName {
  return Object.hasOwn(variables, folderName)
}
