# Prints a trial's data as a tar, with $copyScript.
: "${dir?}" "${copyScript?}"
. ./lease.sh
holdLease
exec /bin/sh -c "$copyScript"
