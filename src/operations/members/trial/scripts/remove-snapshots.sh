# Removes from the trial's data the snapshots before $kept, except for the empty ones.
: "${dir?}" "${kept?}"
set -eu
. ../../../../formats/zookeeper/scripts/data-files.sh
cd "$dir/data/snapshots/version-2"
for name in $(named . snapshot | cut -d' ' -f2); do
  [ "$name" != "$kept" ] || break
  [ ! -s "$name" ] || rm "$name"
done
