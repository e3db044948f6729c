# Gives a new machine the user, folders and files of a member. $folders has a line "PATH OWNER MODE" for each, parents
# first. $files are in $archive, and $unitFiles in $unitArchive. $link may be empty. A file that is replaced is kept.
: "${unit?}" "${dataDir?}" "${folders?}" "${link?}" "${linkTarget?}" "${files?}" "${archive?}" "${unitFiles?}"
: "${unitArchive?}"
set +e # The functions of user-files.sh exit by themselves, and tolerate a mode that stays.
. ../../scripts/user-files.sh
trap 'rm -f "$archive" "$unitArchive"' EXIT
umask 022
extract() {
  $as tar -C / -xf - --no-same-owner --no-same-permissions --backup=numbered ".$2" <"$1" || exit
}

for file in $files; do
  for jar in "$file"/zookeeper-[0-9]*.jar; do
    [ ! -e "$jar" ] || tar -tf "$archive" ".$jar" >/dev/null 2>&1 || refuse "$jar is of another version"
  done
done
id -- "$user" >/dev/null 2>&1 ||
  { groupadd -f --system -- "$user" &&
  useradd --system -g "$user" --home-dir "$dataDir" --shell /bin/false -- "$user"; } || exit
# With the donor's list and an old myid, it would start as an empty voter.
if systemctl cat "$unit" >/dev/null 2>&1; then must systemctl disable "$unit" && must systemctl stop "$unit" || exit; fi
findMyid "$dataDir"
setAside "$myidFile" "$myidFile.removed"
asUser "$user"
asServer=$as
# A package's first start leaves it. In version-2, ZooKeeper would still take the new name for a snapshot's.
setAside "$dataDir/version-2/snapshot.0" "$dataDir/snapshot.0.removed"

if [ -n "$link" ] && [ ! -e "$link" ]; then
  asWriterOf "$linkTarget"
  $as mkdir -p "$linkTarget" || exit
  asWriterOf "$link"
  $as mkdir -p "${link%/*}/" && $as ln -sfT "$linkTarget" "$link" || exit
fi
printf '%s\n' "$folders" | while read -r folder owner mode; do makeFolder "$folder" "$owner" "$mode"; done || exit
for file in $files; do
  asWriterOf "$file/."
  extract "$archive" "$file"
  [ -n "$as" ] || $asServer /bin/sh -c "${testScript?}" sh -r "$file" ||
    { chgrp -hR "$(id -g -- "$user")" "$file" && chmod -R g+rX "$file"; } || exit
done
for file in $unitFiles; do
  asWriterOf "$file"
  extract "$unitArchive" "$file"
done
sync
must systemctl daemon-reload || exit
group=$(systemctl show -p Group "$unit" | cut -d = -f 2)
[ -z "$group" ] || getent group "$group" >/dev/null || groupadd --system -- "$group"
