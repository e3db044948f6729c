# Library: for each script that asks the trial in $dir.

# Exits if the trial has ended, and else keeps it alive for as long as the script runs.
holdLease() {
  [ -e "${dir?}/lease" ] || { echo 'the trial has ended' >&2; exit 9; }
  touch -c "$dir/lease"
  (while sleep 3 && kill -0 $$; do touch -c "$dir/lease"; done) </dev/null >/dev/null 2>&1 &
}
