# Stops the server, switches its programs, and starts it. It also takes the variables of programs.sh and server.sh.
: "${checkSwitchScript?}" "${moveScript?}" "${relinkScript?}"
. ./programs.sh
. ./server.sh
checkSwitch
stopServer
switchPrograms
startServer
