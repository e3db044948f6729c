# Each argument is the call of a function. For each, it prints one line: the output and the exit code, in Base64.
# shellcheck disable=SC2086,SC2317 # $as is a command with arguments, and the functions are called by name.
: "${inspectFoldersScript?}" "${maxEndedExecutors?}"
. ../../base/shell/resources.sh
. ../../base/shell/switch-user.sh
. ../../base/shell/timeout-group.sh
. ../host/scripts/ports.sh
export LC_ALL=C
readFile() { [ -f "$1" ] && timeout 5 head -c 1048576 "$1"; }
listFolder() { [ -d "$1" ] && timeout 5 ls -A "$1/"; }
fileMatches() { [ -f "$1" ] && timeout 5 grep -q -e "$2" "$1"; }
exists() { [ -e "$1" ]; }
# EPOCH-SECONDS PATH. Succeeds if PATH has not changed since, or has been missing all the time. An empty folder proves
# nothing: a disk may have been mounted there.
isUnchangedSince() {
  for path in "$2" "$(readlink -m "$2")"; do
    while [ ! -e "$path" ] && [ ! -L "$path" ]; do path=$(dirname "$path"); done
    isOlder "$1" "$path" || return
    while path=$(dirname "$path") && [ "$path" != / ]; do [ ! -L "$path" ] || isOlder "$1" "$path" || return; done
  done
}
isOlder() { [ -n "$(timeout 5 find "$2" -maxdepth 0 ! -newerct "@$1" ! \( -type d -empty \))" ]; }
isMounted() { path=$(readlink -e "$1") && cut -d ' ' -f 2 /proc/mounts | grep -Fqx "$path"; }
showUnits() { timeout 5 systemctl show -p Id,LoadState,ActiveState,SubState "$@"; }
lookUp() { timeout 5 getent "$1" "$2"; }
measureDisks() { timeout 5 df -Pk "$@"; }
measureHost() { echo "$(getconf _NPROCESSORS_ONLN) $(printMemoryKib MemTotal)"; }
inspectFolder() {
  folder=$2
  while [ ! -e "$folder" ] && [ ! -L "$folder" ]; do folder=$(dirname "$folder"); done
  asUser "$1"
  timeout 5 $as env user="$1" /bin/sh -c "$inspectFoldersScript" sh folder "$folder"
}
# USER SCRIPT. Exports the script's variables. They travel on stdin: they may be secret, and only the user may set them.
runAs() {
  asUser "$1"
  # Not `sh -a`: bash would export its own variables too, such as POSIXLY_CORRECT.
  printf 'set -a\n%s\n' "$2" | timeoutGroup -s KILL 20 $as env -i /bin/sh
}
# USER PROGRAM SEARCH-PATH. Prints why it can't be executed.
findProgramFault() {
  asUser "$1"
  case $2 in /*) program=$2 ;; *) program=$(PATH=$3; command -v "$2") || exec echo 'is not on its PATH' ;; esac
  [ -f "$program" ] || exec echo 'is missing'
  [ -s "$program" ] || exec echo 'is empty'
  $as /bin/sh -c "$testScript" sh -x "$program" || exec echo "can't be executed by $1"
  interpreter=$($as head -c 200 "$program" | sed -n '1s/^#![[:blank:]]*\([^[:blank:]]*\).*/\1/p')
  [ -z "$interpreter" ] || [ -x "$interpreter" ] || echo "needs $interpreter, which is missing"
}
pack() { timeout 60 tar --null --ignore-failed-read -cf - -T - | gzip -1; }
packFolder() { cd "$1" && find . -maxdepth 1 -type f ! -name 'LOG*' -printf '%P\0' | pack; }
# Recovery reads the pid only of a nested container, such as one of a pod.
packContainers() { cd "$1" && find containers -type f \( -name config -o -path '*/containers/*/pid' \) -print0 | pack; }
packCheckpoints() {
  cd "$1" || return
  agent=slaves/$(basename "$(readlink -e slaves/latest || echo none)")
  ended=0
  { printf '%s\0' boot_id resources "$agent/slave.info" "$agent/resource_provider_registry" "$agent"/frameworks/*/framework.*
    for executor in "$agent"/frameworks/*/executors/*; do
      [ ! -e "$executor/runs/latest/executor.sentinel" ] || [ $((ended += 1)) -le "$maxEndedExecutors" ] || continue
      printf '%s\0' "$executor"
    done
  } | pack
}
for call; do
  { (eval "$call") </dev/null 2>/dev/null; printf '%4d' $?; } | base64 -w 0
  echo
done
