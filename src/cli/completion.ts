// The completion scripts for bash, zsh and fish. They never start dcosctl, so Tab is instant.
import { readScript, withVariables } from '../base/shell/script.ts'

interface CommandWords {
  readonly words: readonly string[]
  readonly flags: readonly string[]
}

export function buildCompletionScript(
  shell: string,
  commands: readonly CommandWords[],
  checks: readonly string[],
): string {
  const nextWords = new Map<string, Set<string>>()
  const add = (path: string, word: string) => nextWords.set(path, (nextWords.get(path) ?? new Set()).add(word))
  for (const { words, flags } of commands) {
    for (const [index, word] of words.entries()) add(words.slice(0, index).join(' '), word)
    for (const flag of flags) add(words.join(' '), `--${flag}`)
  }
  for (const check of checks) add('check', check)
  return shell === 'fish' ? buildFishScript(nextWords) : buildBashScript(nextWords, shell === 'zsh')
}

/** Maps the words typed so far to the words that may follow. */
type NextWords = ReadonlyMap<string, ReadonlySet<string>>

const toWordList = (words: Iterable<string>): string => [...words].toSorted().join(' ')

function buildFishScript(nextWords: NextWords): string {
  const list = (name: string, items: readonly string[]) => `set -g __dcosctl_${name} '${items.join("' '")}'`
  const tables = [list('paths', [...nextWords.keys()]), list('words', [...nextWords.values()].map(toWordList))]
  return [...tables, readScript(import.meta, 'completion.fish')].join('\n')
}

function buildBashScript(nextWords: NextWords, isZsh: boolean): string {
  const table = [...nextWords].map(([path, words]) => `|${path}=${toWordList(words)}`).join('')
  const script = withVariables(readScript(import.meta, 'completion.bash'), { _dcosctl_words: table })
  return isZsh ? `autoload -U +X bashcompinit && bashcompinit\n${script}` : script
}
