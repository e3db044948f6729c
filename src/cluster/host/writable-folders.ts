// Finds out, without writing, whether a service could write to a folder of ZooKeeper or LevelDB.
// A running server keeps its log open, and so notices nothing until it needs a new file.

import type { Problem } from '../../base/findings.ts'
import { readScript } from '../../base/shell/script.ts'
import { type ShellCommand, shell } from '../../base/text/suggestion.ts'
import type { KeyValues } from '../dcos/key-values.ts'

export const inspectFoldersScript = readScript(import.meta, 'scripts/inspect-folders.sh')

/** What root can run on a node about a problem. It becomes a suggestion where the nodes are known. */
export interface RootCommand {
  readonly words: string
  readonly command: ShellCommand
}

export interface FolderProblem extends Omit<Problem, 'suggestion'> {
  /** Continues a sentence about the service: `can't write to …`. */
  readonly message: string
  /** A lack of room has none. */
  readonly suggestion?: RootCommand
}

const mebibyte = 1024 * 1024

/** Room for the first transactions of a new log. After an election, a server may also write a snapshot. */
const minFreeBytes = 16 * mebibyte
const minFreeInodes = 10

/**
 * Judges what `inspectFolders` has printed about the folder `folderKey`.
 * @param allFolderKeys the service's folders, which a repair covers at once
 */
export function findFolderProblem(
  { getValue, getValues }: KeyValues,
  folderKey: string,
  allFolderKeys: readonly string[] = [folderKey],
): FolderProblem | 'unknown' | undefined {
  const path = getValue(`${folderKey} path`)
  const user = getValue(`${folderKey} user`)
  if (path === undefined || user === undefined) return 'unknown'
  const folderPaths = [
    ...new Set(allFolderKeys.flatMap(serviceFolderKey => getValue(`${serviceFolderKey} path`) ?? [])),
  ]
  const toFullPath = (relativePath = '.') => (relativePath === '.' ? path : `${path}/${relativePath}`)
  if (getValue(`${folderKey} closed`))
    return {
      message: `can't open ${path} as ${user}`,
      suggestion: { words: 'see what is missing or closed', command: shell`namei -l ${path}` },
    }
  if (/^ro(,|$)/.test(getValue(`${folderKey} mount`) ?? ''))
    return {
      message: `can't write to ${path}: it is mounted read-only`,
      suggestion: { words: 'see the mount, and look for disk errors in dmesg', command: shell`findmnt -T ${path}` },
    }

  const [, chattrFlag, fileWithChattrFlag] =
    /(?:^| )[-A-Za-z]{0,30}?([ia])[-A-Za-z]{0,30} \.\/?(\S*)/.exec(getValue(`${folderKey} attributes`) ?? '') ?? []
  if (chattrFlag)
    return {
      message: `can't change ${toFullPath(fileWithChattrFlag || '.')}: it is ${chattrFlag === 'i' ? 'immutable' : 'append-only'}`,
      suggestion: { words: 'remove that attribute', command: shell`chattr -R -${chattrFlag} ${folderPaths}` },
    }

  const [deniedFileOwner, deniedFile] = getValues(`${folderKey} denied`)[0]?.split(' ') ?? []
  if (deniedFileOwner !== undefined)
    return {
      message: `can't ${deniedFile === '.' ? 'write to' : 'use'} ${toFullPath(deniedFile)} as ${user}`,
      suggestion:
        deniedFileOwner === user
          ? { words: 'correct the permissions', command: shell`chmod -R u+rwX ${folderPaths}` }
          : { words: `give it back to ${user}`, command: shell`chown -R ${`${user}:`} ${folderPaths}` },
    }

  const [freeBlocks, blockSizeBytes = 0, freeInodes = 0, totalInodes = 0] = toNumbers(getValue(`${folderKey} free`))
  if (freeBlocks === undefined) return 'unknown'
  // Btrfs and others count no inodes.
  if (totalInodes > 0 && freeInodes < minFreeInodes) return { message: `has no inodes left in ${path}` }
  const [[, newestSnapshotBytes = 0] = []] = getValues(`${folderKey} snapshot`)
    .map(toNumbers)
    .toSorted(([mtimeA = 0], [mtimeB = 0]) => mtimeB - mtimeA)
  const requiredFreeBytes = minFreeBytes + newestSnapshotBytes
  if (freeBlocks * blockSizeBytes >= requiredFreeBytes) return undefined
  return { message: `needs ${Math.ceil(requiredFreeBytes / mebibyte)} MB free in ${path}, and has less` }
}

const toNumbers = (text = ''): readonly number[] => (/^[\d. ]+$/.test(text) ? text.split(' ').map(Number) : [])
