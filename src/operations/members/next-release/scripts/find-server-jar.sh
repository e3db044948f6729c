# Prints the jar from which Java would load the server, and what tells its release, in lines NAME=VALUE. It runs as the
# server's user, who has chosen these paths.
# The arguments are entries of a class path. `FOLDER/*` is Java's wildcard, and `FOLDER/*.jar` that of zkEnv.sh.
# $pid is the running server, and $starter the script that the next start runs. Both may be empty.
: "${pid?}" "${starter?}"
. ../../../../cluster/ensemble/scripts/servers.sh
exec 2>/dev/null

# Java takes the files as the folder lists them. zkEnv.sh puts each one before those that sort earlier.
listJars() {
  for entry; do
    case $entry in
      */\*) find "${entry%\*}" -mindepth 1 -maxdepth 1 -iname '*.jar' ;;
      */\*.jar) find "${entry%\*.jar}" -mindepth 1 -maxdepth 1 -name '*.jar' | LC_ALL=C sort -r ;;
      *) printf '%s\n' "$entry" ;;
    esac
  done
}

# An archive lists its files in plain text, so a jar can have any name.
findServerJar() {
  while IFS= read -r path; do [ ! -f "$path" ] || printf '%s\n' "$path"; done |
    LC_ALL=C xargs -r -d '\n' grep -lsF org/apache/zookeeper/server/quorum/QuorumPeerMain.class -- | head -n 1
}

isEditedSinceStart() { [ -n "$pid" ] && [ -n "$(find -L "$1" -maxdepth 0 -newermt "@$(printStartTime "$pid")")" ]; }

[ -z "$pid" ] || find "/proc/$pid/fd" -lname '*/zookeeper-[0-9]*.jar*' -printf 'open=%l\n'
if [ -n "$starter" ]; then
  [ -e "$starter" ] || echo script=missing
  ! isEditedSinceStart "$starter" || echo script=edited
fi

jar=$(listJars "$@" | findServerJar)
[ -n "$jar" ] || exit 0
echo "jar=$jar"
if [ -n "$pid" ] && [ -n "$(find -L "/proc/$pid/fd" -maxdepth 1 -samefile "$jar")" ] && ! isEditedSinceStart "$jar"; then
  echo inUse=yes
fi

# Debian's zookeeper.jar has the release only in the name of a link beside it.
real=$(readlink -f "$jar")
echo "name=$real"
find -L "${real%/*}/" -maxdepth 1 -name 'zookeeper-[0-9]*.jar' -samefile "$real" -printf 'name=%p\n'
echo "name=$jar"
timeout 10 unzip -p "$real" META-INF/maven/org.apache.zookeeper/zookeeper/pom.properties | head -c 4096 | grep '^version='
true
