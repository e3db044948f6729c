# Prints a step's state. Unless $base is empty, the output ends with other=none if certainly no other step is running.
: "${base?}" "${folder?}" "${unit?}"
set -u
. ./steps.sh
look || exit
if [ -n "$base" ] && busy=$(otherAtWork 2>/dev/null) && [ -z "$busy" ]; then echo other=none; fi
