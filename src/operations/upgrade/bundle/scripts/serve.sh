# Serves the entry files of the bundle with this name, and prints those that it exchanges. Each is replaced atomically,
# so the script can be interrupted and run again.
: "${genconf?}" "${bundle?}"
. ./genconf.sh
folder=$bundles/$bundle
findOutdated "$folder"
# shellcheck disable=SC2119 # No further paths.
refuseForeign
set -e
exec 9<"$bundles"
flock -w 20 9 || refuse 'another dcosctl is exchanging these files'
for file in $differing; do
  [ -e "$folder/old/$file" ] || [ ! -f "$serve/$file" ] || place "$serve/$file" "$folder/old/$file"
  place "$folder/new/$file" "$serve/$file"
done
