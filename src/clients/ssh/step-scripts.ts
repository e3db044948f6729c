// Shell scripts for steps on nodes (POSIX sh, coreutils 8.22, systemd 219 of EL7).
import { rootOnlyFolderShellFunctions } from './other-user.ts'

/**
 * Defines `keep NAME TEXT`, which writes a file atomically. Before coreutils 8.24, `sync FILE` warns and syncs
 * everything. That is fine, so only its exit code is checked.
 */
export const atomicWriteShellFunctions = `
synced() { sync "$@" 2>/dev/null; }
keep() { printf '%s\\n' "$2" >"$1.new" && synced "$1.new" && mv -f "$1.new" "$1" && synced "\${1%/*}"; }`

/** Defines `showUnit NAME`, which sets `$shown`. It prints its own error, because systemctl can fail silently. */
const showUnitScript = `
showUnit() {
  shown=$(systemctl show -p LoadState -p ActiveState -p SubState "$1.service") && return
  echo "systemctl show ended with exit $? and printed:" \${shown:-nothing} >&2
  return 4
}`

/**
 * Defines `look`, which prints the step's state. The unit writes `exit` before it ends, so the unit is queried first.
 * Red Hat's systemd 219 has no InvocationID, and exits with 1 if asked for it.
 */
const printStateScript = `${showUnitScript}
look() {
  showUnit "$unit" || return
  echo "boot=$(cat /proc/sys/kernel/random/boot_id)"
  printf '%s\\n' "$shown"
  systemctl show -p InvocationID "$unit.service" 2>/dev/null || :
  [ ! -d "$folder" ] || echo folder=there
  [ ! -f "$folder/started" ] || echo "started=$(cat "$folder/started")"
  [ ! -f "$folder/exit" ] || echo "exit=$(cat "$folder/exit")"
  [ ! -f "$folder/output" ] || echo "output=$(wc -c <"$folder/output")"
  [ -f "$folder/exit" ] || ! printed=$(stat -c %Y "$folder/output" 2>/dev/null) || echo "silent=$(($(date +%s) - printed))"
  echo end=look
}`

/**
 * Defines `otherAtWork`. The file `last` names the step that was started last on this node. If that is another step and
 * still running, it is printed with its start time, the current time and the time of its last output. Transient units
 * don't survive a reboot.
 */
const findOtherStepScript = `${showUnitScript}
otherAtWork() {
  [ -e "$base/last" ] || return 0
  lastUnit='' place='' since=''
  read -r lastUnit place <"$base/last" || :
  case "$lastUnit $place" in
    dcosctl-*' '*/*) ;;
    *) echo "$base/last names no step; remove it once no unit dcosctl-* is at work (systemctl list-units)" >&2; return 6;;
  esac
  [ "$lastUnit" != "$unit" ] || return 0
  [ ! -f "$base/$place/exit" ] || return 0
  showUnit "$lastUnit" || return
  case $shown in *ActiveState=inactive* | *ActiveState=failed* | *SubState=exited*) return 0;; esac
  [ ! -f "$base/$place/started" ] || read -r boot invocation by since <"$base/$place/started" || :
  echo "busy=$lastUnit $place $since $(date +%s) $(stat -c %Y "$base/$place/output" 2>/dev/null)"
}`

/**
 * Defines `readToken`, which sets `$seen` to the highest fencing token that this node has seen, and `$by` to its run.
 */
const readTokenScript = `
readToken() {
  seen='' by=''
  [ -e "$base/token" ] || return 0
  read -r seen by <"$base/token" || :
  case $seen in ''|*[!0-9]*) echo "$base/token holds no number" >&2; exit 6;; esac
}`

/** The programs needed to start and follow a step, and by the steps of an upgrade. */
const programs = 'systemd-run flock sync base64 mktemp curl sha256sum bash'

/**
 * Checks that a step could be started, by doing everything that a start does before its first write. $1: base, $2:
 * folder, $3: unit.
 */
export const checkNodeCanRunStepsScript = `
set -u
base=$1 folder=$2 unit=$3
${rootOnlyFolderShellFunctions}
${printStateScript}
${findOtherStepScript}
${readTokenScript}
for program in ${programs}; do command -v $program >/dev/null || refuse "there is no $program in root's PATH"; done
theirs=$(foreign "$base")
[ -z "$theirs" ] || refuse "users other than root can write to \${theirs%/.}: dcosctl keeps nothing in $base"
above=$base
until [ -e "$above" ]; do above=$(dirname "$above"); done
[ -d "$above" ] && [ -w "$above" ] || refuse "$above is no folder that root can write to"
readToken
otherAtWork >/dev/null || exit
look`

/** Prints the other step that is running, if there is one. $1: base, $2: unit. */
export const findOtherRunningStepScript = `
set -eu
base=$1 unit=$2
${findOtherStepScript}
otherAtWork`

/**
 * Prints a step's state. $1: folder, $2: unit, $3: base. With a base, the output ends with `other=none` if certainly no
 * other step is running.
 */
export const stepStateScript = `
set -u
folder=$1 unit=$2 base=\${3:-}
${printStateScript}
${findOtherStepScript}
look || exit
if [ -n "$base" ] && busy=$(otherAtWork 2>/dev/null) && [ -z "$busy" ]; then echo other=none; fi`

/**
 * The wrapper that systemd runs. It writes `started` before the step's script and `exit` after it. $1: folder, $2:
 * token. INVOCATION_ID exists since systemd 232.
 */
export const stepSystemdWrapperScript = `
folder=$1 token=$2
HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export HOME PATH
exec </dev/null >>"$folder/output" 2>&1
${atomicWriteShellFunctions}
keep "$folder/started" "$(cat /proc/sys/kernel/random/boot_id) \${INVOCATION_ID:-none} $token $(date +%s)" || exit 90
/bin/sh "$folder/script"
code=$?
synced "$folder/output"
keep "$folder/exit" "$code" || exit 91
exit "$code"`

/**
 * Starts a step. A lock lets only one caller start at a time. If a caller dies before systemd-run, the next one can
 * start the step. `last` is written first, so it always names the running step.
 * $1: base, $2: run's folder, $3: folder, $4: unit, $5: token, $6: run, $7: bytes of the script on stdin, $8: unit
 * script.
 */
export const startStepScript = `
set -eu
umask 077
base=$1 runFolder=$2 folder=$3 unit=$4 token=$5 run=$6 bytes=$7 unitScript=$8
${rootOnlyFolderShellFunctions}
${atomicWriteShellFunctions}
${printStateScript}
${findOtherStepScript}
${readTokenScript}
rootsFolder "$base"
mkdir -p "$runFolder"
exec 9>"$base/lock"
flock -w 20 9 || { echo "another dcosctl holds $base/lock for 20 s" >&2; exit 5; }
readToken
if [ "\${seen:-0}" -gt "$token" ]; then echo "fenced=$seen $by"; exit 0; fi
[ "$seen" = "$token" ] || keep "$base/token" "$token $run"
active=$(systemctl show -p ActiveState "$unit.service")
case $active in
  ActiveState=inactive) begun=no;;
  ActiveState=failed) begun=no; systemctl reset-failed "$unit.service";;
  *) begun=yes;;
esac
if [ $begun = yes ] || [ -f "$folder/started" ] || [ -f "$folder/exit" ]; then echo start=found; look; exit; fi
busy=$(otherAtWork)
if [ -n "$busy" ]; then echo "$busy"; exit 0; fi
mkdir "$folder" 2>/dev/null || [ -d "$folder" ]
cat >"$folder/script.new"
size=$(wc -c <"$folder/script.new")
[ "$size" -eq "$bytes" ] || { echo "only $size of $bytes bytes of the script arrived" >&2; exit 7; }
synced "$folder/script.new"
mv -f "$folder/script.new" "$folder/script"
keep "$folder/unit" "$unitScript"
synced "$runFolder" "$base"
keep "$base/last" "$unit \${folder#"$base"/}"
systemd-run --remain-after-exit --unit="$unit.service" --description="dcosctl $run" /bin/sh "$folder/unit" "$folder" "$token" >&2
echo start=begun
look`

/**
 * Prints a step's state and new output. $1: folder, $2: unit, $3: offset, $4: how long to wait for output, in fifths of
 * a second.
 */
export const followStepScript = `
set -u
folder=$1 unit=$2 offset=$3 patience=$4
${printStateScript}
case $(systemctl show -p ActiveState "$unit.service") in
  ActiveState=active | ActiveState=activating) ;;
  *) patience=0 ;;
esac
while [ "$patience" -gt 0 ] && [ ! -f "$folder/exit" ]; do
  size=$(wc -c 2>/dev/null <"$folder/output") || size=0
  [ "$size" -le "$offset" ] || break
  patience=$((patience - 1))
  sleep 0.2
done
look || exit
[ ! -f "$folder/output" ] || tail -c +$((offset + 1)) "$folder/output" | head -c 49152 | base64`

/** Removes a run's folder, and stops the unit if it is still running. $1: base, $2: run's folder, $3: unit. */
export const removeStepScript = `
set -eu
base=$1 runFolder=$2 unit=$3
${rootOnlyFolderShellFunctions}
${showUnitScript}
rootsFolder "$base"
showUnit "$unit"
case $shown in
  *ActiveState=inactive*) ;;
  *ActiveState=failed*) systemctl reset-failed "$unit.service" ;;
  *) systemctl stop "$unit.service" ;;
esac
rm -rf -- "$runFolder"`
