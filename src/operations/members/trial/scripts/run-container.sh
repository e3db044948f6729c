# Runs the trial in the folder $1 as a container, and starts and stops its server whenever there is an order.
# $options and $command are quoted words. Each line of $copies is NAME SOURCE, for a mount that is copied to
# copies/NAME. $configFolder is copied from the live $container, unless that is empty. The trial ends when its folder is
# removed.
set -eu
dir=$1
cd "$dir"
# shellcheck source=/dev/null # Written for each trial.
. ./variables
: "${runtime?}" "${container?}" "${image?}" "${options?}" "${limits?}" "${command?}" "${copies?}" "${configFolder?}"
: "${config?}" "${hostDataDir?}" "${hostDataLogDir?}" "${ownHosts?}" "${ownAddresses?}"
. ./copy-data.sh
. ./orders.sh
trial=${dir##*/}

# Logs, dumps and large files begin empty.
copyMount() {
  [ -d "$2" ] || { cp -a "$2" "copies/$1"; return; }
  cp -ax --attributes-only "$2/." "copies/$1" 2>/dev/null || :
  (cd "$2" && find . -xdev \( -name version-2 -o -name '.dcosctl-*' \) -prune -o -type f -size -65536k \
    ! -name '*.log*' ! -name '*.out' ! -name '*.hprof' -print0 |
    xargs -r -0 cp -a --remove-destination --parents -t "$dir/copies/$1") || :
}

mkdir -m 755 copies alive config
copyData "$hostDataDir" "$hostDataLogDir"
printf '%s\n' "$copies" | while read -r name source; do [ -z "$name" ] || copyMount "$name" "$source"; done
[ -z "$configFolder" ] || "$runtime" cp -- "$container:$configFolder" - | tar -xp --numeric-owner -C config
{ printf '%s\n' "$ownHosts"; cat hosts; echo '127.0.0.1 localhost'; } >all-hosts
chmod 644 all-hosts
touch alive/yes

eval "set -- $options"
runTrial() {
  env -u INVOCATION_ID "$runtime" run --detach --name "$trial" "$@" -- "$image" \
    -c 'while [ -e /.dcosctl-trial/yes ]; do sleep 1; done' >/dev/null
}
trap '"$runtime" rm -f -v "$trial" >/dev/null 2>&1' EXIT
trap exit HUP INT TERM
# Without their controllers, Podman refuses limits. The supervisor still has its own.
# shellcheck disable=SC2086 # Several options.
runTrial $limits "$@" 2>/dev/null || {
  "$runtime" rm -f -v "$trial" >/dev/null 2>&1 || :
  # The last line is quoted as the reason, and Docker's only points to its help.
  runTrial "$@" 2>refusal || { grep -v "docker run --help" refusal >&2; exit 1; }
}
init=$("$runtime" inspect --type container -f '{{.State.Pid}}' "$trial")
[ "$init" -gt 1 ]
watchMemory "$init"
for address in $(cat addresses) $ownAddresses; do
  nsenter -n -t "$init" ip addr add "$address" dev lo 2>/dev/null || :
done
echo "$runtime exec $trial" >enter
echo "$init" >init

set +e
asRoot() { "$runtime" exec -i -u 0 "$trial" "$@"; }
stop() { [ ! -e running ] || asRoot sh -c 'kill -s KILL -- -1' </dev/null 2>/dev/null; wait; }
isAlive() { [ -e "/proc/$init/root" ]; }
endWith() { stop; setState "ended $1"; while isAlive; do sleep 1; done; exit; }
eval "set -- $command"
: >logs
: >output
setState ready
while :; do
  until [ -e order ]; do
    sleep 0.2
    isAlive || exit
    [ ! -s returned ] || endWith "$(cat returned)"
  done
  stop
  [ "$(cat order)" != stop ] || endWith 0
  # A container that has never run writes its zoo.cfg first.
  if [ -s order ] && asRoot cat "$config" </dev/null >zoo.cfg 2>/dev/null; then
    # shellcheck disable=SC2016 # The container's shell expands it.
    printOrderedConfig <zoo.cfg | asRoot sh -c 'cat >"$1"' sh "$config" || exit
    : >output
  fi
  : >running
  setState running
  rm -f returned order
  { "$runtime" exec "$trial" "$@" </dev/null >>output 2>&1; echo $? >returned; } &
done
