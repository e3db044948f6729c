// Quotes the output of a command or a hook in a message, and takes it out again where that leaves the control host.
// No pattern can find every secret in it, since a script does not choose the words of its crash.

/** The journals of earlier releases have these words too. */
const leadIn = 'Its last output:'
const replacement = 'See its output with `dcosctl run show`.'

/** Returns the end of a message. All that follows it counts as output too. */
export const quoteCommandOutput = (output: string): string => (output === '' ? '' : ` ${leadIn} ${output}`)

export function withoutCommandOutput(message: string): string {
  const index = message.indexOf(leadIn)
  return index === -1 ? message : `${message.slice(0, index)}${replacement}`
}

const restOfJsonString = new RegExp(`${leadIn}(?:[^"\\\\\\n]|\\\\.)*`, 'g')

/** Works on the text of a journal, so that a damaged line loses its output too. */
export const withoutCommandOutputInJson = (json: string): string => json.replaceAll(restOfJsonString, replacement)
