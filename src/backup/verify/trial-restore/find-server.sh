# Prints the path of java and ZooKeeper's class path. It looks in $home, or if that is empty, in the usual folders.
: "${home?}" "${dcosJava?}" "${dcosHome?}"
set -u
java=
for each in "${JAVA_HOME:-/nonexistent}/bin/java" "$dcosJava" /usr/bin/java /usr/local/bin/java; do
  if [ -x "$each" ]; then java=$each; break; fi
done
[ -n "$java" ] || java=$(command -v java) || { echo "there is no java" >&2; exit 3; }
has_jar() {
  for jar in "$1"/zookeeper.jar "$1"/zookeeper-[0-9]*.jar; do [ -e "$jar" ] && return 0; done
  return 1
}
if [ -n "$home" ]; then set -- "$home"; else set -- "$dcosHome" /usr/share/zookeeper /opt/zookeeper; fi
for each in "$@"; do
  if has_jar "$each" || has_jar "$each/lib"; then
    printf '%s\n%s\n' "$java" "$each/*:$each/lib/*"
    exit 0
  fi
done
[ -z "$home" ] || { echo "there is no zookeeper*.jar in $home or $home/lib" >&2; exit 3; }
# Debian keeps the jars of all packages in one folder.
debian=/usr/share/java
[ -e $debian/zookeeper.jar ] || { echo "there is no ZooKeeper in $1, $2, $3, $debian" >&2; exit 3; }
printf '%s\n%s\n' "$java" "$debian/zookeeper.jar:$debian/slf4j-simple.jar:$debian/slf4j-api.jar:$debian/servlet-api.jar"
