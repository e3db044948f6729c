# Restarts a member's server. It takes the variables of server.sh.
. ./server.sh
stopServer
startServer
