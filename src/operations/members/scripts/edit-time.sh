# Prints when the server started and when its zoo.cfg was last written, in seconds, if the write came later.
: "${config?}"
. ../../../cluster/ensemble/scripts/servers.sh
findServer "$config" || exit
startTime=$(printStartTime "$pid")
find -L "$config" -newerct "@$startTime" -printf "$startTime %C@"
