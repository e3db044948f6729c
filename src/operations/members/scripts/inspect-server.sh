# Prints what an upgrade must know about a running server. It runs as the server's user, who has chosen these paths.
# The JAAS file and the installation $home may be empty. The arguments are the folders of the class path.
: "${pid?}" "${dataDir?}" "${jaasFile?}" "${home?}" "${configFolder?}"
. ./program-names.sh
. ./sockets.sh
listSockets "$pid"
# shellcheck disable=SC2012 # The names are numbers.
ls -l "/proc/$pid/fd" | sed -n 's,.*/zookeeper-\([0-9.]*\)\.jar.*,jar \1,p'
find "$dataDir/version-2/" -maxdepth 1 -name 'snapshot.*' -size +0 -printf 'snapshot %k\n'
[ -z "$jaasFile" ] || (cd "/proc/$pid/cwd" && [ -r "$jaasFile" ] && ! grep -q DigestLoginModule "$jaasFile") || echo digest used
[ -n "$home" ] || exit 0
echo "real $(readlink -f "$home")"
[ ! -L "$home" ] || echo link yes
[ -e "$home/bin/zkServer.sh" ] || echo start-script missing
for path in "$home"/lib/*; do
  if isThere "$path" && isOwnJar "$home" "${path##*/}"; then echo "own-jar ${path##*/}"; fi
done
for path; do
  [ ! "$path" -ef "$configFolder" ] && [ ! -e "$path/logback.xml" ] || exit 0
  [ ! -d "$path" ] || echo "searched $path"
done
echo logback unseen
