# Prints the step that is running, unless it is that of $unit.
: "${base?}" "${unit?}"
set -eu
. ./steps.sh
otherAtWork
