# Runs within the trial. It prepares the files, and then starts and stops the server whenever there is an order.
set +e # It must outlive a server that fails, to report why.
[ $$ = 1 ] || exit
. ../../../../base/shell/resources.sh
. ../../../../base/shell/switch-user.sh
. ./orders.sh
dir=${0%/*}
# shellcheck source=/dev/null # Written for each trial.
. "$dir/variables"
: "${config?}" "${dataDir?}" "${dataLogDir?}" "${ownFolders?}" "${kind?}" "${bootEnd?}" "${pidFile?}"
trap exit TERM
stop() { kill -s KILL -- -1 2>/dev/null; wait; while kill -s 0 -- -1 2>/dev/null; do sleep 0.05; done; }
# endWith EXIT: collects the logs for dcosctl, and never returns.
endWith() {
  stop
  find "$dir"/layers/*/upper -type f -name '*.hprof' -delete
  find "$dir"/layers/*/upper -type f -newer "$dir/began" ! -path '*/hsperfdata*' ! -name '*.cfg*' ! -name '*.pid' \
    -exec grep -Iq . {} \; -exec tail -c 32768 {} \; >"$dir/logs" 2>/dev/null
  [ "$(printFreeKib "$dir/layers")" -gt 1024 ] ||
    leaveOut 'it wrote more than 256 MiB beside its data'
  setState "ended $1"
  while :; do sleep 1; done
}
run() { unshare -m /bin/sh "$dir/launch" "$1" </dev/null >>"$dir/output" 2>&1; }

mkdir "$dir/bin"
echo '#!/bin/sh' >"$dir/bin/sync"
chmod +x "$dir/bin/sync"
! notify=$(command -v systemd-notify) || cat "$dir/bin/sync" >"$notify"
cat "$dir/hosts" /etc/hosts >"$dir/all-hosts" 2>/dev/null
cat "$dir/all-hosts" >/etc/hosts
for file in passwd group; do
  grep -vxFf /etc/$file "$dir/$file" >"$dir/more"
  [ ! -s "$dir/more" ] || cat "$dir/more" >>/etc/$file
done 2>/dev/null
# The live server's logs begin empty: an overlay copies a whole file before it appends to it.
[ ! -f "$dir/written" ] || while read -r file; do
  case $file in */version-2/* | /dev/* | /proc/*) continue ;; esac
  [ ! -f "$file" ] || { cp -a --attributes-only "$file" "$file.dcosctl" && mv -f "$file.dcosctl" "$file"; }
done <"$dir/written" 2>/dev/null
rm -f "$dataDir/zookeeper_server.pid" "$pidFile"
[ -z "$bootEnd" ] || systemd-tmpfiles --boot --remove --create --prefix=/tmp 2>/dev/null
[ -z "$bootEnd" ] ||
  systemd-tmpfiles --boot --create --prefix=/run --prefix=/var/run --prefix=/var/lock --prefix=/dev/shm 2>/dev/null
for script in "$dir"/prepare-*; do
  [ ! -f "$script" ] || PATH=$dir/bin:$PATH /bin/sh "$script" >/dev/null </dev/null || exit
done
[ ! -d "$dir/data/snapshots/version-2" ] || mount --bind "$dir/data/snapshots/version-2" "$dataDir/version-2" || exit
[ -L "$dir/data/logs" ] || [ ! -d "$dir/data/logs/version-2" ] ||
  mount --bind "$dir/data/logs/version-2" "$dataLogDir/version-2" || exit

: >"$dir/began"
[ ! -s "$dir/output" ] || endWith 1
printf '%s\n' "$ownFolders" | while read -r folder; do
  [ -z "$folder" ] || { mkdir -p "$folder" && chown "$(cut -d: -f3,4 "$dir/passwd")" "$folder"; }
done
for script in "$dir"/before-*; do [ ! -f "$script" ] || run "$script" || endWith $?; done
setState ready
while :; do
  until [ -e "$dir/order" ]; do
    [ -e "$dir/running" ] || { sleep 0.05; continue; }
    # Each look is paid from the server's share of the processor.
    sleep 0.25
    code=
    [ ! -e "$dir/returned" ] || read -r code <"$dir/returned"
    case $kind:$code in
      *: | daemon:0 | either:0) ;;
      foreground:0)
        echo 'Error: the start command returns, and systemd then ends a unit without Type=forking' >>"$dir/output"
        endWith 0 ;;
      *) endWith "$code" ;;
    esac
    kill -s 0 -- -1 2>/dev/null || endWith "$code"
  done
  stop
  [ "$(cat "$dir/order")" != stop ] || endWith 0
  if [ -s "$dir/order" ]; then
    printOrderedConfig <"$config" >"$dir/zoo.cfg"
    cat "$dir/zoo.cfg" >"$config" || exit
    rm -f "$dataDir/zookeeper_server.pid" "$pidFile"
    : >"$dir/output"
  fi
  : >"$dir/running"
  setState running
  rm -f "$dir/returned" "$dir/order"
  { run "$dir"/start*; echo $? >"$dir/returned"; } &
done
