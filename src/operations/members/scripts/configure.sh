# Edits zoo.cfg with $editScript, and restarts the server. It also takes the variables of server.sh.
: "${editScript?}"
. ./server.sh
/bin/sh -c "$editScript" || exit
stopServer
startServer
