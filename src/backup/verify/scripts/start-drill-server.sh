# Starts $unitScript as a unit of $user, with these arguments.
: "${unit?}" "${user?}" "${unitScript?}"
. ../../../base/shell/common.sh
must systemd-run --quiet --unit="$unit" --uid="$user" /bin/sh -c "$unitScript" dcosctl-drill "$@" >&2
