// Finds out which program made a script fail. dash has no ERR trap, and `set -x` would show arguments.
import { type AndOrList, parseShell, type ShellBlock, type ShellCommand, type ShellWord } from './shell-syntax.ts'

export interface FailedProgram {
  /** The program's name, without its folder. */
  readonly name: string
  readonly exit: number
}

/** Text to insert into a script, by position. */
type Insertion = readonly [at: number, text: string]

/** Builtins are not instrumented: they print their own errors, or use failure as a normal result. */
const builtins: ReadonlySet<string> = new Set(
  `. break cd command continue echo eval exec exit export false getopts hash kill local printf pwd read readonly
   return set shift source test times trap true type ulimit umask unset wait`.split(/\s+/),
)

/**
 * File descriptor 6 is the script's own stderr, whatever a command redirects. The subshell keeps SIGPIPE from ending a
 * script whose connection is gone.
 */
const prelude = (token: string): string =>
  `exec 6>&2; dcosctl_failed() { (printf '\\n${token} failed %s %d\\n' "$1" "$2" 2>/dev/null >&6) || :; return "$2"; }; `

/** Caches instrumented scripts, because most are constants and run on every node. */
const instrumented = new Map<string, string>()
const maxInstrumented = 64

/**
 * Returns the script with `{ PROGRAM … || dcosctl_failed PROGRAM $?; }` wherever a failure can end it. Its output, exit
 * code and line numbers are unchanged. A script that can't be parsed is returned as it is.
 */
export function instrumentScriptToNameFailedProgram(script: string, token: string): string {
  const text = instrumented.get(script) ?? instrument(script)
  if (instrumented.size >= maxInstrumented) instrumented.clear()
  instrumented.set(script, text)
  return text === script ? script : prelude(token) + text
}

function instrument(script: string): string {
  const parsed = /(?<![\w$])6[<>]|[<>]&6/.test(script) ? undefined : parseShell(script)
  if (!parsed) return script
  const { functions } = parsed
  const insertions: Insertion[] = []
  const jobs: Insertion[] = []

  /** True if the text after `||` may end the script, directly or through a function. */
  const givesUp = (text: string): boolean =>
    /\b(?:exit|return)\b(?! 0)/.test(text) || text.split(/\W+/).some(word => functions.has(word))

  const canEndScript = ({ pipelines, end }: AndOrList, index: number, isLastList: boolean): boolean => {
    const otherwise = pipelines.slice(index + 1).find(({ after }) => after === '||')
    return otherwise ? givesUp(script.slice(otherwise.start, end)) : isLastList || index === pipelines.length - 1
  }

  const visitBlock = (block: ShellBlock, isCondition = false): void => {
    for (const list of block) {
      // `$!` must stay the job's own process, and a daemon must not keep the channel open.
      if (list.isBackground) jobs.push([list.end, ' 6>&- '])
      else
        for (const [index, { last, isNegated }] of list.pipelines.entries())
          visit(last, isCondition ? isNegated : !isNegated && canEndScript(list, index, list === parsed.block.at(-1)))
    }
  }

  const visit = (command: ShellCommand, counts: boolean): void => {
    if (command.kind === 'compound') {
      // bash 4.2 turns every exit by `set -e` in a subshell into 1, but not that of a lone program.
      if (command.isSubshell && command.bodies.flat().flatMap(({ pipelines }) => pipelines).length === 1) return
      for (const block of command.conditions) visitBlock(block, true)
      if (counts) for (const block of command.bodies) visitBlock(block)
      return
    }
    if (!counts) return
    const { start, end, words, assignments, hasSubstitution } = command
    if (words.length === 0) for (const block of assignments.flatMap(({ inner }) => inner)) visitBlock(block)
    const isExec = words[0]?.text === 'exec'
    const name = getProgramName(isExec ? words.slice(1) : words)
    if (name === undefined || builtins.has(name) || functions.has(name)) return
    // Nothing runs after `exec`, so report beforehand. Exit code 0 is a placeholder for the script's own.
    if (isExec) insertions.push([start, `{ dcosctl_failed ${name} 0; `], [end, '; }'])
    // Skip commands with a substitution: to the left of `||`, `set -e` would not apply inside it.
    else if (!hasSubstitution) insertions.push([start, '{ '], [end, ` 6>&- || dcosctl_failed ${name} $?; }`])
  }

  visitBlock(parsed.block)
  if (insertions.length === 0) return script
  return [...insertions, ...jobs]
    .toSorted(([a], [b]) => b - a)
    .reduce((text, [at, inserted]) => text.slice(0, at) + inserted + text.slice(at), script)
}

/**
 * Returns the program that a command runs, skipping `$as` and `timeout`. Returns undefined for a variable, which may
 * name a function.
 */
function getProgramName(words: readonly ShellWord[]): string | undefined {
  const texts = words.map(({ text }) => text)
  if (texts[0] === 'timeout') {
    const limitAt = texts.findIndex(
      (text, at) => at > 0 && !text.startsWith('-') && !/^-[ks]$/.test(texts[at - 1] ?? ''),
    )
    return limitAt < 0 ? undefined : getProgramName(words.slice(limitAt + 1))
  }
  if (texts[0] === '$as') return getProgramName(words.slice(1))
  return /^(?:.*\/|['"]?)([a-z][\w.+-]{0,63})['"]?$/i.exec(texts[0] ?? '')?.[1]
}

/** Removes the failure reports from stderr, and returns the last one. An incomplete report is left in place. */
export function extractFailedProgramFromStderr(
  stderr: Buffer,
  token: string,
): { readonly rest: Buffer; readonly last?: FailedProgram } {
  // Look for the plain text first: each script has its own token, and compiling a regular expression for it is slow.
  if (!stderr.includes(`${token} failed `)) return { rest: stderr }
  let last: FailedProgram | undefined
  const report = new RegExp(`\\n${token} failed ([\\w.+-]{1,64}) (\\d{1,3})\\n`, 'g')
  const rest = stderr.toString('latin1').replace(report, (_, name: string, exit: string) => {
    last = { name, exit: Number(exit) }
    return ''
  })
  return last ? { rest: Buffer.from(rest, 'latin1'), last } : { rest: stderr }
}
