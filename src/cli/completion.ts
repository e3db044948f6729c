// The completion scripts for bash, zsh and fish. They never start dcosctl, so Tab is instant.

interface CommandWords {
  readonly words: readonly string[]
  readonly flags: readonly string[]
}

export function buildCompletionScript(
  shell: string,
  commands: readonly CommandWords[],
  checks: readonly string[],
): string {
  const after = new Map<string, Set<string>>()
  const add = (path: string, word: string) => after.set(path, (after.get(path) ?? new Set()).add(word))
  for (const { words, flags } of commands) {
    for (const [index, word] of words.entries()) add(words.slice(0, index).join(' '), word)
    for (const flag of flags) add(words.join(' '), `--${flag}`)
  }
  for (const check of checks) add('check', check)
  return shell === 'fish' ? buildFishScript(after) : buildBashScript(after, shell === 'zsh')
}

/** Maps the words typed so far to the words that may follow. */
type NextWords = ReadonlyMap<string, ReadonlySet<string>>

function buildFishScript(after: NextWords): string {
  const cases = [...after].map(
    ([path, words]) => `    case '${path}'; printf '%s\\n' ${[...words].toSorted().join(' ')}`,
  )
  return `function __dcosctl
  set -l path
  for word in (commandline -opc)[2..-1]
    contains -- (string join -- ' ' $path $word) '${[...after.keys()].join("' '")}'; or break
    set -a path $word
  end
  switch "$path"
${cases.join('\n')}
  end
  switch "$path"
    case 'run *' 'backup *' restore
      set -l state $XDG_STATE_HOME $HOME/.local/state
      for run in $state[1]/dcosctl/*/runs/*
        string match -r -- '(?<=/)[0-9TZa-f-]+$' $run
      end
  end
end
complete -c dcosctl -f -a '(__dcosctl)'
`
}

function buildBashScript(after: NextWords, isZsh: boolean): string {
  const cases = [...after].map(([path, words]) => `    '${path}') words='${[...words].toSorted().join(' ')}' ;;`)
  return `${isZsh ? 'autoload -U +X bashcompinit && bashcompinit\n' : ''}_dcosctl() {
  local at=1 path='' next words
  while [ "$at" -lt "$COMP_CWORD" ]; do
    next="\${path:+$path }\${COMP_WORDS[at]}"
    case "$next" in
      ${[...after.keys()]
        .filter(path => path !== '')
        .map(path => `'${path}'`)
        .join(' | ')}) path=$next ;;
      *) break ;;
    esac
    at=$((at + 1))
  done
  case "$path" in
${cases.join('\n')}
  esac
  case "$path" in
    # A backup has the name of the run that took it.
    'run '* | 'backup '* | restore) words="$words $(ls "\${XDG_STATE_HOME:-$HOME/.local/state}"/dcosctl/*/runs 2>/dev/null | grep -x '[0-9TZa-f-]*')" ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -F _dcosctl dcosctl
`
}
