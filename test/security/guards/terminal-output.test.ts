// Both ways to the terminal make control characters visible.
import { afterEach, expect, test, vi } from 'vitest'
import { writeStderr, writeStdout } from '../../../src/base/text/terminal.ts'

afterEach(() => void vi.restoreAllMocks())

test.each([
  ['stdout', writeStdout],
  ['stderr', writeStderr],
] as const)('%s gets no control characters of others', (stream, print) => {
  const write = vi.spyOn(process[stream], 'write').mockReturnValue(true)

  print('a1\u001b[2J\r\n')

  expect(write).toHaveBeenLastCalledWith('a1\\u001b[2J\\u000d\n')
})
