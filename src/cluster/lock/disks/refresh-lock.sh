# Touches the lock, if it is the expected one, to show that its process is alive. Then prints the lock.
: "${base?}" "${expected?}"
set -u
. ./look.sh
[ "$(cat "$base/claim/claim.json" 2>/dev/null)" != "$expected" ] || touch "$base/claim/claim.json"
look
