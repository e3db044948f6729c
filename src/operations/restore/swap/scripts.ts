// Scripts of a swap, run by root on a master.
// They need only EL7, and can be repeated after any interruption. Root's folder contains:
//   laid      the image is complete; has its digest, epoch and source
//   prepared  uptime (s) at which this master began to wait for its mark
//   ready     it was prepared once; without it on a master, no master has a mark
//   mark      the new data counts; until then, starting the unit puts the old data back
//   settle    what systemd runs before the unit
import { switchUserFunctions } from '../../../clients/ssh/other-user.ts'
import { quote } from '../../../clients/ssh/quote.ts'
import { nodeBase } from '../../../clients/ssh/step-name.ts'
import { firstRelease } from './first-release.ts'
import { epochScript, moves } from './moves.ts'

/**
 * `$1` root, `$2` folder beside the data, `$3` root's folder, `$4` unit, `$5` port, `$6` whether it
 * waits, `$7` lines of `AT NAME [ROOT]`, `$8` its owner if the unit does not say. The next argument becomes `$1`.
 */
const places = `${switchUserFunctions}
set -eu
umask 077
LC_ALL=C
export LC_ALL
root=$1 beside=$2 folder=$3 unit=$4 port=$5 waits=$6 places=$7 runsAs=$8
shift 8
# ZooKeeper has its snapshots in the first place, and its logs in the last.
snapshots=$root/\${places%% *}
logRoot=$(printf '%s\\n' "$places" | tail -n 1 | cut -d ' ' -f 3)
logs=\${logRoot:-$root}/$(printf '%s\\n' "$places" | tail -n 1 | cut -d ' ' -f 1)
fail() { echo "$*" >&2; exit 4; }
keep() { printf '%s\\n' "$2" >"$1.new" && sync && mv -f "$1.new" "$1" && sync; }
asOwner "$unit" "$root" "$runsAs" "$logRoot"
# The service's user could stop our child processes. They must not keep our locks.
asService() { timeout -k 5 240 $as "$@" </dev/null 7>&- 8>&- 9>&-; }
move() { asService /bin/sh -c ${quote(moves)} dcosctl "$1" "$root" "$beside" "$places" "\${2-}" >&2; }
# Hold this lock to move data. Release it before the unit starts, because settling needs it.
lockData() { exec 8>"$folder/lock"; flock -w 60 8 || fail "another dcosctl has been moving data in $beside for 60 s"; }
unlockData() { exec 8>&-; }
`

/** Runs before the unit whenever it starts: by a timer, at boot, or by hand. */
export const settleScript = `${places}
[ -f "$folder/laid" ] || exit 0
lockData
if [ -f "$folder/mark" ]; then move goForward
elif [ -f "$folder/prepared" ] && [ "$waits" = yes ]; then
  fail "only the run knows whether the other masters have the old or the new data: dcosctl run resume"
else
  rm -f "$folder/prepared"
  move goBack
fi
sync`

/** What the scripts print if a later run has taken over. */
export const fencedMessage = 'this master obeys run'

/**
 * One script at a time, and none of an earlier run: its token is lower than the one that this
 * master knows.
 * `$1` token, `$2` run, `$3` what systemd runs before the unit; the next argument becomes `$1`.
 */
const alone = `
token=$1 run=$2 settle=$3
shift 3
base=${nodeBase}
rootsFolder "$base"
exec 9>"$base/restore.lock"
flock -w 150 9 || fail "another dcosctl has been working here for 150 s"
seen='' by=''
[ ! -e "$base/token" ] || read -r seen by <"$base/token" || :
case $seen in '' | *[!0-9]*) seen=0;; esac
[ "$seen" -le "$token" ] || fail "${fencedMessage} $by, whose token $seen is higher than our $token"
[ "$seen" = "$token" ] || keep "$base/token" "$token $run"
uptime() { read -r seconds rest </proc/uptime; echo "\${seconds%.*}"; }
# Units of clients such as Kafka require that of a plain ZooKeeper. They would stop with it, and never start again.
stopUnit() { systemctl stop "$unit" \${runsAs:+--job-mode=ignore-dependencies}; }
isStopped() {
  case $(systemctl show -p ActiveState "$unit") in *=inactive | *=failed) ;; *) return 1;; esac
  for table in /proc/net/tcp /proc/net/tcp6; do
    [ ! -r "$table" ] || ! grep -qi "^ *[0-9]*: [0-9A-F]*:$(printf %04X "$port") [0-9A-F:]* 0A" "$table" || return 1
  done
}
`

const script = (body: string): string => `${places}${firstRelease}${alone}takeOver\n${body}`

const guardUnit = `dcosctl-settle-\${unit%.service}.service`

const state = `
there() { if [ -e "$2" ]; then echo "$1=yes"; else echo "$1=no"; fi; }
enterMarks
echo "laid=$(cat laid 2>/dev/null || :)"
there mark mark
there ready ready
there guard "/etc/systemd/system/$unit.d/dcosctl-restore.conf"
echo "active=$(systemctl show -p ActiveState "$unit" | cut -d= -f2)"`

/** Changes nothing. */
export const stateScript = `${places}${firstRelease}${state}`

/** Waits until earlier scripts have ended, and refuses earlier runs from then on. */
export const settledStateScript = script(state)

/** `$1` KiB needed. Removes the image of an earlier try, but never data that was swapped out. */
export const makeRoomScript = script(`
[ ! -f "$folder/mark" ] || fail "$folder has the mark of a swap that was done"
move hasNoOld || fail "$beside/old holds data that was swapped out"
mkdir -p "$folder"
rm -f "$folder/laid"
sync
move makeRoom "$1"`)

/** `$1` the input of `sha256sum -c`, `$2` the text of `laid`. */
export const laidScript = script(`
move complete "$1"
sync
keep "$folder/laid" "$2"`)

/** From now on the unit settles its data before it starts. */
export const stopScript = script(`
[ -f "$folder/laid" ] || fail "$beside holds no whole image"
[ ! -f "$folder/mark" ] || exit 0
guard=${guardUnit}
keep "$folder/settle" "$settle"
mkdir -p "/etc/systemd/system/$unit.d"
chmod 755 "/etc/systemd/system/$unit.d"
umask 022
keep "/etc/systemd/system/$guard" "[Unit]
Description=dcosctl $run: all of the old data in place, or all of the new, before $unit starts
RequiresMountsFor=$root $logRoot
[Service]
Type=oneshot
ExecStart=/bin/sh $folder/settle"
keep "/etc/systemd/system/$unit.d/dcosctl-restore.conf" "[Unit]
Requires=$guard
After=$guard"
umask 077
systemctl daemon-reload
stopUnit
isStopped || fail "$unit was stopped, and somebody still listens on port $port"`)

/** `$1`: the image's epoch, which must be higher than that of every file; or `none`. */
export const swapScript = script(`
[ ! -f "$folder/mark" ] || exit 0
lockData
isStopped || fail "$unit is not stopped"
if [ "$1" != none ] && asService test -e "$beside/new/snapshot"; then
  top=$(asService /bin/sh -c ${quote(epochScript)} dcosctl "$snapshots" "$logs")
  [ "$top" -lt "$1" ] || fail "$root knows epoch $top, not below that of the image, $1"
fi
move goForward
sync`)

/** From now on this master waits for its mark, but only for a limited time. */
export const prepareScript = script(`
[ ! -f "$folder/mark" ] || exit 0
lockData
isStopped || fail "$unit is not stopped"
move areForward || fail "the new data is not in place"
keep "$folder/ready" "$run"
keep "$folder/prepared" "$(uptime)"`)

/** `$1`: seconds that it may have waited. Starts the new data at once. */
export const markScript = script(`
if [ ! -f "$folder/mark" ]; then
  lockData
  isStopped || fail "$unit is not stopped"
  move areForward || fail "the new data is not in place"
  [ -f "$folder/prepared" ] || fail "it was not prepared, or put the old data back"
  read -r since <"$folder/prepared"
  now=$(uptime)
  [ "$now" -ge "$since" ] && [ "$now" -le $((since + $1)) ] || fail "it has waited for longer than $1 s"
  keep "$folder/mark" "$run"
  unlockData
fi
systemctl start --no-block "$unit"`)

/**
 * If another master already had the new data, this one may have copied it from there, with newer
 * writes. Its epoch shows that; then the image must not replace it.
 */
const joining = `
hasJoined() {
  epoch=$(sed 's/.* epoch=\\([^ ]*\\).*/\\1/' "$folder/laid")
  case $epoch in '' | *[!0-9]*) return 1;; esac
  now=$(asService head -c 20 "$snapshots/currentEpoch")
  case $now in '' | *[!0-9]*) return 1;; esac
  [ "$now" -ge "$epoch" ]
}
`

/** `$1`: new or old. Starts the unit on that data and removes the check before its start. */
export const finishScript = script(`${joining}
want=$1
if [ -f "$folder/laid" ]; then
  lockData
  if [ "$want" = new ] && [ ! -f "$folder/mark" ]; then
    if ! move areForward && hasJoined 2>/dev/null; then move setAside
    else
      isStopped || stopUnit
      isStopped || fail "$unit can't be stopped"
      move goForward
    fi
    keep "$folder/mark" "$run"
  fi
  if [ "$want" = old ]; then
    [ ! -f "$folder/mark" ] || fail "it has the mark of the new data"
    rm -f "$folder/prepared" "$folder/ready"
    if ! move areOld; then
      isStopped || stopUnit
      move goBack
      sync
    fi
  fi
  unlockData
fi
timeout 140 systemctl start "$unit"
case $(systemctl show -p ActiveState "$unit") in *=active | *=activating) ;; *) fail "$unit does not start: journalctl -u $unit";; esac
rm -f "/etc/systemd/system/$unit.d/dcosctl-restore.conf" "/etc/systemd/system/${guardUnit}"
rmdir "/etc/systemd/system/$unit.d" 2>/dev/null || :
rm -f "$folder/prepared"
systemctl daemon-reload
sync`)
