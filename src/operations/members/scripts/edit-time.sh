# Prints when zoo.cfg was last written, in seconds, if that was after its server started.
: "${config?}"
. ../../../cluster/ensemble/scripts/servers.sh
findServer "$config" && find -L "$config" -newerct "@$(printStartTime "$pid")" -printf %C@
