// The scripts of a data swap, run as root on a master. They need only EL7's tools, and can be repeated after any
// interruption. The state folder contains these files:
// - laid: the staged data is complete; has its digest, epoch and source
// - prepared: the uptime (s) at which this master began to wait for its mark
// - ready: this master was prepared once; while any master lacks it, none has a mark
// - mark: commits the new data; until then, starting the unit puts the old data back
// - settle: the script that systemd runs before the unit

import { dcosctlDataDirOnNode } from '../../../base/node-data-dir.ts'
import { shellQuote } from '../../../base/text/shell-quote.ts'
import { switchUserShellFunctions } from '../../../clients/ssh/other-user.ts'
import { keepDependentUnitsOption } from '../../../cluster/ensemble/dependent-units.ts'
import { isListeningShellFunction } from '../../../cluster/host/listening-port.ts'
import { migrateLegacySwapStateScript } from './legacy-state.ts'
import { moveDataFoldersScript, readHighestEpochScript } from './moves.ts'

/**
 * The start of every swap script. It reads the common arguments and shifts them away: `$1` data root, `$2` folder next
 * to the data, `$3` state folder, `$4` unit, `$5` port, `$6` whether a prepared master waits for the operator, `$7`
 * lines of `AT NAME [ROOT]`, `$8` the owner if the unit names none.
 */
const prologueScript = `${switchUserShellFunctions}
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
move() { asService /bin/sh -c ${shellQuote(moveDataFoldersScript)} dcosctl "$1" "$root" "$beside" "$places" "\${2-}" >&2; }
# Hold this lock to move data. Release it before the unit starts, because settling needs it.
lockData() { exec 8>"$folder/lock"; flock -w 60 8 || fail "another dcosctl has been moving data in $beside for 60 s"; }
unlockData() { exec 8>&-; }
`

/**
 * Puts either all old or all new data in place. It runs before every start of the unit: by a timer, at boot, or by
 * hand.
 */
export const ensureAllOldOrNewDataScript = `${prologueScript}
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

/** The message that the scripts print if a later run has taken over. */
export const laterRunTookOverMessage = 'this master obeys run'

/**
 * Allows one script at a time, and refuses earlier runs, whose token is lower than the one this master knows. It reads
 * and shifts `$1` token, `$2` run, and `$3` the script that systemd runs before the unit.
 */
const exclusiveRunScript = `
token=$1 run=$2 settle=$3
shift 3
base=${dcosctlDataDirOnNode}
rootsFolder "$base"
exec 9>"$base/restore.lock"
flock -w 150 9 || fail "another dcosctl has been working here for 150 s"
seen='' by=''
[ ! -e "$base/token" ] || read -r seen by <"$base/token" || :
case $seen in '' | *[!0-9]*) seen=0;; esac
[ "$seen" -le "$token" ] || fail "${laterRunTookOverMessage} $by, whose token $seen is higher than our $token"
[ "$seen" = "$token" ] || keep "$base/token" "$token $run"
uptime() { read -r seconds rest </proc/uptime; echo "\${seconds%.*}"; }
stopUnit() { systemctl stop "$unit" \${runsAs:+${keepDependentUnitsOption}}; }
${isListeningShellFunction}
isStopped() {
  case $(systemctl show -p ActiveState "$unit") in *=inactive | *=failed) ;; *) return 1;; esac
  ! isListening "$port"
}
`

const buildSwapScript = (body: string): string =>
  `${prologueScript}${migrateLegacySwapStateScript}${exclusiveRunScript}takeOver\n${body}`

const guardUnit = `dcosctl-settle-\${unit%.service}.service`

const printStateScript = `
there() { if [ -e "$2" ]; then echo "$1=yes"; else echo "$1=no"; fi; }
enterMarks
echo "laid=$(cat laid 2>/dev/null || :)"
there mark mark
there ready ready
there guard "/etc/systemd/system/$unit.d/dcosctl-restore.conf"
echo "active=$(systemctl show -p ActiveState "$unit" | cut -d= -f2)"`

/** Prints the swap's state without changing anything. */
export const readSwapStateScript = `${prologueScript}${migrateLegacySwapStateScript}${printStateScript}`

/** Prints the swap's state after earlier scripts have ended, and refuses earlier runs from then on. */
export const fenceAndReadSwapStateScript = buildSwapScript(printStateScript)

/**
 * Creates an empty staging folder; `$1` is the free KiB needed. Removes data that an earlier attempt staged, but never
 * data that was swapped out.
 */
export const prepareStagingFolderScript = buildSwapScript(`
[ ! -f "$folder/mark" ] || fail "$folder has the mark of a swap that was done"
move hasNoOld || fail "$beside/old holds data that was swapped out"
mkdir -p "$folder"
rm -f "$folder/laid"
sync
move makeRoom "$1"`)

/**
 * Verifies the staged data and records it as complete. `$1` is the input of `sha256sum -c`, `$2` the description to
 * write to the state file `laid`.
 */
export const verifyStagedDataScript = buildSwapScript(`
move complete "$1"
sync
keep "$folder/laid" "$2"`)

/**
 * Returns a script that makes the staged data on the master itself, and records it as complete. `$1` is the description
 * to write to `laid`. `body` gets the other arguments, and runs as the service's user in the folder that holds `new/`.
 */
export const buildStagedDataScript = (body: string): string =>
  buildSwapScript(`
laid=$1
shift
asService /bin/sh -c ${shellQuote(`set -eu\nfail() { echo "$*" >&2; exit 4; }\ncd "$1"\nshift${body}`)} dcosctl "$beside" "$@"
sync
keep "$folder/laid" "$laid"`)

/**
 * Stops the service's unit, after installing a guard unit that puts all old or all new data in place before each start.
 */
export const stopServiceForSwapScript = buildSwapScript(`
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

/**
 * Moves the new data into place. `$1` is the new data's ZooKeeper epoch, which must be higher than that of every
 * existing file, or `none`.
 */
export const swapDataScript = buildSwapScript(`
[ ! -f "$folder/mark" ] || exit 0
lockData
isStopped || fail "$unit is not stopped"
if [ "$1" != none ] && asService test -e "$beside/new/snapshot"; then
  top=$(asService /bin/sh -c ${shellQuote(readHighestEpochScript)} dcosctl "$snapshots" "$logs")
  [ "$top" -lt "$1" ] || fail "$root knows epoch $top, not below that of the image, $1"
fi
move goForward
sync`)

/** Prepares this master to commit the swap. The master then waits for its commit mark, but only for a limited time. */
export const prepareSwapCommitScript = buildSwapScript(`
[ ! -f "$folder/mark" ] || exit 0
lockData
isStopped || fail "$unit is not stopped"
move areForward || fail "the new data is not in place"
keep "$folder/ready" "$run"
keep "$folder/prepared" "$(uptime)"`)

/**
 * Commits the swap on this master: writes the commit mark and starts the unit on the new data. `$1` is the most seconds
 * allowed since the master was prepared.
 */
export const commitSwapScript = buildSwapScript(`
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
 * A shell function that detects whether this master has already synced the new data, with newer writes, from another
 * master. Its epoch shows that; the staged data must then not replace it.
 */
const hasJoinedScript = `
hasJoined() {
  epoch=$(sed 's/.* epoch=\\([^ ]*\\).*/\\1/' "$folder/laid")
  case $epoch in '' | *[!0-9]*) return 1;; esac
  now=$(asService head -c 20 "$snapshots/currentEpoch")
  case $now in '' | *[!0-9]*) return 1;; esac
  [ "$now" -ge "$epoch" ]
}
`

/**
 * Starts the service's unit on the data named by `$1` (`new` or `old`), and removes the guard unit that ran before each
 * start. If `$2` is `may-lack-quorum`, it is enough that systemd keeps trying.
 */
export const startServiceAfterSwapScript = buildSwapScript(`${hasJoinedScript}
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
if [ "\${2-}" = may-lack-quorum ]; then timeout 20 systemctl start "$unit" || :
else timeout 140 systemctl start "$unit"
fi
case $(systemctl show -p ActiveState "$unit") in *=active | *=activating) ;; *) fail "$unit does not start: journalctl -u $unit";; esac
rm -f "/etc/systemd/system/$unit.d/dcosctl-restore.conf" "/etc/systemd/system/${guardUnit}"
rmdir "/etc/systemd/system/$unit.d" 2>/dev/null || :
rm -f "$folder/prepared"
systemctl daemon-reload
sync`)
