// Parses the POSIX sh that dcosctl's own scripts are written in.

export interface ShellWord {
  readonly text: string
  readonly start: number
  readonly end: number
  /** The command substitutions inside the word. */
  readonly inner: readonly ShellBlock[]
}

export type ShellCommand =
  | {
      readonly kind: 'simple'
      readonly start: number
      readonly end: number
      readonly assignments: readonly ShellWord[]
      readonly words: readonly ShellWord[]
      readonly hasSubstitution: boolean
    }
  | {
      readonly kind: 'compound'
      readonly isSubshell: boolean
      readonly conditions: readonly ShellBlock[]
      readonly bodies: readonly ShellBlock[]
    }

interface Pipeline {
  /** The operator that precedes the pipeline. */
  readonly after: '&&' | '||' | undefined
  readonly isNegated: boolean
  /** The last command, which determines the pipeline's exit code. */
  readonly last: ShellCommand
  readonly start: number
}

/** Pipelines joined by `&&` and `||`. */
export interface AndOrList {
  readonly pipelines: readonly Pipeline[]
  readonly end: number
  readonly isBackground: boolean
}

export type ShellBlock = readonly AndOrList[]

export interface ParsedShellScript {
  readonly block: ShellBlock
  readonly functions: ReadonlySet<string>
}

class UnknownSyntaxError extends Error {}

/**
 * Parses a script. Returns undefined for unsupported syntax: here-documents, backticks, and anything that is not POSIX.
 */
export function parseShell(text: string): ParsedShellScript | undefined {
  try {
    return new Parser(text).script()
  } catch (error) {
    if (error instanceof UnknownSyntaxError) return undefined
    throw error
  }
}

const blanks = /(?:[ \t]|\\\n|#.*)*/y
const lineBreaks = /(?:[ \t\n]|\\\n|#.*)*/y
const keyword = (words: string): RegExp => new RegExp(`(?:${words})(?=[\\s;&|()<>]|$)`, 'y')
const opening = keyword('\\{|if|while|until|for|case')
const closing = keyword('\\}|then|elif|else|fi|do|done|esac')
const negation = keyword('!')
const notPosix = keyword('\\[\\[|function|select|time|alias|!')

class Parser {
  readonly #text: string
  readonly #functions = new Set<string>()
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  script(): ParsedShellScript {
    const block = this.#block()
    this.#expect(/$/y)
    return { block, functions: this.#functions }
  }

  #block(): ShellBlock {
    const lists: AndOrList[] = []
    for (this.#take(lineBreaks); !this.#sees(closing) && !this.#sees(/\)|;;|$/y); this.#take(lineBreaks)) {
      const pipelines = [this.#pipeline(undefined)]
      for (let after = this.#token(/&&|\|\|/y); after; after = this.#token(/&&|\|\|/y))
        pipelines.push(this.#pipeline(after === '&&' ? '&&' : '||'))
      const end = this.#at
      if (this.#sees(/&>|\(/y)) throw new UnknownSyntaxError()
      lists.push({ pipelines, end, isBackground: this.#take(/&|;(?!;)/y) === '&' })
    }
    return lists
  }

  #pipeline(after: Pipeline['after']): Pipeline {
    this.#take(lineBreaks)
    const start = this.#at
    const isNegated = this.#take(negation) !== undefined
    let last = this.#command()
    while (this.#token(/\|(?!\|)/y)) last = this.#command()
    return { after, isNegated, last, start }
  }

  #command(): ShellCommand {
    this.#take(lineBreaks)
    if (this.#sees(notPosix) || this.#sees(/\(\(/y)) throw new UnknownSyntaxError()
    const defined = this.#take(/\w+(?= *\(\))/y)
    if (defined !== undefined) {
      this.#functions.add(defined)
      this.#expect(/\(\)/y)
      return this.#command()
    }
    const opened = this.#take(opening) ?? this.#take(/\(/y)
    if (opened === undefined) return this.#simple()
    const compound = this.#compound(opened)
    while (this.#redirection());
    return compound
  }

  #compound(opened: string): ShellCommand {
    const conditions: ShellBlock[] = []
    const bodies: ShellBlock[] = []
    const until = (end: RegExp, into: ShellBlock[]): string => {
      into.push(this.#block())
      return this.#expect(end)
    }
    if (opened === '(') until(/\)/y, bodies)
    else if (opened === '{') until(/\}/y, bodies)
    else if (opened === 'if') {
      let next = 'elif'
      while (next === 'elif') {
        until(/then/y, conditions)
        next = until(/elif|else|fi/y, bodies)
      }
      if (next === 'else') until(/fi/y, bodies)
    } else if (opened === 'case') {
      this.#word()
      for (this.#expect(/in/y); !this.#sees(/esac\b/y, lineBreaks); this.#take(/;;/y)) {
        this.#take(/\(/y)
        do this.#word()
        while (this.#token(/\|/y))
        this.#expect(/\)/y)
        bodies.push(this.#block())
      }
      this.#expect(/esac/y)
    } else {
      // The head of a `for` loop can be parsed like a command.
      until(/do/y, opened === 'for' ? [] : conditions)
      until(/done/y, bodies)
    }
    return { kind: 'compound', isSubshell: opened === '(', conditions, bodies }
  }

  #simple(): ShellCommand {
    const start = this.#at
    const assignments: ShellWord[] = []
    const words: ShellWord[] = []
    let end = start
    let hasSubstitution = false
    while (!this.#sees(/[\n;&|()]|$/y, blanks)) {
      const target = this.#redirection()
      const word = target ?? this.#word()
      if (!target) (words.length === 0 && /^\w+=/.test(word.text) ? assignments : words).push(word)
      hasSubstitution ||= word.inner.length > 0
      end = word.end
    }
    if (end === start) throw new UnknownSyntaxError()
    return { kind: 'simple', start, end, assignments, words, hasSubstitution }
  }

  /** Parses a redirection, if there is one, and returns its target. */
  #redirection(): ShellWord | undefined {
    return this.#token(/\d?(?:>[>&|]?|<[&>]?)/y) === undefined ? undefined : this.#word()
  }

  #word(): ShellWord {
    this.#take(blanks)
    const start = this.#at
    const inner: ShellBlock[] = []
    while (this.#take(/[^ \t\n;&|()<>'"\\$`]+|'[^']*'/y) ?? this.#quotedOrExpanded(inner));
    if (this.#at === start) throw new UnknownSyntaxError()
    return { text: this.#text.slice(start, this.#at), start, end: this.#at, inner }
  }

  #quotedOrExpanded(inner: ShellBlock[]): boolean {
    if (this.#sees(/\$'/y)) throw new UnknownSyntaxError()
    if (!this.#take(/"/y)) return this.#expansion(inner)
    while (this.#take(/[^"\\$`]+/y) ?? this.#expansion(inner));
    this.#expect(/"/y)
    return true
  }

  #expansion(inner: ShellBlock[]): boolean {
    if (this.#take(/\$\(\(/y)) this.#arithmetic(inner)
    else if (this.#take(/\$\(/y)) {
      inner.push(this.#block())
      this.#expect(/\)/y)
    } else if (this.#take(/\$\{/y)) {
      // Shells disagree on single quotes inside `${…}`, so accept them only around plain text.
      while (this.#take(/[^}'"\\$`]+|'[^'}"\\$`]*'/y) ?? this.#quotedOrExpanded(inner));
      this.#expect(/\}/y)
    } else return this.#take(/\\.|\$\$?/sy) !== undefined
    return true
  }

  #arithmetic(inner: ShellBlock[]): void {
    for (let depth = 2; depth > 0; ) {
      if (this.#take(/\(/y)) depth++
      else if (this.#take(/\)/y)) depth--
      else if (!(this.#take(/[^()'"\\$`]+/y) ?? this.#expansion(inner))) throw new UnknownSyntaxError()
    }
  }

  #sees(pattern: RegExp, skipping?: RegExp): boolean {
    if (skipping) this.#take(skipping)
    pattern.lastIndex = this.#at
    return pattern.test(this.#text)
  }

  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)?.[0]
    this.#at += found?.length ?? 0
    return found
  }

  #token(pattern: RegExp): string | undefined {
    this.#take(blanks)
    return this.#take(pattern)
  }

  #expect(pattern: RegExp): string {
    const found = this.#token(pattern)
    if (found === undefined) throw new UnknownSyntaxError()
    return found
  }
}
