# Library: root's part in checking, unpacking and switching the programs of the installation $home. It hands all work in
# a folder to its owner, with the scripts in as-owner/. Each function can be repeated, and a switch can be reversed,
# after it was cut off at any point. Version $from has the folder $old, and $to has $new. $isLink is true or false.
: "${home?}" "${isLink?}" "${old?}" "${new?}" "${from?}" "${to?}"
. ../../../base/shell/resources.sh
. ../../../base/shell/switch-user.sh
. ./program-names.sh

# asOwnerOf FOLDER...: sets $as for the first. It refuses folders in which root would be at the mercy of another user.
asOwnerOf() {
  if [ "$(stat -Lc %u -- "$1")" != "$me" ]; then asWriter "$1/."; return; fi
  as='' theirs=$(foreign "$@")
  [ -z "$theirs" ] ||
    refuse "$1 belongs to root, but others can write to ${theirs%/.};" \
      "give it all to root:  chown -R root: $1/ && chmod -R go-w $1/"
}

# Sets $real to the installation's folder, and the prefix for runAsOwner.
findOwner() {
  real=$(readlink -f "$home") && [ -d "$real" ] || refuse "$home is no folder"
  asOwnerOf "$real" "$real/lib" "$real/bin" "$old/lib" "$old/bin" "$old" "$new/lib" "$new/bin" "$new"
  asHomeOwner=$as
}
runAsOwner() { $asHomeOwner /bin/sh -c "$1"; }

# Exits with the reason why this installation can't be upgraded from an archive. Changes nothing. $kept has a line for
# each data folder and file of settings. Behind a link, it leaves $as set for the folder above $new.
checkPrograms() {
  findOwner
  hasJarOf "$real" "$from" || refuse "$home does not hold ZooKeeper $from"
  [ -d "$real/lib" ] && { [ -e "$real/bin/zkServer.sh" ] || [ -d "$real/conf" ]; } ||
    refuse "$home is not laid out like Apache's archive"
  for name in sbin share include; do [ ! -e "$real/$name" ] || refuse "$home holds other software too"; done
  for jar in "$real/lib/zookeeper-$from.jar" "$real/zookeeper-$from.jar"; do
    if { dpkg-query -S "$jar" || rpm -qf "$jar"; } >/dev/null 2>&1; then refuse "a package has installed $home"; fi
  done
  printf '%s\n' "${kept?}" | while IFS= read -r path; do
    inside=$(readlink -m "$path") && inside=${inside#"$real"/}
    ! isProgram "${inside%%/*}" || refuse "$path is among the programs, which are replaced"
  done || exit
  room=$(du -skc "$real/lib" "$real/docs" 2>/dev/null | awk 'END { print 2 * $1 + 30000 }')
  [ "$(printFreeKib "$real")" -ge "$room" ] ||
    refuse "the disk of $real needs $((room / 1024)) MiB free"
  if $isLink; then
    [ "$real" = "$old" ] || refuse "$home leads to $real, not to $old"
    [ "$new" != "$old" ] || refuse "$old holds $from, but has the name for $to"
    [ -z "$(ls -A "$new" 2>/dev/null)" ] || [ -e "$new/.dcosctl-unpacked" ] || refuse "$new is in the way; move it"
    asOwnerOf "${home%/*}/"
    asOwnerOf "${new%/*}/"
    [ -z "$as" ] || [ "$as" = "$asHomeOwner" ] ||
      refuse "$old and the folder above it belong to two users other than root"
  fi
  runAsOwner "${checkMovesScript?}" || exit
}

# Exits if the switch can't be made. It is run before the server stops.
checkSwitch() {
  findOwner
  runAsOwner "${checkSwitchScript?}" || exit
}

# Follows checkSwitch, once the server has stopped. $moveScript is carry-over.sh behind a link, and else exchange.sh.
switchPrograms() {
  runAsOwner "${moveScript?}" || exit
  if ! $isLink; then sync || exit; return; fi
  asOwnerOf "${home%/*}/"
  $as ln -sfT "$new" "$home.dcosctl" && $as mv -fT "$home.dcosctl" "$home" && sync || exit
  # Settings may still name the folder of an earlier version. Its links must not lead through the old folder, which the
  # operator may delete. They don't name $home, since they would loop if that were pointed back by hand.
  for earlier in "${old%/*}"/*[0-9].[0-9]*; do
    [ "$earlier" != "$new" ] && [ -n "$(find "$earlier" -mindepth 1 -maxdepth 1 -lname "$old/*" 2>/dev/null)" ] ||
      continue
    asOwnerOf "$earlier"
    $as /bin/sh -c "${relinkScript?}" dcosctl "$earlier" && sync || exit
  done
}
