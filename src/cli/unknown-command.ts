// Called by oclif when there is no such command (`oclif.hooks` in package.json).
import type { Hook } from '@oclif/core'
import { toStderr } from '../base/text/terminal.ts'
import { hasColours } from './colours.ts'
import { noCommand } from './did-you-mean.ts'
import { errorText } from './failure.ts'

const unknownCommand: Hook.CommandNotFound = async ({ id, config }) => {
  const ending = noCommand(id.split(':'), config.commandIDs)
  process.exitCode = ending.exitCode
  toStderr(errorText(ending, { colours: hasColours(process.stderr, process.env) }))
}

export default unknownCommand
