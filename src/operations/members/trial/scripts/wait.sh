# Waits until the trial is ready, has ended, or listens on the $ports (in hex), and prints how it stands. $mustReturn is
# true if the start command must have returned too. $maxTenths is the longest wait, in tenths of a second.
: "${dir?}" "${ports?}" "${mustReturn?}" "${maxTenths?}"
. ./lease.sh
. ../../scripts/sockets.sh
holdLease
isDone() {
  # The state follows an order before that is removed, so read it afterwards.
  if [ -e "$dir/order" ]; then hasOrder=true; else hasOrder=false; fi
  init='' state=''
  { read -r init <"$dir/init"; read -r state <"$dir/state"; } 2>/dev/null
  case $state in ended* | cut-short*)
    ! grep -qs '^oom_kill [1-9]' "$dir/oom-kills" || state='left-out it was killed for lack of memory' ;;
  esac
  [ ! -s "$dir/left-out" ] || state="left-out $(cat "$dir/left-out")"
  case $state in '') return 1 ;; ended* | left-out* | cut-short*) return 0 ;; esac
  ! $hasOrder || { state=; return 1; }
  [ "$state" = running ] || return 0
  for port in $ports; do grep -qsE "^ *[0-9]+: [0-9A-F]+:$port 0+:0000 0A" "/proc/$init/net/tcp" "/proc/$init/net/tcp6" || return 1; done
  ! $mustReturn || [ -e "$dir/returned" ] || return 1
  state=listening
}
tries=0
until isDone || [ $((tries += 2)) -gt "$maxTenths" ]; do sleep 0.2; done
echo "state $state"
[ "$state" != running ] || cat "/proc/$init/root/proc"/[0-9]*/task/*/stat 2>/dev/null |
  awk '$1 != 1 { sub(/.*[)] /, ""); ticks += $12 + $13; if ($1 ~ /[RD]/) busy++ } END { print "activity", ticks + 0, busy + 0 }'
[ -z "$init" ] || listSockets "$init"
case $state in ended*) { cat "$dir/logs"; tail -c 32768 "$dir/output"; } | tail -c 262144 | sed 's/^/log /' ;; esac
