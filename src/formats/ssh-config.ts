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
export function parseSshConfig(text: string): readonly SshConfigDirective[] {
  return text.split('\n').flatMap((line, index) => {
    const [, name, rawValue = ''] = /^([^\s=#][^\s=]*)\s*=?\s*(.*)$/s.exec(line.trim()) ?? []
    if (name === undefined) return []
    const keyword = name.replaceAll('"', '').toLowerCase()
    return { lineNumber: index + 1, name, keyword, rawValue, ...splitArguments(rawValue) }
  })
}

/** Unlike a shell, ssh keeps a backslash unless a quote, a backslash or an unquoted space follows it. */
function splitArguments(text: string): Pick<SshConfigDirective, 'args' | 'hasUnclosedQuote'> {
  const args: string[] = []
  let word: string | undefined
  let quote: string | undefined
  for (const [piece] of text.matchAll(/\\["'\\ ]|./gs)) {
    if (word === undefined && piece === '#') break
    if (quote === undefined && (piece === ' ' || piece === '\t')) {
      if (word !== undefined) args.push(word)
      word = undefined
      continue
    }
    word ??= ''
    if (piece === quote) quote = undefined
    else if (quote === undefined && (piece === '"' || piece === "'")) quote = piece
    else if (piece === '\\ ' && quote !== undefined) word += piece
    else word += piece.at(-1)
  }
  // ssh refuses such a line. The quote is most likely part of a name.
  if (quote !== undefined) return { args: text.split(/[ \t]+/), hasUnclosedQuote: true }
  return { args: word === undefined ? args : [...args, word], hasUnclosedQuote: false }
}
