# Relays stdin and stdout to an address and port in the trial's network.
: "${dir?}" "${address?}" "${port?}"
. ./lease.sh
holdLease
# shellcheck disable=SC2016 # bash expands it.
exec nsenter -n -t "$(cat "$dir/init")" bash --norc -c '
exec 3<>"/dev/tcp/$1/$2" || exit
exec 4<&0
cat <&3 & reader=$!
{ cat <&4 >&3; kill $reader; } >/dev/null 2>&1 &
wait $reader' relay "$address" "$port"
