# Library: finds served files that other users own or can write to. It follows no symlinks, not even serve itself.
. ./genconf.sh
# Tests for find.
otherOwner="! -uid 0 ! -uid $me ! -uid ${SUDO_UID:-0}"
writable='! -type l -perm /022'

# refuseUnprotectable DEPTH-OPTION...: refuses files that can't be made read-only for other users.
# shellcheck disable=SC2086 # The tests are several words.
refuseUnprotectable() {
  found=$(find "$serve" "$@" $otherOwner -print -quit) || exit
  [ -z "$found" ] || refuse "$found belongs to neither root nor you: check it, then delete it or change its owner"
  found=$(find "$serve" "$@" $writable ! -type d -links +1 -print -quit) || exit
  [ -z "$found" ] || refuse "$found is a hard link that others can write to: check it, then run chmod go-w on it"
}
