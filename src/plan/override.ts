// The command that overrides a gate, for use in suggestions.

import {
  changeSuggestedCommand,
  getSuggestedArgs,
  type ShellCommand,
  type Suggestion,
  shell,
} from '../base/text/suggestion.ts'
import { hookNames } from './types.ts'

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
