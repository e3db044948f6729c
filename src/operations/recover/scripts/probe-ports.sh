# Connects to each HOST/PORT in the arguments.
. ../../../cluster/host/scripts/ports.sh
probePorts "$@"
