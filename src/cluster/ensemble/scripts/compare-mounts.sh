# Prints the position of the first argument that leads to another file for the process than for us.
: "${pid?}"
root=/proc/$pid/root at=0
for path; do
  real=$(readlink -m -- "$path")
  [ ! -e "$root$real" ] || [ "$root$real" -ef "$real" ] || exec echo $at
  at=$((at + 1))
done
