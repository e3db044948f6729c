# Completes dcosctl's commands in fish. $__dcosctl_words has what may follow each command in $__dcosctl_paths.
function __dcosctl
  set -l path
  for word in (commandline -opc)[2..-1]
    contains -- (string join -- ' ' $path $word) $__dcosctl_paths; or break
    set -a path $word
  end
  string split -- ' ' $__dcosctl_words[(contains -i -- "$path" $__dcosctl_paths)]
  switch "$path"
    case 'run *' 'backup *' restore
      set -l state $XDG_STATE_HOME $HOME/.local/state
      for run in $state[1]/dcosctl/*/runs/*
        string match -r -- '(?<=/)[0-9TZa-f-]+$' $run
      end
  end
end
complete -c dcosctl -f -a '(__dcosctl)'
