# Prints IDENTITY TAB PATH for each file that the newest $keep complete snapshots don't need, in the order in which to
# delete them. Run it as their owner.
# The script that starts this one finds both values on the node, so they are arguments.
root=$1 keep=$2
set -eu
export LC_ALL=C
snapshots=snapshot/version-2
logs=transactions/version-2
# A server falls back to an older snapshot if the newest one is damaged.
[ "$keep" -ge 3 ] || keep=3
cd "$root"

. ./old-names.sh

report() { stat --printf "%i-%s-%Y\t$1\n" "$1"; }

oldest=$(named $snapshots snapshot | tac | while read -r digits name; do
  isComplete "$snapshots/$name" || continue
  keep=$((keep - 1))
  [ "$keep" -gt 0 ] || { echo "$digits"; break; }
done)
[ -n "$oldest" ] || exit 0

listOlderThan "$oldest" | while read -r name; do
  folderOf "$name"
  report "$folder/$name"
done
