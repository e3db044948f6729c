// The type of arguments on the command line that are plain text.
import { Args } from '@oclif/core'

/**
 * Defines a string argument that is never read from stdin. By default oclif reads a missing argument from stdin, and
 * would consume the input of a shell loop.
 */
export const stringArgumentWithoutStdin = Args.custom<string>({ ignoreStdin: true })
