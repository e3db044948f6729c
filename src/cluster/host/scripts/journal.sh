# Library: reads the journals of units.
. ../../../base/shell/common.sh

# journal UNIT NAME: prints entries as NAME=ENTRY, newest first: systemd's own, and between them the last lines of the
# newest processes and older lines that match $knownFaults. Journals may drop the indentation of stack frames, so those
# are also recognized by their first word.
journal() {
  timeout 3 journalctl --quiet --no-pager --boot --output=short-monotonic --reverse -u "$1" 2>/dev/null |
    awk -v name="$2" -v known="${knownFaults?}" '
      NR > 20000 { exit }
      /^[[][ 0-9.]+] [^ ]+ systemd[[]1]: / { if (++own > 300) exit; if (n) blocks++; n = extra = 0; print name "=" substr($0, 1, 300); next }
      !/^[[]/ || /^[[][ 0-9.]+] [^ ]+ [^ ]+: ([ \t]|at |@ )/ || blocks > 5 { next }
      ++n <= 40 || ($0 ~ known && ++extra <= 15) { print name "=" substr($0, 1, 2000) }'
}

newestEntry() { timeout 3 journalctl --quiet --no-pager --boot --output=short-monotonic --lines=1 "$@" 2>/dev/null; }

# isQuiet UNIT: the journal works, and has rotated since the unit last started or said anything.
isQuiet() {
  newest=$(newestEntry -u "$1") || return
  case $newest in '['*) return 1 ;; esac
  newestEntry --system | grep -q '^[[]'
}

# mayHaveRestarted PROPERTIES: is about an active unit. systemd 219 counts no restarts.
mayHaveRestarted() {
  : "${up?}" "${youngSeconds?}"
  for property in $1; do
    case $property in
      NRestarts=0) return 1 ;;
      ExecMainStart*=[0-9]*) [ $((${up%.*} - ${property#*=} / 1000000)) -le "$youngSeconds" ] || return 1 ;;
    esac
  done
}

# Prints a line for each unit, in their order: the Id of an alias is another name. It asks for all properties, since
# systemd 219 fails on one that it lacks. An empty line ends a unit, unless it is part of a command.
showStates() {
  timeout 10 systemctl show -- "$@" 2>/dev/null | awk '
    /^(ActiveState|NRestarts|ConditionResult|(Condition|ExecMainStart)TimestampMonotonic)=/ { printf "%s ", $0 }
    /^ActiveState=/ { hasState = 1 }
    /^$/ && hasState { print; hasState = 0 }
    END { print "" }'
}

# sayOtherUnits UNIT...: names those that are meant to run, and reads the journal of those that don't, or that may be
# between two crashes. A masked unit's file is /dev/null. A unit whose condition is not met is not meant to run, like
# etcd without Calico.
sayOtherUnits() {
  for unit; do
    shift
    for folder in /etc/systemd/system /usr/lib/systemd/system /lib/systemd/system /run/systemd/system; do
      [ -e "$folder/$unit.service" ] || continue
      [ ! -f "$folder/$unit.service" ] || set -- "$@" "$unit"
      break
    done
  done
  [ $# -eq 0 ] || showStates "$@" | for other; do
    read -r properties
    case $properties in
      *ActiveState=inactive*ConditionResult=no*ConditionTimestampMonotonic=[1-9]*) continue ;;
      *ActiveState=*) state=${properties#*ActiveState=} && state=${state%% *} ;;
      *) state=unknown ;;
    esac
    say "wanted $other" yes
    [ "$state" != active ] || mayHaveRestarted "$properties" || continue
    entries=$([ "$state" = unknown ] || journal "$other" "journal $other")
    if [ -z "$entries" ] && [ "$state" = active ] && isQuiet "$other"; then continue; fi
    say other "$other $state"
    [ -z "$entries" ] || printf '%s\n' "$entries"
  done
}
