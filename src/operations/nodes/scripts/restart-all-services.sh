# Restarts all permanent DC/OS services of a node. dcos.target.wants links the services that a node runs (dcos/dcos).
# Permanent ones have Restart=always; those started by timers don't.
set -eu
units='' stopped=' '
for link in /etc/systemd/system/dcos.target.wants/*.service; do
  unit=${link##*/}
  [ "$(systemctl show -p Restart "$unit")" != Restart=always ] || units="$units $unit"
  # A unit with KillSignal=SIGKILL stays failed after it was stopped.
  case $(systemctl show -p ActiveState "$unit") in *=inactive | *=failed) stopped="$stopped$unit " ;; esac
done
[ -n "$units" ] || { echo 'there are no DC/OS services to restart'; exit 1; }
echo "restarting$units"
# A single command hands the job to systemd, which restarts whatever it stops even if this script dies. It fails, because
# the services wait for each other by failing (ExecStartPre=ping leader.mesos) until systemd has retried often enough.
# So the rest only checks that systemd keeps trying; the gates check that all services end up running.
# shellcheck disable=SC2086 # A list of names.
said=$(systemctl restart $units 2>&1) && exit
# DC/OS switches units off by a condition, such as Calico's bird in its default configuration.
isSwitchedOff() {
  case $stopped in *" $1 "*) ;; *) return 1 ;; esac
  [ "$(systemctl show -p ConditionResult "$1")" = ConditionResult=no ]
}
# Between two starts, a service is inactive for a moment.
for _ in 1 2 3 4 5 6 7 8 9 10; do
  down=''
  for unit in $units; do
    state=$(systemctl show -p ActiveState "$unit")
    case $state in *=active | *=activating | *=reloading) ;; *) isSwitchedOff "$unit" || down="$down $unit (${state#*=})" ;; esac
  done
  [ -n "$down" ] || { echo 'systemd goes on starting those that wait for others'; exit 0; }
  sleep 1
done
printf '%s\n' "$said" "not started:$down"
exit 1
