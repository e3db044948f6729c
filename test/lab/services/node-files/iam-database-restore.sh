#!/bin/bash
# Simulated: loads a dump into a new database, and renames that to iam. Steps and exit codes: dcos/dcos packages/cockroach/extra.
[ $# -eq 1 ] || { echo 'usage: iam-database-restore FILE' >&2; exit 2; }
suffix=$(date +%Y%m%d_%H%M%S_%6N)
new=iam_new_$suffix old=iam_old_$suffix
sql() { /opt/mesosphere/active/cockroach/bin/cockroach sql --insecure "--host=$(/opt/mesosphere/bin/detect_ip)" "$@"; }
rename() { sql -e "ALTER DATABASE $1 RENAME to $2"; }
fail() { echo "[ERROR] $*" >&2; exit 1; }
back_out() { sql -e "DROP DATABASE $new"; fail "$@"; }

echo "[INFO] restoring $1 (simulated by the dcosctl lab)" >&2
had_iam=true
sql -e 'SHOW TABLES FROM iam' || had_iam=false
sql -e "CREATE DATABASE $new" || fail "$new was not created"
# The original ends with an exception here, and leaves the new database behind.
[ -f "$1" ] || fail "there is no $1"
sql "--database=$new" <"$1" || back_out 'the dump was not loaded'
if $had_iam; then rename iam "$old" || back_out 'iam was not renamed'; fi
if ! rename "$new" iam; then
    if $had_iam; then rename "$old" iam; fi
    back_out "$new was not renamed"
fi
# What was there before is not kept.
if $had_iam; then sql -e "DROP DATABASE $old" || echo "[WARNING] $old stays" >&2; fi
echo '[INFO] the database is restored' >&2
