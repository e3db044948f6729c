// Fits the advice of errors to `init`, which shares its code with commands that have a cluster file.

import { DcosctlError } from '../../base/errors.ts'
import { getSuggestedArgs, type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { describeFailure } from '../../cli/failure.ts'
import { toUserFacingError } from '../../cli/operator-error.ts'

function needsClusterFile(suggestion: Suggestion): boolean {
  const [program, command] = getSuggestedArgs(suggestion)
  return program === 'dcosctl' && command !== 'init'
}

/** @param master the host of `--master`, which is worth a look if no other advice is left */
export function adaptSuggestionsToInit(thrown: unknown, master: string | undefined): unknown {
  const error = toUserFacingError(thrown)
  const { code, what, state, next } = describeFailure(error)
  if (!next.some(needsClusterFile)) return thrown
  const usable = next.filter(suggestion => !needsClusterFile(suggestion))
  const instead =
    master === undefined
      ? suggest`to see each step, run the same command with:  --verbose`
      : suggest`see which services of DC/OS run there:  ssh ${master} systemctl list-units --all 'dcos-*'`
  const details = { what, ...(state && { state }), next: usable.length > 0 ? usable : [instead], cause: error }
  // An internal error is printed with its stack.
  return Object.assign(new DcosctlError(code, details), { stack: error.stack })
}
