// Rejects files so large that checking them as a cluster file would take minutes.
import { Lexer } from 'yaml'

/** Lines and commas. Ten thousand agents with every setting make 60,000, read in about a second. */
const mostEntries = 100_000

/** Why the file is too large to parse; undefined if it is not. */
export function whyTooLarge(text: string): string | undefined {
  let entries = 0
  for (const mark of ['\n', ','])
    for (let at = text.indexOf(mark); at !== -1; at = text.indexOf(mark, at + 1)) entries++
  if (entries <= mostEntries)
    return isTooDense(text)
      ? `the file has more than ${mostTokens} words and brackets. That is too much for a cluster file`
      : undefined
  const size = `${(text.length / 1e6).toFixed(1)} MB and ${entries} entries`
  return `the file has ${size}. That is too much for a cluster file, which has at most ${mostEntries} entries`
}

/** An entry has up to five. The parser needs about 600 bytes for each. */
const mostTokens = 5 * mostEntries

/** One line without commas can have millions of them. */
function isTooDense(text: string): boolean {
  if (text.length <= mostTokens) return false
  let tokens = 0
  for (const token of new Lexer().lex(text)) if (token.trim() !== '' && ++tokens > mostTokens) return true
  return false
}

/** The first mistakes, and how many more there are: finding the line of each takes time. */
export function shortened<T>(all: readonly T[], sayRest: (count: number) => T): readonly T[] {
  return all.length <= mostMistakes ? all : [...all.slice(0, mostMistakes), sayRest(all.length - mostMistakes)]
}

const mostMistakes = 100
