# Prints the lock without changing anything.
: "${base?}"
set -u
. ./look.sh
look
