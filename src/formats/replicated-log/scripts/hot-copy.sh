# Copies the replicated logs of a running master, and prints them as a tar. If $keepIn names a folder on the same disk,
# the copy is left there instead. Run it as the owner of the files.
#
# Why its order is safe (google/leveldb doc/impl.md, db/db_impl.cc; Mesos src/log/leveldb.cpp):
# - Tables never change once a manifest names them, so a hard link is a copy.
# - Logs and manifests only grow, and Mesos syncs each write: the first bytes of a log are a state.
# - The newest log is copied first: once it exists, the older ones are complete.
# - If the manifest did not grow meanwhile, everything it names is linked. If it grows in each of five tries, the last
#   copy is sent, and the decoder sees whether a table is missing.
: "${root?}" "${overlayRoot?}" "${timeoutSeconds?}" "${keepIn?}"
set -u +e # Files vanish while LevelDB compacts, and the copy is then tried again.
umask 077
PATH=/usr/sbin:/usr/bin:/sbin:/bin
export PATH LC_ALL=C

prefix=.dcosctl-replicated-log
registry_stage=
overlay_stage=
tar=

# die EXIT MESSAGE
die() {
  printf 'hot copy of the replicated log: %s\n' "$2" >&2
  exit "$1"
}

cleanup() {
  trap '' HUP INT TERM PIPE
  [ -n "$tar" ] && kill "$tar" 2>/dev/null
  for stage in "$registry_stage" "$overlay_stage"; do
    [ -n "$stage" ] && rm -rf -- "$stage"
  done
}

# When a process started, in ticks since boot. With the process id it is unique.
started() {
  read -r stat 2>/dev/null < "/proc/$1/stat" || return 1
  # shellcheck disable=SC2086 # The fields after the name.
  set -- ${stat##*) }
  printf '%s' "${20}"
}

# Removes staging folders of killed copies: each is named after the process that made it.
sweep() {
  for old in "$1/$prefix".*; do
    [ -d "$old" ] && [ ! -L "$old" ] || continue
    rest=${old##*/"$prefix".}
    pid=${rest%%.*}
    rest=${rest#*.}
    since=${rest%%.*}
    case $pid in '' | *[!0-9]*) continue ;; esac
    case $since in '' | *[!0-9]*) continue ;; esac
    [ "$(started "$pid" 2>/dev/null)" = "$since" ] || rm -rf -- "$old"
  done
}

# Links the files with a suffix that are not linked yet. One that vanishes meanwhile was obsolete.
link_new() {
  link_from=$1 link_to=$3 link_suffix=$2
  set --
  for file in "$link_from"/[0-9]*."$link_suffix"; do
    [ -f "$file" ] && [ ! -e "$link_to/${file##*/}" ] && set -- "$@" "$file"
  done
  [ $# -eq 0 ] && return 0
  said=$(ln -- "$@" "$link_to/" 2>&1) && return 0
  for file do
    [ -f "$file" ] && [ ! -e "$link_to/${file##*/}" ] || continue
    # Somebody else's: a table never changes, and of a log a copy is a prefix, as good as one.
    said=$(cp -p -- "$file" "$link_to/" 2>&1) || [ ! -f "$file" ] ||
      die 5 "$file can be neither linked nor copied: $said"
  done
  return 0
}

link_all() {
  link_new "$1" ldb "$2"
  link_new "$1" sst "$2"
  link_new "$1" log "$3"
}

# Mode and time of the first file for the second. Returns 1 when the first vanished.
like() {
  said=$( { chmod --reference="$1" -- "$2" && touch -r "$1" -- "$2"; } 2>&1) && return 0
  [ -e "$1" ] || return 1
  die 5 "$2 cannot be given the mode and time of $1: $said"
}

# The first so many bytes of a file that may be growing.
first_bytes() {
  head -c "$1" -- "$2" > "$3" && [ "$(stat -c %s -- "$3")" = "$1" ] || die 5 "$2 cannot be copied to $3"
}

# One try: from a live folder ($1) into a new one ($2), with links to logs in $3.
# Returns 1 if the log changed meanwhile.
take() {
  mkdir -- "$2" "$3" || die 5 "no folder can be made beside $1"
  link_all "$1" "$2" "$3"

  current=$(cat -- "$1/CURRENT") || die 5 "$1/CURRENT cannot be read"
  case ${current#MANIFEST-} in '' | *[!0-9]*) die 5 "$1/CURRENT names no manifest: $current" ;; esac
  size=$(stat -c %s -- "$1/$current" 2>/dev/null) || return 1
  head -c "$size" -- "$1/$current" > "$2/$current" 2>/dev/null || {
    [ -f "$1/$current" ] && die 5 "$1/$current cannot be copied"
    return 1
  }
  link_all "$1" "$2" "$3"
  after=$(stat -c %s -- "$1/$current" 2>/dev/null) || return 1
  [ "$(stat -c %s -- "$2/$current")" = "$size" ] || die 5 "$1/$current cannot be copied whole"

  for name in $(cd "$3" && printf '%s\n' *.log | sort -rn); do
    [ -f "$3/$name" ] || continue
    first_bytes "$(stat -c %s -- "$3/$name")" "$3/$name" "$2/$name"
    like "$3/$name" "$2/$name"
  done
  rm -rf -- "$3"

  printf '%s\n' "$current" > "$2/CURRENT" || die 5 "$2/CURRENT cannot be written"
  like "$1/CURRENT" "$2/CURRENT"
  [ "$(cat -- "$1/CURRENT")" = "$current" ] || return 1
  like "$1/$current" "$2/$current" || return 1
  like "$1" "$2"
  [ "$after" = "$size" ] || [ "$try" -eq 5 ]
}

copy() {
  from=$1 stage=$2 log=$3
  for try in 1 2 3 4 5; do
    take "$from" "$stage/$log" "$stage/logs" && return 0
    rm -rf -- "${stage:?}/$log" "$stage/logs"
  done
  die 4 "$from kept changing during each of five tries; is the master restarting again and again?"
}

# Beside the log itself, wherever a symbolic link leads: hard links need the same file system.
new_stage() {
  from=$(cd -P -- "$1" && pwd -P) || die 5 "$1 cannot be entered"
  sweep "${from%/*}"
  stage=$(mktemp -d -- "${from%/*}/$prefix.$me.XXXXXX") || die 5 "no staging folder can be made in ${from%/*}"
}

main() {
  trap cleanup EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 141' PIPE
  trap 'exit 143' TERM

  me=$$.$(started $$) || die 5 "/proc/$$/stat cannot be read"
  set --
  if [ -f "$root/replicated_log/CURRENT" ]; then
    new_stage "$root/replicated_log"
    registry_stage=$stage
    copy "$from" "$stage" replicated_log
    set -- "$@" -C "$stage" ./replicated_log
  fi
  if [ -f "$overlayRoot/overlay_replicated_log/CURRENT" ]; then
    new_stage "$overlayRoot/overlay_replicated_log"
    overlay_stage=$stage
    copy "$from" "$stage" overlay_replicated_log
    set -- "$@" -C "$stage" ./overlay_replicated_log
  fi
  [ $# -gt 0 ] || die 3 "there is none in $root"

  if [ -n "$keepIn" ]; then
    rm -rf -- "$keepIn"
    mkdir -- "$keepIn" || die 5 "$keepIn cannot be made"
    for log in "$registry_stage/replicated_log" "$overlay_stage/overlay_replicated_log"; do
      [ ! -d "$log" ] || mv -- "$log" "$keepIn/" || die 5 "$log cannot be kept in $keepIn"
    done
    return
  fi

  timeout "$timeoutSeconds" tar -cf - "$@" &
  tar=$!
  wait "$tar"
  status=$?
  tar=
  case $status in
    0) ;;
    1) ;; # a table that is being written grew while it was read; no manifest names it yet, and the decoder ignores it
    124) die 5 "the transfer took longer than $timeoutSeconds seconds" ;;
    *) die 5 "tar ended with status $status" ;;
  esac
}

# Last, so that a script that arrives cut off does nothing.
main
