#!/bin/bash
# SIMULATED systemctl, systemd-run and journalctl of CentOS 7, by the name that it is called with.
# It passes the call on to the node's real systemd, and differs where the source of Red Hat's 219 does.
program=${0##*/}
real=/usr/bin/$program
. /opt/lab/repo/test/lab/profiles/systemd-219.env
known=options_${program/-/_}
has() { [[ " ${1//$'\n'/ } " == *" $2 "* ]]; }

for word; do
  # What follows is the command of the unit.
  [[ $program == systemd-run && $word != -* ]] && break
  [[ $word == --?* ]] || continue
  option=${word#--}
  has "${!known}" "${option%%=*}" || { echo "$program: unrecognized option '$word'" >&2; exit 1; }
done

# Prints the properties that exist, and exits with 1, silently, if one does not (systemctl.c, show_one).
show() {
  local words=() wanted=() missing=0 list name shown
  while (($#)); do
    case $1 in
      -p | --property) list=$2; shift ;;
      --property=*) list=${1#*=} ;;
      *) words+=("$1"); list='' ;;
    esac
    shift
    for name in ${list//,/ }; do
      if has "$properties" "$name"; then wanted+=(-p "$name"); else missing=1; fi
    done
  done
  ((missing && ${#wanted[@]} == 0)) && exit 1
  shown=$($real "${words[@]}" "${wanted[@]}") || exit
  shown=${shown//EnvironmentFiles=/EnvironmentFile=}
  [[ $shown == Version=* ]] && shown=Version=219
  [[ -z $shown ]] || echo "$shown"
  exit $missing
}

# A unit that is not loaded is "unknown" (systemctl.c, check_one_unit).
is_active() {
  local word state options=() units=() code=3
  for word in "${@:2}"; do [[ $word == -* ]] && options+=("$word") || units+=("$word"); done
  for word in "${units[@]}"; do
    state=$($real is-active "${options[@]}" "$word") && code=0
    [[ $state == inactive && $($real show -p LoadState "$word") == *=not-found ]] && state=unknown
    [[ -z $state ]] || echo "$state"
  done
  exit $code
}

# Units get no INVOCATION_ID, and % in a command is a specifier (service.c, service_spawn).
run() {
  local options=(--property=UnsetEnvironment=INVOCATION_ID) word
  while [[ $1 == -* ]]; do
    options+=("$1")
    shift
  done
  for word; do
    [[ $word != *%[%nNpPiIfcrRtUuhsmHbv]* ]] || { echo "simulated systemd 219: it would replace the % in: $word" >&2; exit 1; }
  done
  exec $real "${options[@]}" "$@"
}

case "$program $*" in
  'systemctl show '*) show "$@" ;;
  'systemctl is-active '*) is_active "$@" ;;
  'systemd-run '*) run "$@" ;;
  journalctl*)
    # With both, it goes back N entries, and then shows the N before those (journalctl.c, main).
    if { has "$*" --reverse || has "$*" -r; } && [[ " $* " == *' -n'* || " $* " == *' --lines'* ]]; then
      echo 'simulated systemd 219: it would show the wrong entries for --reverse with --lines' >&2
      exit 1
    fi
    ;;
esac
exec $real "$@"
