# Prints NAME IDENTITY BYTES for a member's snapshots and logs. With $oldestKept, the zxid of a snapshot in hex, only for
# the first $maxItems of those that neither it nor a later one needs.
: "${oldestKept?}" "${maxItems?}"
set -eu
. ./member-files.sh

# A folder that can't be read must not look empty.
ls "$snapshots/." "$logs/." >/dev/null
if [ -n "$oldestKept" ]; then
  listOlderThan "$oldestKept" | head -n "$maxItems" | describeFiles
else
  { named "$snapshots" snapshot && named "$logs" log; } | cut -d' ' -f2 | describeFiles
fi
echo end
