# Marks the start of its output, and then relays stdin and stdout to an address and port. The arguments are the mark's
# token, the address and the port.
. ../../base/shell/connect.sh
printf '\n%s ready\n' "$1"
relayTo "$2" "$3"
