// Turns errors of lower layers into errors for the operator; others are internal errors.

import { DcosctlError, errorMessage, nothingChanged, OperationError, unwrapSuppressed } from '../../base/errors.ts'
import { capitalize } from '../../base/text/one-line.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { UnexpectedResponseError } from '../../clients/http/service.ts'
import { NodeError } from '../../clients/ssh/errors.ts'
import {
  NoZookeeperServerError,
  SessionExpiredError,
  ZookeeperAnswerError,
  ZookeeperConnectionLostError,
} from '../../clients/zookeeper/session/errors.ts'
import { ZookeeperNotServingError } from '../../clients/zookeeper/session/four-letter.ts'
import { WrongIdentityError } from '../../store/open-object.ts'
import { StoreError } from '../../store/store.ts'

/**
 * Returns true for a file system error, which has a code such as ENOSPC. Such an error concerns dcosctl's own files on
 * this host.
 */
const isFileError = (error: Error): error is Error & { readonly code: string; readonly path?: string } =>
  'code' in error && typeof error.code === 'string' && /^E[A-Z]+$/.test(error.code) && 'syscall' in error

const runCheckSuggestion = suggest`find out what is wrong:  dcosctl check`

export function toUserFacingError(thrownValue: unknown): Error {
  const unwrapped = unwrapSuppressed(thrownValue)
  const error = unwrapped instanceof Error ? unwrapped : new Error(String(unwrapped))
  const buildRefusal = (refusalMessage: string, ...suggestions: readonly Suggestion[]) =>
    new DcosctlError('REFUSED', { what: refusalMessage, state: nothingChanged, next: suggestions, cause: error })
  if (error instanceof NodeError && error.next.length === 0) {
    const { code, message, state = nothingChanged } = error
    return new DcosctlError(code, {
      what: message,
      state,
      next: [suggest`see what is wrong:  dcosctl check`],
      cause: error,
    })
  }
  if (error instanceof DcosctlError) return error
  if (error instanceof StoreError)
    return buildRefusal(`${errorMessage(error)}.`, ...(error.suggestion === undefined ? [] : [error.suggestion]))
  if (error instanceof WrongIdentityError) {
    return new DcosctlError('USAGE', {
      what: "The backup is intact, but the key in the --age-identity file can't open it.",
      state: nothingChanged,
      next: [
        suggest`use the key that belongs to it; see which ones do:  dcosctl backup show ${error.backup ?? 'NAME'}`,
        suggest`see the public key of a file:  age-keygen -y FILE`,
      ],
      cause: error,
    })
  }
  if (error instanceof ZookeeperAnswerError)
    return buildRefusal(`${capitalize(errorMessage(error))}.`, error.suggestion)
  if (
    [NoZookeeperServerError, ZookeeperConnectionLostError, SessionExpiredError, ZookeeperNotServingError].some(
      zookeeperErrorClass => error instanceof zookeeperErrorClass,
    )
  )
    return buildRefusal(`ZooKeeper can't be used: ${errorMessage(error)}.`, runCheckSuggestion)
  if (error instanceof UnexpectedResponseError) return buildRefusal(`${error.message}.`, runCheckSuggestion)
  if (error instanceof AggregateError && error.errors.every(isKnownError))
    return buildRefusal(`${errorMessage(error).replace(/\.$/, '')}.`, runCheckSuggestion)
  if (isFileError(error)) {
    const fileErrorMessage = `A file on this host can't be read or written: ${error.message}.`
    const suggestions = ['fix the disk or its permissions, then try again']
    return new DcosctlError('REFUSED', { what: fileErrorMessage, next: suggestions, cause: error })
  }
  if (error instanceof OperationError || (error instanceof Error && error.name === 'NoRoomError'))
    return buildRefusal(`${capitalize(errorMessage(error)).replace(/\.$/, '')}.`, runCheckSuggestion)
  return error
}

/** Returns true if the error converts to a DcosctlError. Used when several nodes failed at once. */
const isKnownError = (error: unknown): boolean =>
  error instanceof Error && toUserFacingError(error) instanceof DcosctlError
