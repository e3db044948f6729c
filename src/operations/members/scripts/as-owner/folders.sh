# Library: for the scripts that the installation's owner runs. ../programs.sh explains the variables.
: "${home?}" "${isLink?}" "${old?}" "${new?}" "${from?}" "${to?}"
umask 022
. ../../../../base/shell/common.sh
. ../program-names.sh
# Where lib is while data moves.
# shellcheck disable=SC2034 # The scripts read it.
aside=.dcosctl-lib
# Names the version whose programs are in a plain folder, so that two versions are never mixed there.
state=$home/.dcosctl/version

isKept() { isThere "$1" && ! isProgram "${1##*/}" && case ${1##*/} in .dcosctl-*) false ;; esac; }
leadsTo() { [ -L "$1" ] && [ "$(readlink "$1")" = "$2" ]; }
isLeftBehind() { leadsTo "$1" "$2" || { [ -L "$1" ] && [ ! -L "$2" ] && [ "$1" -ef "$2" ]; }; }
movePrograms() {
  for path in "$1"/*; do if isThere "$path" && isProgram "${path##*/}"; then mv -T "$path" "$2/${path##*/}"; fi; done
}
setState() { echo "$1" >"$state.new"; sync; mv -f "$state.new" "$state"; }

# forOwnFiles FUNCTION: calls it with the $path and $name of each file that the operator has added to the programs, and
# that the new ones lack.
forOwnFiles() {
  for path in "$home"/lib/* "$home"/lib/.[!.]* "$home"/bin/* "$home"/bin/.[!.]*; do
    name=${path#"$home"/}
    if isOwnFile "$home" "$new" "$name" && isThere "$path" && ! isThere "$new/$name"; then "$1"; fi
  done
}
refuseUnreadable() {
  [ -z "$(find "$path" ! -type l ! -readable 2>&1)" ] || refuse "the owner of $here can't read $path to copy it"
}
# The operator's files go along, in both directions.
copyOwnFile() {
  [ -d "$new/${name%/*}" ] || return 0
  rm -rf "$new/.dcosctl-copy"
  cp -a "$path" "$new/.dcosctl-copy"
  sync
  mv -T "$new/.dcosctl-copy" "$new/$name"
}

# mv would copy from one disk to another.
refuseMountsIn() {
  mount=$(awk -v path="$(readlink -m "$1")/" '{ gsub(/\\040/, " ", $2) } index($2 "/", path) == 1 { print $2; exit }' \
    /proc/self/mounts)
  [ -z "$mount" ] ||
    refuse "$mount is a mount point, and files can't move with it or across it; mount it elsewhere and link to it," \
      "or use --install-command"
}

# Exits unless the owner can move and copy all that a switch does.
checkMoves() {
  if $isLink; then here=$old; else here=$home; fi
  [ -w "$here" ] || refuse "the owner of $here can't write to it"
  if $isLink; then refuseMountsIn "$old"; refuseMountsIn "$new"; fi
  for path in "$here"/* "$here"/.[!.]*; do
    if $isLink; then isKept "$path"; else isThere "$path" && isProgram "${path##*/}"; fi || continue
    there=$new/${path##*/}
    if $isLink && isThere "$there" && ! isLeftBehind "$there" "$path" && ! leadsTo "$path" "$there"; then
      refuse "both $path and $there exist; keep one of them"
    fi
    [ -d "$path" ] && [ ! -L "$path" ] || continue
    [ -w "$path" ] || refuse "the owner of $here can't move $path, which is not theirs"
    refuseMountsIn "$path"
  done
  forOwnFiles refuseUnreadable
}
