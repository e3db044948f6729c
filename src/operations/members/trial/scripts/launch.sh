# Runs the command in the file $1 with the unit's mounts, limits and user. Only that user's shell reads it, since others
# may have chosen its variables. A name that ends with .root is a privileged command.
dir=${0%/*}
# shellcheck source=/dev/null # Written for each trial.
. "$dir/variables"
: "${readOnly?}" "${writable?}" "${hidden?}" "${limits?}" "${gid?}"
each() { printf '%s\n' "$2" | while read -r path; do [ ! -e "$path" ] || $1 "$(readlink -f "$path")"; done; }
own() { [ "$1" = / ] || mount --rbind "$1" "$1"; }
hide() { if [ -d "$1" ]; then mount -t tmpfs -o ro,mode=000 hidden "$1"; else mount --bind /dev/null "$1"; fi; }
isBelow() { case $mount/ in "${1%/}"/*) echo yes ;; esac; }
protect() {
  awk '{ print $2 }' /proc/self/mounts | sort -u | while read -r mount; do
    case $mount/ in /proc/* | /sys/* | /dev/* | "$dir"/*) continue ;; "${1%/}"/*) ;; *) continue ;; esac
    [ -n "$(each isBelow "$writable")" ] || mount -o remount,bind,ro "$mount" 2>/dev/null
  done
}
as=
if [ "$1" = "${1%.root}" ]; then
  each own "$readOnly"
  each own "$writable"
  each protect "$readOnly"
  each hide "$hidden"
  as="chroot --userspec=$(cut -d: -f3 "$dir/passwd"):${gid:-$(cut -d: -f4 "$dir/passwd")} --groups=$(cut -d: -f3 "$dir/group" | paste -sd,) /"
fi
exec 3<"$1"
# One at a time, since prlimit stops at the first that is refused. Like systemd, it then comes as close as it may.
for limit in $limits; do
  { prlimit --pid $$ "$limit" || prlimit --pid $$ "${limit%:*}:" ||
    prlimit --pid $$ "${limit%=*}=$(prlimit "${limit%=*}" --raw --noheadings -o HARD)"; } 2>/dev/null ||
    { echo "Error: prlimit can't set $limit"; exit 1; }
done
# shellcheck disable=SC2016 # The user's shell expands it.
exec $as env -i /bin/sh -c 'script=$(/bin/cat <&3); exec 3<&-; eval "$script"'
