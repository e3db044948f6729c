# Runs the operator's command on a new machine. A package may start a standalone server, which must not take clients.
# It takes the variables of its libraries.
. ../../scripts/operator-command.sh
. ../../scripts/server.sh
takeSecrets
runCommand
systemctl cat "$unit" >/dev/null 2>&1 || exit 0
must systemctl disable "$unit" || exit
stopServer
trap - EXIT
