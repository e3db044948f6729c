# What systemd runs for a step. It writes the file started before the step's script, and exit after it.
folder=$1 token=$2
HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export HOME PATH
exec </dev/null >>"$folder/output" 2>&1
. ../../../base/shell/atomic-write.sh
# INVOCATION_ID exists since systemd 232.
keep "$folder/started" "$(cat /proc/sys/kernel/random/boot_id) ${INVOCATION_ID:-none} $token $(date +%s)" || exit 90
/bin/sh "$folder/script"
code=$?
synced "$folder/output"
keep "$folder/exit" "$code" || exit 91
exit "$code"
