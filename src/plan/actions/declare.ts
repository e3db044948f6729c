// How an action is declared: its name, its fields and its traits.

import { z } from 'zod'
import { formatDuration } from '../../base/text/durations.ts'
import type { Immutable } from '../types.ts'

/** A line of a description. Only `--verbose` shows a `detail`. */
export type Line = string | { readonly verboseText: string }

export const detail = (verboseText: string): Line => ({ verboseText })

export interface ActionTraits<Fields> {
  /** Returns what the text of a plan says beyond the step's title. */
  describe?(action: Fields): readonly Line[]
  /** The facts of its `node` or `masters` are recorded first, so that a pause can say what has changed. */
  readonly recordsFacts?: true
}

/** The code of `some-name` is the export `someNameHandler` of a file in `runs/action-files.ts`. */
export function declareAction<Name extends string, Fields extends z.ZodRawShape>(name: Name, fields: Fields) {
  const schema = z.strictObject({ type: z.literal(name), ...fields })
  const withTraits = (traits: ActionTraits<Immutable<z.infer<z.ZodObject<Fields>>>>) =>
    Object.assign(schema, { traits })
  return Object.assign(withTraits({}), { withTraits })
}

export const describeCommand = (
  { command, timeLimit }: { readonly command: string; readonly timeLimit?: number | undefined },
  before = '',
  after = '',
): readonly Line[] => [
  `${before}run this as root${timeLimit ? ` for up to ${formatDuration(timeLimit)}` : ''}${after}:`,
  ...command
    .trimEnd()
    .split('\n')
    .map(commandLine => `$ ${commandLine}`),
]
