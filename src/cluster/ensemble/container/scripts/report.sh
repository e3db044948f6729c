# Library: tells how a member's $container stands, for the scripts that look at its host.
. ../../../../base/shell/common.sh
. ./is-gone.sh

askAboutContainer() { timeout 5 "${runtime?}" inspect --type container -f "$1" -- "${container?}" 2>/dev/null; }

# Prints its state, and its last words unless it has run for long.
sayContainer() {
  found=$(askAboutContainer '{{.State.Status}} {{.State.ExitCode}} {{.State.OOMKilled}} {{.RestartCount}} {{json .State.StartedAt}} {{json .State.FinishedAt}}')
  [ -n "$found" ] || ! isContainerGone 5 || found=missing
  [ "$found" != missing ] || [ -n "${containerUnit-}" ] || say containerLost yes
  say container "$container ${found:-unknown}"
  timeout 3 "$runtime" logs --tail 200 -- "$container" 2>&1 | grep -vE '^([[:space:]]|at )' | tail -n 40 | cut -c 1-2000 | sed 's/^/journal container=/'
}

# Prints the units that start it at boot, and unstarted=WHY|REMEDY if they would not.
sayContainerNeeds() {
  if [ -n "${containerUnit?}" ]; then needed=$containerUnit
  elif [ "$runtime" = podman ]; then needed=podman-restart.service
  else needed=$(systemctl is-active --quiet snap.docker.dockerd.service && echo snap.docker.dockerd.service || echo docker.service)
  fi
  say needs "$needed"
  neededUnits="$neededUnits $needed"
  [ -z "$containerUnit" ] || return 0
  # Its socket starts Docker only when somebody asks it.
  [ "$needed" != docker.service ] || [ "$(systemctl is-enabled docker.service)" != disabled ] ||
    say unstarted "a boot would not start docker|run \`systemctl enable docker\` there"
  policy=$(askAboutContainer '{{.HostConfig.RestartPolicy.Name}}')
  # Podman's unit says what it starts. Its stop at a shutdown counts as a person's, unless it has --service (5.8.2).
  commands=$(timeout 5 systemctl show -- "$needed" | grep -E '^Exec(Start|Stop)=' | grep -v '^ExecStop=.* --service ')
  case $commands in *ExecStop=*should-start-on-boot*) commands='' ;; esac
  case $runtime:$policy:$commands in
    *:always:* | docker:unless-stopped:* | podman:unless-stopped:*should-start-on-boot=true*) ;;
    podman:*"restart-policy=$policy "*) ;;
    *) say unstarted "the restart policy of the container $container would not start it at boot|give it the policy \`always\`" ;;
  esac
}
