# Library: describes a member's snapshots and logs. It runs as their owner, and needs no room on any disk.
: "${root?}" "${dataDir?}" "${dataLogDir?}"
. ../../../formats/zookeeper/scripts/old-names.sh
export LC_ALL=C
setDataFolders

# Reads names, and prints NAME IDENTITY BYTES for those that still exist. The identity changes whenever the file does.
describeFiles() {
  while read -r name; do
    folderOf "$name"
    stat --printf "$name %i-%s-%Y %b %B\n" -- "$folder/$name" 2>/dev/null || :
  done | awk '{ printf "%s %s %.0f\n", $1, $2, $3 * $4 }'
}
