# Stops a member's server, and leaves it stopped. It takes the variables of server.sh.
. ./server.sh
stopService --job-mode=ignore-dependencies
