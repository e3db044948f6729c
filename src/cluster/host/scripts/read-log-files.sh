# Prints the ends of the files to which a member's server logs. Run it as the server's user. Its arguments are
#   BYTES    the most to print of each file
#   CURSOR   the `file` lines of an earlier output, to print only what is new since then
#   SECONDS  how long to wait for a line that matches $errorPattern: each start empties a .out file
# For each file it prints `file END MARK CHANGED SKIPPED PATH`, and then `data BASE64` or `unreadable`.
: "${errorPattern?}"
maxBytes=$1 cursor=$2 waitSeconds=$3
export LC_ALL=C
. ./find-log-files.sh
maxFiles=4

printRange() { timeout 10 tail -c "+$(($1 + 1))" -- "$path" | head -c "$(($2 - $1))"; }

# markAt OFFSET: sums up what comes before it, to tell a file that has grown from one that was written again.
markAt() { printRange "$(($1 > 256 ? $1 - 256 : 0))" "$1" | cksum | cut -d' ' -f1; }

# Prints where the cursor has left $path, or 0.
findOffset() {
  printf '%s\n' "$cursor" | while read -r _ oldEnd oldMark oldChanged _ oldPath; do
    [ "$oldPath" = "$path" ] && [ "$oldEnd" -le "$end" ] || continue
    [ "$oldEnd" -lt "$end" ] || [ "$oldChanged" = "$changed" ] || continue
    [ "$oldMark" != "$(markAt "$oldEnd")" ] || echo "$oldEnd"
  done | { grep -m 1 . || echo 0; }
}

printFile() {
  facts=$(find "$path" -maxdepth 0 -type f -printf '%s %T@' 2>/dev/null)
  [ -n "$facts" ] || return 0
  end=${facts% *} changed=${facts#* }
  [ -r "$path" ] || { printf 'file 0 0 %s 0 %s\nunreadable\n' "$changed" "$path"; return; }

  offset=$(findOffset)
  start=$((end - offset > maxBytes ? end - maxBytes : offset))
  printf 'file %s %s %s %s %s\ndata ' "$end" "$(markAt "$end")" "$changed" "$((start - offset))" "$path"
  printRange "$start" "$end" | base64 -w 0
  echo
}

printFiles() { printf '%s\n' "$paths" | while IFS= read -r path; do printFile; done; }

# A file that was last written before the wait began has no error of this start.
showsError() {
  printf '%s\n' "$output" | while read -r kind first _ changed _; do
    case $kind in
      file) changedSeconds=${changed%.*} ;;
      data) [ "$changedSeconds" -lt $((began - 60)) ] || printf '%s\n' "$first" | base64 -d ;;
    esac
  done | grep -aqE "$errorPattern"
}

# The files that were written last come first.
paths=$({ findLogFiles; printf '%s\n' "$cursor" | cut -s -d' ' -f6-; } | while IFS= read -r path; do
  ! isPlainFile "$path" || stat -c '%Y %d:%i %n' -- "$path"
done | sort -rn | awk '!seen[$2]++' | head -n $maxFiles | cut -d' ' -f3-)

began=$(date +%s)
output=$(printFiles)
while [ -n "$paths" ] && [ $(($(date +%s) - began)) -lt "$waitSeconds" ] && ! showsError; do
  sleep 0.05
  output=$(printFiles)
done

read -r uptime _ </proc/uptime
echo "now $(date '+%s.%N %z') $uptime"
! findServer "$config" || echo running
printf '%s\n' "$output"
