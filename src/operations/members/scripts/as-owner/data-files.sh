# Moves the files of a stopped server. $1 is copy, and then finish or undo. It deletes only its own unfinished copy:
# other files go into a folder version-2.moved-TIME. $isSwitched is true if zoo.cfg names the new folders already.
: "${oldData?}" "${oldLog?}" "${newData?}" "${newLog?}" "${isSwitched?}"
set -eu
. ../../../../base/shell/common.sh
phase=$1

# findFiles FOLDER ARGUMENT...: those of the current $kind, which is logs or others.
findFiles() {
  [ -d "$1/version-2" ] || return 0
  folder=$1
  shift
  if [ "$kind" = logs ]; then set -- -name 'log.*' "$@"; else set -- ! -name 'log.*' "$@"; fi
  find "$folder/version-2/" -mindepth 1 -maxdepth 1 "$@"
}

setAside() {
  aside=$1/version-2.moved-$time
  [ -z "$(findFiles "$1")" ] || { mkdir -p "$aside" && findFiles "$1" -exec mv -t "$aside" {} +; }
  # Without its myid, no server starts empty in that folder.
  [ "$kind" = logs ] || [ ! -e "$1/myid" ] || mv -f "$1/myid" "$1/myid.moved"
}

move() {
  kind=$1 old=$2 new=$3 incoming=$3/version-2.incoming mark=version-2.copied-$1
  [ ! "$old" -ef "$new" ] || return 0
  rm -rf "$incoming"
  if [ "$phase" = finish ]; then setAside "$old"; rm -f "$old/$mark" "$new/$mark"; return; fi
  # The server may have written there since an earlier attempt.
  if $isSwitched && [ -n "$(findFiles "$new")" ]; then
    if [ -z "$(findFiles "$old")" ] || [ -e "$new/$mark" ] || [ -e "$old/$mark" ]; then return; fi
    refuse "both $old and $new have data, since something else has changed zoo.cfg; the writes of one would be lost"
  fi
  setAside "$new"
  rm -f "$new/$mark"
  [ "$phase" = copy ] || return 0
  [ ! -f "$new/version-2" ] || rm -f "$new/version-2"
  mkdir -p "$incoming" "$new/version-2"
  : >"$new/$mark"
  findFiles "$old" -exec cp -pRL -t "$incoming" {} +
  find "$incoming" -mindepth 1 -maxdepth 1 -exec mv -t "$new/version-2" {} +
  [ "$kind" = logs ] || [ ! -e "$old/myid" ] || cat "$old/myid" >"$new/myid"
}

time=$(date -u +%Y%m%dT%H%M%S)-$$
umask 022
move logs "$oldLog" "$newLog"
move others "$oldData" "$newData"
# With an old zoo.cfg, the server must fail, and not start without its data.
for folder in "$oldLog" "$oldData"; do
  [ "$phase" = finish ] && [ ! "$folder" -ef "$newLog" ] && [ ! "$folder" -ef "$newData" ] || continue
  ! rmdir "$folder/version-2" 2>/dev/null || (umask 222 && echo "dcosctl has moved this folder." >"$folder/version-2")
done
sync
