// The completion scripts for bash, zsh and fish. They never start dcosctl, so Tab is instant.
import { readScript, withVariables } from '../base/shell/script.ts'

interface CommandWords {
  readonly words: readonly string[]
  readonly flags: readonly string[]
}

export function buildCompletionScript(
  shell: string,
  commands: readonly CommandWords[],
  checkIds: readonly string[],
): string {
  const nextWords = new Map<string, Set<string>>()
  const addNextWord = (path: string, word: string) => nextWords.set(path, (nextWords.get(path) ?? new Set()).add(word))
  for (const { words, flags } of commands) {
    for (const [index, word] of words.entries()) addNextWord(words.slice(0, index).join(' '), word)
    for (const flag of flags) addNextWord(words.join(' '), `--${flag}`)
  }
  for (const checkId of checkIds) addNextWord('check', checkId)
  return shell === 'fish' ? buildFishScript(nextWords) : buildBashScript(nextWords, shell === 'zsh')
}

/** Maps the words typed so far to the words that may follow. */
type NextWords = ReadonlyMap<string, ReadonlySet<string>>

const toWordList = (words: Iterable<string>): string => [...words].toSorted().join(' ')

function buildFishScript(nextWords: NextWords): string {
  const list = (name: string, listValues: readonly string[]) => `set -g __dcosctl_${name} '${listValues.join("' '")}'`
  const assignments = [list('paths', [...nextWords.keys()]), list('words', [...nextWords.values()].map(toWordList))]
  return [...assignments, readScript(import.meta, 'completion.fish')].join('\n')
}

function buildBashScript(nextWords: NextWords, isZsh: boolean): string {
  const wordTableText = [...nextWords].map(([commandPath, words]) => `|${commandPath}=${toWordList(words)}`).join('')
  const script = withVariables(readScript(import.meta, 'completion.bash'), { _dcosctl_words: wordTableText })
  return isZsh ? `autoload -U +X bashcompinit && bashcompinit\n${script}` : script
}
