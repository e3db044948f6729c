// Called by oclif when there is no such command (`oclif.hooks` in package.json).
import type { Hook } from '@oclif/core'
import { writeStderr } from '../base/text/terminal.ts'
import { unknownCommandError } from './did-you-mean.ts'
import { formatErrorText, supportsColours } from './failure.ts'

const unknownCommandHook: Hook.CommandNotFound = async ({ id, config }) => {
  const error = unknownCommandError(id.split(':'), config.commandIDs)
  process.exitCode = error.exitCode
  writeStderr(formatErrorText(error, { colours: supportsColours(process.stderr, process.env) }))
}

export default unknownCommandHook
