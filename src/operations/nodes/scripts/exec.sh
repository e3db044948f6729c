# Runs the arguments as a command, or a single one in a shell. The node enforces the timeout even if the connection is lost.
: "${timeoutSeconds?}"
. ../../../base/shell/timeout-group.sh
[ "$#" -gt 1 ] || set -- /bin/sh -c "$1"
timeoutGroup -k 5 "$timeoutSeconds" "$@"
