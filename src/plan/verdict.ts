// The three answers of a check: yes, no and unknown.

import type { Suggestion } from '../base/text/suggestion.ts'
import type { CheckVerdict } from './types.ts'

type Failure = CheckVerdict & { readonly passed: false }

/** An empty warning is none, so that a caller can pass a joined list. */
export function passVerdict(observed: string, expected: string, warning?: string): CheckVerdict {
  const verdict = { passed: true, observed, expected } as const
  return warning ? { ...verdict, warning } : verdict
}

export function failVerdict(observed: string, expected: string, suggestion?: Suggestion): Failure {
  const verdict = { passed: false, observed, expected } as const
  return suggestion === undefined ? verdict : { ...verdict, suggestion }
}

/** The check could not find out. That does not pass, although there may be no problem. */
export function unknownVerdict(observed: string, expected: string, suggestion?: Suggestion): Failure {
  return { ...failVerdict(observed, expected, suggestion), unknown: true }
}
