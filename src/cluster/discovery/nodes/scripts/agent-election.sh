# Prints an agent's own ports, and tries those in the arguments.
. ../../../host/scripts/ports.sh
sayListeningPorts
probePorts "$@"
