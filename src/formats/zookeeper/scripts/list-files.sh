# Describes a stopped member: its epochs, its snapshots, and its logs, oldest first.
: "${root?}"
set -eu
export LC_ALL=C
. ./data-files.sh
setDataFolders

for name in acceptedEpoch currentEpoch; do
  [ ! -e "$snapshots/$name" ] || echo "$name $(cat "$snapshots/$name")"
done
named "$snapshots" snapshot | sed 's/^[^ ]* /snapshot /'
named "$logs" log | sed 's/^[^ ]* /log /'
echo end
