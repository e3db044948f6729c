# Moves data folders between new/, old/ and their real place, as the service's own user. $firstFolder is on the file
# system of the data, so a swap consists of renames: data goes from new/NAME into place, and the old data to old/NAME,
# which we never delete. Interrupted renames can be completed in both directions.
#
# $verb is a function below, and $more its argument. Each line of $places is AT NAME [ROOT]. A place with its own root,
# such as on another disk, has a folder of the same name there.
# shellcheck disable=SC2317,SC2030,SC2031 # The functions are called by name, inside the pipeline of `each`.
: "${verb?}" "${firstRoot?}" "${firstFolder?}" "${places?}" "${more?}"
set -eu
umask 077
export LC_ALL=C
. ../../../../base/shell/common.sh
each() {
  printf '%s\n' "$places" | while read -r at name root; do
    root=${root:-$firstRoot}
    folder=$root/${firstFolder##*/}
    "$@" || exit
  done
}

forward() {
  [ -e "$folder/new/$name" ] || return 0
  mkdir -p "$folder/old" || return
  if [ -e "$root/$at" ]; then
    [ ! -e "$folder/old/$name" ] || fail "both $root/$at and $folder/old/$name are there: somebody put data in place meanwhile"
    mv -T "$root/$at" "$folder/old/$name" || return
  fi
  mkdir -p "$root/$(dirname "$at")" && mv -T "$folder/new/$name" "$root/$at"
}
back() {
  [ -d "$folder" ] || return 0
  if [ ! -e "$folder/new/$name" ] && [ -e "$root/$at" ]; then mv -T "$root/$at" "$folder/new/$name" || return; fi
  [ -e "$folder/old/$name" ] || return 0
  [ ! -e "$root/$at" ] || fail "both $root/$at and $folder/old/$name are there: somebody put data in place meanwhile"
  mv -T "$folder/old/$name" "$root/$at"
}
isForward() { [ ! -e "$folder/new/$name" ]; }
isOld() { [ -e "$folder/new/$name" ] && [ ! -e "$folder/old/$name" ]; }
aside() { [ ! -d "$folder/new" ] || mv -T "$folder/new" "$folder/unused"; }
noOld() { [ ! -d "$folder/old" ] || [ -z "$(ls -A "$folder/old")" ]; }

goForward() { each forward; }
goBack() { each back; }
areForward() { each isForward; }
areOld() { each isOld; }
setAside() { each aside; }
hasNoOld() { each noOld; }

empty() { rm -rf "$folder" && mkdir "$folder" "$folder/new"; }
make() {
  # shellcheck disable=SC3013 # dash and bash both have -ef.
  [ "$root" = "$firstRoot" ] || [ ! "$root" -ef "$firstRoot" ] || fail "$root and $firstRoot are the same folder"
  mkdir "$folder/new/$name" || return
  [ -e "$root/$at" ] || return 0
  # Only a folder must be writable to be moved. etcd's unit writes its two files as root.
  [ -f "$root/$at" ] || [ -w "$root/$at" ] || fail "$root/$at does not belong to $(id -un), who runs the service: chown it"
  [ "$(stat -c %d "$root/$at")" = "$(stat -Lc %d "$root")" ] || fail "$root/$at is on another file system than $root"
}
# $more: KiB needed.
makeRoom() {
  each empty
  free=$(df -Pk "$firstRoot" | awk 'NR == 2 { print $4 }')
  [ "$free" -ge "$more" ] || fail "$firstRoot has $free KiB free, $more KiB are needed"
  each make
}

# Modes become those of what is replaced.
like() {
  model=$root/$at
  [ -e "$model" ] || model=$root/${at%%/*}
  [ -e "$model" ] || model=$root
  chmod --reference="$model" "$folder/new/$name"
}
# $more: what sha256sum -c reads.
complete() {
  cd "$firstFolder/new"
  [ -z "$more" ] || printf '%s\n' "$more" | sha256sum -c --status - || fail "the image did not arrive as it was sent"
  each like
}
"$verb"
