// What an operator reads of an error that a lower layer threw.
import { expect, test } from 'vitest'
import { errorMessage, hasErrorCode, OperationError } from '../../../../src/base/errors.ts'
import { formatErrorText } from '../../../../src/cli/failure.ts'
import { toUserFacingError } from '../../../../src/cluster/context/operator-error.ts'

const read = (thrown: unknown) => formatErrorText(toUserFacingError(thrown), { colours: false })

test('what went wrong outside is a refusal with its reason', () => {
  const thrown = new OperationError('srvr: the server closed the connection', {
    cause: new OperationError('m1 is down'),
  })
  expect(read(thrown)).toBe(`Error: Srvr: the server closed the connection: m1 is down.
Nothing was changed.
Code: REFUSED (exit 10)
Try this:
  * find out what is wrong:  dcosctl check
`)
})

test('a mistake in our own code is an internal error, whatever was thrown', () => {
  expect(read(new TypeError('x is undefined'))).toContain('Internal error: x is undefined')
  expect(read('boom')).toContain('Internal error: boom')
})

test('if writing a file fails, and closing it too, the error is that of closing', () => {
  const closeError = Object.assign(new Error('EDQUOT: disk quota exceeded, close'), {
    code: 'EDQUOT',
    syscall: 'close',
  })
  const thrown = new SuppressedError(closeError, new Error('EIO: i/o error, write'), 'An error was suppressed')

  expect(read(thrown)).toBe(read(closeError))
  expect(errorMessage(thrown)).toBe(closeError.message)
  expect(errorMessage(new Error('no journal', { cause: thrown }))).toBe(`no journal: ${closeError.message}`)
  expect(hasErrorCode(thrown, 'EDQUOT')).toBe(true)
})
