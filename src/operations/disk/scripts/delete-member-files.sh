# Reads a plan's files from stdin, as NAME IDENTITY, and deletes them in that order. It stops before the first that has
# changed, or that the snapshot $keptName needs. That one has just been decoded, and must still be $keptIdentity.
: "${keptName?}" "${keptIdentity?}" "${oldestKept?}"
set -eu
. ../../../base/shell/common.sh
. ./member-files.sh

case $(echo "$keptName" | describeFiles) in
  "$keptName $keptIdentity "*) ;;
  *) refuse "$keptName has changed since it was verified, so nothing was deleted" ;;
esac

{ listOlderThan "$oldestKept" | describeFiles | sed 's/^/old /' && sed 's/^/planned /'; } |
  awk '$1 == "old" { old[$2, $3] } $1 == "planned" && !(($2, $3) in old) { isOver = 1 }
    $1 == "planned" && !isOver { print $2 }' |
  while read -r name; do
    folderOf "$name"
    rm -f -- "$folder/$name" || exit
  done
