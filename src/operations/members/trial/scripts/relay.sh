# Relays stdin and stdout to an address and port in the trial's network.
: "${dir?}" "${address?}" "${port?}"
. ../../../../base/shell/connect.sh
. ./lease.sh
holdLease
relayTo "$address" "$port" nsenter -n -t "$(cat "$dir/init")"
