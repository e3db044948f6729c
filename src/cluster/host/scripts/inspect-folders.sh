# Prints what keeps $user, who runs this, from writing to folders. The arguments are pairs of NAME FOLDER. ZooKeeper
# replaces its epoch files by renaming NAME.tmp (AtomicFileOutputStream.java), so their owner does not matter, but their
# attributes do. The same goes for LevelDB's CURRENT, and it appends to its log and manifest.
: "${user?}"
export LC_ALL=C
inspect() {
  printf '%s=%s\n' "$1 user" "$user" "$1 path" "$2"
  cd "$2" 2>/dev/null || { echo "$1 closed=yes"; return; }
  [ -w . ] && [ -r . ] || echo "$1 denied=$(stat -c %U .) ."
  [ -w . ] || echo "$1 mount=$(findmnt -no OPTIONS -T . 2>/dev/null | tail -n 1)"
  for file in snapshot.* log.* *Epoch; do
    [ -r "$file" ] || [ ! -f "$file" ] || echo "$1 denied=$(stat -c '%U %n' "$file")"
    case $file in snapshot.*) [ ! -f "$file" ] || hasSnapshots=$1 ;; esac
  done
  for file in ./*Epoch.tmp; do
    [ -w "$file" ] || [ ! -f "$file" ] || echo "$1 denied=$(stat -c %U "$file") ${file#./}"
  done
  [ "$hasSnapshots" != "$1" ] || stat -c "$1 snapshot=%Y %s" snapshot.* 2>/dev/null
  # shellcheck disable=SC2046 # Joins the lines.
  echo "$1 attributes="$(lsattr -d . ./*Epoch ./CURRENT ./MANIFEST-* ./*.log 2>/dev/null)
  stat -f -c "$1 free=%a %S %d %c" .
}
hasSnapshots=''
while [ $# -gt 0 ]; do inspect "$1" "$2"; shift 2; done
