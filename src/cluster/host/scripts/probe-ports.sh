# Connects to each HOST/PORT in the arguments.
. ./ports.sh
probePorts "$@"
