# Starts the trial in the folder $1, ends it at a limit, and removes the folder once dcosctl has not shown itself for 30
# s.
set +e # It must outlive a trial that fails, to clean up.
dir=$1
# shellcheck source=/dev/null # Written for each trial.
cd "$dir" && . ./variables || exit
: "${folderInTrial?}" "${memoryKib?}" "${diskKib?}"
. ../../../../base/shell/resources.sh
. ../../../../base/shell/priority.sh
. ./orders.sh
PATH=$PATH:/usr/sbin:/sbin
lowerPriority
# Without a control group for the processor, the kernel shares it between sessions, whatever their processes' priority.
[ ! -e /proc/self/autogroup ] || nice >/proc/self/autogroup
end() { [ ! -s init ] || kill -9 "$(cat init)" 2>/dev/null; rm -f init; }
# The trial's processes may still write there while they end.
removeFolder() { for _ in 1 2 3 4 5; do rm -rf --one-file-system -- "$dir" && break; sleep 1; done; }
trap 'end; cd /; removeFolder' EXIT
# With another status, systemd would list the stopped unit as failed.
trap 'exit 0' HUP INT TERM
watchMemory $$
(
  echo 1000 >/proc/self/oom_score_adj
  ${namespaces?} /bin/sh "$dir/isolate" "$dir" 2>>problems
  rm -f init
  setState "cut-short $(grep '^[^ ]' problems | tail -n 1 | grep . || echo it was killed)"
) &
while [ -n "$(find lease -newermt '30 seconds ago' 2>/dev/null)" ]; do
  sleep 0.25
  # shellcheck disable=SC2094 # The variable only has the name of the file.
  [ -s init ] && read -r init <init || continue
  [ "$(printFreeKib .)" -ge "$diskKib" ] || { leaveOut '/var/tmp was filling up'; end; }
  [ -d "/proc/$init/root$folderInTrial" ] || continue
  used=$(cat "/proc/$init/root/proc"/[0-9]*/status 2>/dev/null | awk '/^VmRSS:/ { kib += $2 } END { print kib + 0 }')
  [ "$used" -le "$memoryKib" ] || { leaveOut "it needed more than $((memoryKib / 1024)) MiB of memory"; end; }
done
