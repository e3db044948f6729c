// What the code of a command hands to `cli/` for printing.

import type { DcosctlError } from './errors.ts'

/** A command's result as text and as JSON, with the error if it failed. */
export interface CommandReport<Json> {
  readonly text: string
  readonly json: Json
  readonly error: DcosctlError | undefined
}
