# Stops the server, runs the operator's command, and starts the server. It takes the variables of its libraries.
. ./operator-command.sh
. ./server.sh
takeSecrets
stopServer
runCommand
startServer
