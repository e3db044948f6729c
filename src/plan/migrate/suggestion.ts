// Up to 0.9.0, journals, plans and manifests stored a suggestion as one string.
import { type SuggestionValue, splitCommand } from '../../base/text/suggestion.ts'

export function parseSuggestionText(storedText: string): SuggestionValue {
  const [, text, commandLine] = /^(.*?[:?]) {2}(\S.*)$/.exec(storedText) ?? []
  if (text === undefined || commandLine === undefined) return { text: storedText }
  const { args } = splitCommand(commandLine)
  if (args.join(' ') !== commandLine) return { text: storedText }
  return {
    text,
    args,
    ...(text.startsWith('abandon this run if it is paused, then ') && { abandonsRun: true }),
  }
}
