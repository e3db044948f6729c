# Completes dcosctl's commands in bash and zsh. $_dcosctl_words has |COMMAND=WORDS for what may follow each command.
_dcosctl() {
  local at=1 typed='' next words
  while [ "$at" -lt "$COMP_CWORD" ]; do
    next="${typed:+$typed }${COMP_WORDS[at]}"
    case "$_dcosctl_words" in *"|$next="*) typed=$next ;; *) break ;; esac
    at=$((at + 1))
  done
  words=${_dcosctl_words#*"|$typed="}
  words=${words%%"|"*}
  case "$typed" in
    # A backup has the name of the run that took it.
    'run '* | 'backup '* | restore) words="$words $(ls "${XDG_STATE_HOME:-$HOME/.local/state}"/dcosctl/*/runs 2>/dev/null | grep -x '[0-9TZa-f-]*')" ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "${COMP_WORDS[COMP_CWORD]}"))
}
complete -F _dcosctl dcosctl
