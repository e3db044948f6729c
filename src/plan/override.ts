// What an override accepts, and the command for it in suggestions.

import {
  changeSuggestedCommand,
  getSuggestedArgs,
  type ShellCommand,
  type Suggestion,
  shell,
} from '../base/text/suggestion.ts'
import { type CheckVerdict, type Gate, hookNames, listDifferences } from './types.ts'

/** Returns the fields of a verdict whose failures another gate must ask about again. */
export const atThisGate = (differences: readonly string[]) => ({ differences, isLocal: true }) as const

/** Returns the names under which the run accepts a verdict's failures. It accepts nothing in any other way. */
export function listFailures(gateId: string, verdict: CheckVerdict | undefined): readonly string[] {
  const names = verdict ? listDifferences(verdict) : []
  return verdict?.differences && !verdict.isLocal ? names : names.map(name => `${gateId}: ${name}`)
}

/** Returns why this verdict of the gate can't be overridden, if that is so. */
export const findOverrideBan = (
  gate: Pick<Gate, 'noOverride'> | undefined,
  verdict: CheckVerdict | undefined,
): string | undefined => (verdict?.isUnproven ? undefined : gate?.noOverride)

export const buildGateOverrideCommand = (gateId: string): ShellCommand =>
  shell`dcosctl run resume --override ${gateId} --reason '…'`

/** Stands for the id of the gate in a check's suggestion, since a check does not know it. */
const gatePlaceholder = 'GATE'

export const gateOverrideCommandTemplate = buildGateOverrideCommand(gatePlaceholder)

export const fillInGateId = (suggestion: Suggestion, gateId: string): Suggestion =>
  offersOverride(suggestion)
    ? changeSuggestedCommand(suggestion, commandArgs =>
        commandArgs.flatMap(arg => (arg === gatePlaceholder ? shell`${gateId}`.args : arg)),
      )
    : suggestion

export const offersOverride = (suggestion: Suggestion | undefined): boolean =>
  getSuggestedArgs(suggestion).includes('--override')

/** In place of a gate, an override may name a hook. The run then does without it while the cluster file lacks it. */
export const isHookWaiver = (name: string): boolean => hookNames.some(hook => name === `hooks.${hook}`)
