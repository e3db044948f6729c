// Splits an OpenSSH client configuration into directives (ssh_config(5)).

export interface SshConfigDirective {
  readonly lineNumber: number
  /** The keyword as it was written. */
  readonly name: string
  /** The keyword in lower case. */
  readonly keyword: string
  /** The arguments, without quotes, escapes and the comment. */
  readonly args: readonly string[]
  /** The text after the keyword, unchanged. Commands are taken from here. */
  readonly rawValue: string
  readonly hasUnclosedQuote: boolean
}

/** Returns a directive for each line that is not empty or a comment. Never throws. */
export function parseSshConfig(configText: string): readonly SshConfigDirective[] {
  return configText.split('\n').flatMap((line, lineIndex) => {
    const [, rawKeyword, rawValue = ''] = /^([^\s=#][^\s=]*)\s*=?\s*(.*)$/s.exec(line.trim()) ?? []
    if (rawKeyword === undefined) return []
    const keyword = rawKeyword.replaceAll('"', '').toLowerCase()
    return { lineNumber: lineIndex + 1, name: rawKeyword, keyword, rawValue, ...splitArguments(rawValue) }
  })
}

/** Unlike a shell, ssh keeps a backslash unless a quote, a backslash or an unquoted space follows it. */
function splitArguments(argumentText: string): Pick<SshConfigDirective, 'args' | 'hasUnclosedQuote'> {
  const args: string[] = []
  let currentWord: string | undefined
  let openQuoteChar: string | undefined
  for (const [charOrEscape] of argumentText.matchAll(/\\["'\\ ]|./gs)) {
    if (currentWord === undefined && charOrEscape === '#') break
    if (openQuoteChar === undefined && (charOrEscape === ' ' || charOrEscape === '\t')) {
      if (currentWord !== undefined) args.push(currentWord)
      currentWord = undefined
      continue
    }
    currentWord ??= ''
    if (charOrEscape === openQuoteChar) openQuoteChar = undefined
    else if (openQuoteChar === undefined && (charOrEscape === '"' || charOrEscape === "'")) openQuoteChar = charOrEscape
    else if (charOrEscape === '\\ ' && openQuoteChar !== undefined) currentWord += charOrEscape
    else currentWord += charOrEscape.at(-1)
  }
  // ssh refuses such a line. The quote is most likely part of a name.
  if (openQuoteChar !== undefined) return { args: argumentText.split(/[ \t]+/), hasUnclosedQuote: true }
  return { args: currentWord === undefined ? args : [...args, currentWord], hasUnclosedQuote: false }
}
