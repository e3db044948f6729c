# Replaces the functions of base/shell/service.sh for a container.
#
# To stop it is to hold it: its restart policy is noted in $holdFolder and switched off, so that nothing but the unit
# starts it. $releaseUnit runs $releaseScript, which ends the hold. $ownUnit is the operator's unit that starts the
# container, if there is one, and then pulls in $releaseUnit. Otherwise $releaseUnit starts it, also at the next boot.
: "${runtime?}" "${container?}" "${ownUnit?}" "${releaseUnit?}" "${releaseScript?}" "${holdFolder?}" "${holdLink?}"
: "${isPublished?}"
. ../../../../base/shell/root-only.sh
. ./is-gone.sh
# shellcheck disable=SC2034 # The caller reads it.
serviceName=${ownUnit:-the container $container}

askRuntime() { timeout 60 "$runtime" inspect --type container -f "$1" -- "$container" 2>/dev/null; }

# writeSynced FILE TEXT
writeSynced() { printf '%s\n' "$2" >"$1.new" && sync && mv -f "$1.new" "$1" && sync; }

# Podman has no daemon that applies a policy to a stopped container. Only podman-restart.service does, at boot.
prepareUnit() (
  umask 022
  rootsFolder "${holdFolder%/*}" && mkdir -p "$holdFolder" || exit
  [ "$(cat "$holdFolder/release" 2>/dev/null)" = "${releaseScript%?}" ] ||
    writeSynced "$holdFolder/release" "$releaseScript" || exit
  text="[Unit]
Description=dcosctl: lets the container $container run again
Wants=$([ "$runtime" != docker ] || echo docker.service)
After=network-online.target docker.service snap.docker.dockerd.service $ownUnit
Before=$([ -n "$ownUnit" ] || echo podman-restart.service)
[Service]
Type=oneshot
KillMode=process
Environment=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin:/opt/bin
ExecStart=/bin/sh $holdFolder/release"
  [ "$(cat "/etc/systemd/system/$releaseUnit" 2>/dev/null)" = "$text" ] && exit
  writeSynced "/etc/systemd/system/$releaseUnit" "$text" && must systemctl daemon-reload
)

holdContainer() (
  umask 022
  found=$(askRuntime '{{.Id}} {{.HostConfig.RestartPolicy.Name}}:{{.HostConfig.RestartPolicy.MaximumRetryCount}}') || {
    isContainerGone 60 || fail "$runtime does not say how $container is restarted"
    exit 0
  }
  case $runtime/${found#* } in docker/no:* | docker/:* | podman/*) hasPolicy=false ;; *) hasPolicy=true ;; esac
  $hasPolicy || [ -z "$ownUnit" ] || exit 0
  mkdir -p "${holdLink%/*}" && ln -sfn "../$releaseUnit" "$holdLink" || exit
  [ -z "$ownUnit" ] || must systemctl daemon-reload || exit
  $hasPolicy || { sync; exit 0; }
  writeSynced "$holdFolder/policy" "${found%:0}" && must "$runtime" update --restart no -- "$container" >/dev/null
)

tryStart() {
  prepareUnit || return
  [ -z "$ownUnit" ] && [ "$(printContainerState)" != active ] || must systemctl start "$releaseUnit"
}

# The operator's unit starts even if $releaseUnit fails.
endHold() { [ ! -s "$holdFolder/policy" ] || must systemctl start "$releaseUnit"; }

sayHold() {
  [ ! -s "$holdFolder/policy" ] ||
    echo "the restart policy of $container is still off; if you start it yourself, also run:" \
      "$runtime update --restart $(cut -d ' ' -f 2 "$holdFolder/policy") $container"
}

stopService() {
  prepareUnit && must systemctl stop "$releaseUnit" && holdContainer || return
  [ -z "$ownUnit" ] || must systemctl stop "$ownUnit" "$@" || return
  [ "$(printContainerState)" = inactive ] || "$runtime" stop -- "$container" >/dev/null || :
  [ "$(printContainerState)" = inactive ] || { echo "$runtime does not stop $container" >&2; return 1; }
}

printContainerState() {
  case $(askRuntime '{{.State.Status}}') in
    '') if isContainerGone 60; then echo inactive; else echo unknown; fi ;;
    running | restarting | paused | stopping) echo active ;;
    *) echo inactive ;;
  esac
}

# The unit comes first, since it ends only after it has started the container.
printServiceState() {
  case $(systemctl show -p ActiveState "${ownUnit:-$releaseUnit}") in
    *=inactive | *=failed) printContainerState ;;
    *) echo active ;;
  esac
}

printMainPid() { askRuntime 'MainPID={{.State.Pid}}' | grep . || echo MainPID=0; }

# A published port is open on the host whether the server listens or not.
isServiceListening() {
  ownPort=$("$runtime" port "$container" 2>/dev/null | sed -n "s,/tcp -> .*:$1\$,,p" | head -n 1)
  isListening "${ownPort:-$1}" "$(askRuntime '{{.State.Pid}}' | grep . || echo 0)"
}

# A pod keeps its ports open while one of its containers is stopped.
isPortTaken() {
  $isPublished && isListening "$1" && ! askRuntime '{{.HostConfig.NetworkMode}}' | grep -q '^container:'
}

printServiceLog() {
  journalctl -u "${ownUnit:-$releaseUnit}" --since "@$1" -o cat
  "$runtime" logs --since "$1" --tail 200 -- "$container" 2>&1
}
