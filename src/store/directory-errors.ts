// Explains file system errors of a directory store.

import { hasErrorCode, unwrapSuppressed } from '../base/errors.ts'
import { shellQuoteIfNeeded } from '../base/text/shell-quote.ts'
import { suggest } from '../base/text/suggestion.ts'
import { StoreError } from './store.ts'

/**
 * Converts a file system error to a StoreError.
 * @param operation the operation that failed, e.g. `can't write a/b`
 * @param isReadingObject if true, a path that does not exist means a missing object, not a missing store
 */
export function directoryStoreError(
  storePath: string,
  operation: string,
  thrown: unknown,
  isReadingObject = false,
): StoreError {
  const error = unwrapSuppressed(thrown)
  if (error instanceof StoreError) return error
  const cause = error
  const quotedPath = shellQuoteIfNeeded(storePath)
  if (hasErrorCode(error, 'ENOSPC', 'EDQUOT', 'EFBIG')) {
    const suggestion = suggest`make room there, then start again; what is there:  dcosctl backup list`
    return new StoreError('no-space', storePath, `${operation}: no room left`, { suggestion, cause })
  }
  if (hasErrorCode(error, 'EACCES', 'EPERM', 'EROFS')) {
    const remedy = `see that this user may write there: ls -ld ${quotedPath}; findmnt -T ${quotedPath}`
    return new StoreError('denied', storePath, `${operation}: not allowed (${codeOf(error)})`, {
      suggestion: remedy,
      cause,
    })
  }
  if (isReadingObject && hasErrorCode(error, 'ENOENT', 'ENOTDIR', 'EISDIR', 'ELOOP')) {
    return new StoreError('not-found', storePath, `${operation}: there is no such file`, { cause })
  }
  if (hasErrorCode(error, 'ENOENT')) {
    const remedy = `if it is a mount, mount it; else: mkdir -m 700 ${quotedPath}`
    return new StoreError('no-such-place', storePath, `${operation}: there is no such directory`, {
      suggestion: remedy,
      cause,
    })
  }
  if (hasErrorCode(error, 'EISDIR', 'ENOTDIR', 'EEXIST')) {
    return new StoreError('bad-key', storePath, `${operation}: a file or folder is in the way of it`, { cause })
  }
  if (hasErrorCode(error, 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK')) {
    const remedy = 'keep backups on a file system with hard links (ext4, XFS, NFS)'
    return new StoreError('unsupported', storePath, `${operation}: this file system can't do that`, {
      suggestion: remedy,
      cause,
    })
  }
  return new StoreError('other', storePath, `${operation}: ${error instanceof Error ? error.message : String(error)}`, {
    cause,
  })
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'unknown'
}
