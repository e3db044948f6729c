# Unpacks the archive on stdin where the upgrade would, but into a folder of its own, and removes that.
: "${home?}"
set -eu
umask 022
work=$(mktemp -d "$home/.dcosctl-rehearsal.XXXXXX")
trap 'rm -rf "$work"' EXIT
tar -xzf - -C "$work" --no-same-owner --no-same-permissions
