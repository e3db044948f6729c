# Checks that a step could be started, by doing everything that a start does before its first write.
: "${base?}" "${folder?}" "${unit?}"
set -u
. ../../../base/shell/root-only.sh
. ./steps.sh
# Those that start and follow a step, and those of an upgrade's steps.
for program in systemd-run flock sync base64 mktemp curl sha256sum bash; do
  command -v $program >/dev/null || refuse "there is no $program in root's PATH"
done
theirs=$(foreign "$base")
[ -z "$theirs" ] || refuse "users other than root can write to ${theirs%/.}: dcosctl keeps nothing in $base"
above=$base
until [ -e "$above" ]; do above=$(dirname "$above"); done
{ [ -d "$above" ] && [ -w "$above" ]; } || refuse "$above is no folder that root can write to"
readToken
otherAtWork >/dev/null || exit
look
