# Prints what a new machine needs of this member. $home is the folder of its programs, or empty, and so may be $unit.
# The arguments are further folders that the server uses. $mentioned has the paths in its command line.
: "${unit?}" "${config?}" "${home?}" "${user?}" "${mentioned?}"
. ../../../../base/shell/switch-user.sh
isPackaged() { { dpkg-query -S "$1" || rpm -qf "$1"; } >/dev/null 2>&1; }
sayEach() {
  key=$1
  shift
  for path; do [ ! -e "$path" ] || say "$key" "$path"; done
}

real=$(readlink -e "$home")
for jar in "$real"/zookeeper-[0-9]*.jar "$real"/lib*/zookeeper-[0-9]*.jar; do
  [ -n "$real" ] && [ -f "$jar" ] && ! isPackaged "$jar" || continue
  [ ! -L "$home" ] || say link "$real"
  say jar "$home${jar#"$real"}"
  sayEach program "$home/bin" "$home/lib" "$home/libs" "$home"/zookeeper-[0-9]*.jar
  set -- "$@" "$home" "$home/logs"
  break
done
# These are named one by one, so that no key or password file is among them.
say setting "$config"
for conf in "${config%/*}" ${home:+"$home/conf"}; do
  [ "$conf" = "${config%/*}" ] || [ ! "$conf" -ef "${config%/*}" ] || continue
  sayEach setting "$conf"/log4j*.properties "$conf"/logback*.xml "$conf/java.env" "$conf/zookeeper-env.sh" "$conf/environment"
  set -- "$@" "$conf"
done
for file in $mentioned; do [ ! -f "$file" ] || say required "$file"; done
for folder; do
  [ ! -d "$folder" ] || say folder "$(stat -Lc '%a %U' "$folder") $folder"
done
[ -n "$unit" ] || exit 0
sayEach required "$(systemctl show -p ExecStart "$unit" | sed -n 's/^ExecStart={ path=\([^ ]*\).*/\1/p')"
asUser "$user"
for file in $(systemctl show "$unit" | sed -n -E 's/^(FragmentPath|DropInPaths|SourcePath|EnvironmentFiles?)=//p'); do
  case $file in /run/* | [!/]*) continue ;; /etc/*) ;; *) ! isPackaged "$file" || continue ;; esac
  # Root reads nothing in a folder of the user, who would own the copy.
  if [ -z "$(foreign "${file%/*}")" ]; then sayEach unit "$file"
  elif $as /bin/sh -c "$testScript" sh -r "$file"; then say setting "$file"
  else sayEach required "$file"; fi
done
sayEach unit "/etc/default/${unit%.service}" "/etc/sysconfig/${unit%.service}"
