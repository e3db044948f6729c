# Starts $unitScript as a unit of $user, with these arguments. With $isolates, it gets a network of its own.
: "${unit?}" "${user?}" "${unitScript?}" "${isolates?}"
. ../../../base/shell/common.sh
. ../../../base/shell/switch-user.sh
set -- /bin/sh -c "$unitScript" dcosctl-drill "$@"
if [ -n "$isolates" ]; then
  # systemd-run of systemd 219 can't set PrivateNetwork, and only root can make the namespace.
  asUser "$user"
  # shellcheck disable=SC2086 # $as is a command with arguments.
  set -- "$(command -v unshare)" -n /bin/sh -c 'ip link set lo up && exec "$@"' dcosctl-drill $as "$@"
  user=root
fi
# Without a description, systemd would write the script's lines into the unit's file as they are.
must systemd-run --quiet --unit="$unit" --description='A drill of dcosctl' --uid="$user" "$@" >&2
