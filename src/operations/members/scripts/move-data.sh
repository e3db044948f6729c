# Stops the server, moves its data, and starts it. The old folders count until $editScript has changed zoo.cfg.
# $filesScript is as-owner/data-files.sh. It also takes the variables of its libraries.
: "${editScript?}" "${filesScript?}" "${oldData?}" "${newData?}" "${newLog?}"
. ./server.sh
. ./user-files.sh
for folder in "$newData" "$newLog"; do makeFolder "$folder" user "$(stat -Lc %a "$oldData" || echo 750)"; done
asOwner "$unit" "$newData" "$user" "$newLog"
moveFiles() { $as /bin/sh -c "$filesScript" dcosctl "$1"; }
stopServer
moveFiles copy && /bin/sh -c "$editScript" || { moveFiles undo; exit 1; }
moveFiles finish || exit
startServer
