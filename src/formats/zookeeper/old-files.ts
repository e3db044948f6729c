// Lists the files that a ZooKeeper server no longer needs (POSIX sh, tools of EL7).
import { isSnapshotCompleteScript, listDataFilesScript, shellTemplate } from './hot-copy.ts'

/** The fewest snapshots to keep. A server falls back to an older snapshot if the newest one is damaged. */
const minSnapshotsKept = 3

/**
 * `sh -c SCRIPT old ROOT KEEP`, run as the owner of the files, prints `IDENTITY TAB PATH` for each
 * file that the newest KEEP complete snapshots don't need: older snapshots, then older logs.
 * Delete them in this order: a snapshot without its logs would hide that changes are missing.
 */
export const listObsoleteFilesScript = shellTemplate`set -eu
LC_ALL=C
export LC_ALL
snapshots=snapshot/version-2
logs=transactions/version-2
keep=$2
[ "$keep" -ge ${String(minSnapshotsKept)} ] || keep=${String(minSnapshotsKept)}
cd "$1"

${listDataFilesScript}
${isSnapshotCompleteScript}
say() { stat --printf "%i-%s-%Y\t$1\n" "$1"; }

oldest=$(named $snapshots snapshot | tac | while read -r digits name; do
  complete "$snapshots/$name" || continue
  keep=$((keep - 1))
  [ "$keep" -gt 0 ] || { echo "$digits"; break; }
done)
[ -n "$oldest" ] || exit 0

named $snapshots snapshot | while read -r digits name; do
  [ $((0x$digits)) -lt $((0x$oldest)) ] || break
  say "$snapshots/$name"
done

# Needed are the last log that starts before the snapshot, and all later ones, as for ZooKeeper's own PurgeTxnLog.
last=
named $logs log | while read -r digits name; do
  [ $((0x$digits)) -le $((0x$oldest)) ] || break
  [ -z "$last" ] || say "$logs/$last"
  last=$name
done
`
