# Library: each function sets $as, a prefix that runs a command as another user. It uses chroot(1), which is in every
# coreutils, and needs no login shell, PAM or sudo. Including this file changes to /, which every user may enter.
. ./root-only.sh

# For -r, -w and -x as another user. The program `test` of uutils ignores all groups but the first.
testScript='test "$@"'

# asUser NAME: also takes UID:GID, for the user of a container.
asUser() {
  as=''
  case $1 in *:*) as="chroot --userspec=$1 --groups=${1#*:} /"; return ;; esac
  uid=$(id -u -- "$1") || refuse "there is no user $1 here"
  [ "$uid" != "$me" ] || return 0
  gids=$(id -G -- "$1" | tr ' ' ,)
  as="chroot --userspec=$uid:${gids%%,*} --groups=$gids /"
}

# asOwner UNIT ROOT [OWNER [LOGROOT [or-writer]]]: as who runs the unit. If that is root, nobody else may be able to
# write to its folders; with or-writer, the prefix is then for that other user.
asOwner() {
  owner=User=${3-}
  [ -n "${3-}" ] || owner=$(systemctl show -p User "$1") || owner=''
  case $owner in User=*) owner=${owner#User=} ;; *) refuse "systemd does not say as whom $1 runs" ;; esac
  asUser "${owner:-root}"
  [ -z "$as" ] && { [ "${owner:-root}" = root ] || [ "$me" = 0 ]; } || return 0
  theirs=$(foreign "$2" "$2"/*/ "$2"/*/*/ "${4:-$2}" "${4:-$2}"/*/)
  # shellcheck disable=SC2086 # $as is a command with arguments.
  if [ -n "$theirs" ] && [ -n "${5-}" ] && asWriter "$theirs" &&
    (execInVolumes $as /bin/sh -c "$testScript" sh -w "$2" -a -w "${4:-$2}"); then
    return 0
  fi
  [ -z "$theirs" ] ||
    refuse "users other than root can write to ${theirs%/.}, and root runs $1: dcosctl does not work there until" \
      "root alone can"
}

# asWriter FOLDER: as who can write to a folder that foreign printed: its owner, else nobody with its group.
asWriter() {
  # tar gives the files of an archive to an id that may be no user here.
  as="chroot --userspec=$(stat -c %u:%g -- "$1") --groups=$(stat -c %g -- "$1") /"
  [ "$(stat -c %U -- "$1")" = UNKNOWN ] || asUser "$(stat -c %U -- "$1")"
  [ -n "$as" ] || as="chroot --userspec=65534:$(stat -c %g -- "$1") --groups=$(stat -c %g -- "$1") /"
}

# execInVolumes COMMAND...: becomes that command. With $volumesScript, it can reach the data of a container.
execInVolumes() {
  [ -z "${volumesScript-}" ] || set -- unshare -m /bin/sh -c "$volumesScript" dcosctl "$@"
  exec "$@"
}

PATH=$PATH:/usr/sbin:/sbin
cd / || exit
