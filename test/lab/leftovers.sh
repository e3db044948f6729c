#!/bin/sh
# Fills a node's disk like years of use: of each kind something that is still in use, and something that is not.
# $1 is the folder that stands for /, if any. Prints the process id of a task. Docker is simulated, beside this file.
set -eu
root=${1:-}
month_ago=$(date -ud '31 days ago' +%Y-%m-%dT%H:%M:%SZ)

docker=$root/var/lib/simulated-docker
mkdir -p "$docker/containers" "$docker/images"
add() { echo "$2" >"$docker/$1"; }
add images/sha256:used '133000000 1 shop/web:42'
add images/sha256:unused '1900000000 1 shop/web:41 shop/web:before'
add images/sha256:after-task '710000000 1 shop/report:7'
add images/sha256:loaded '88000000 0 only-here:1'
add containers/c1 'mesos-6f1c9a52-3b0e-4d7a-9c41-0e5d2b8a7f01 sha256:used running 0001-01-01T00:00:00Z'
add containers/c2 "mesos-6f1c9a52-3b0e-4d7a-9c41-0e5d2b8a7f02 sha256:after-task exited $month_ago"
add containers/c3 "bootstrap sha256:used exited $month_ago"
ln -sf "$(dirname "$(readlink -f "$0")")/simulated-docker.sh" "$root/usr/bin/docker"

# One task runs, one is awaited by the agent, and one has finished.
agent=$root/var/lib/mesos/slave
runs=S0/frameworks/marathon/executors/web.1/runs
for task in 11111111 22222222 33333333; do
  sandbox=$agent/slaves/$runs/$task-1111-4111-8111-111111111111
  mkdir -p "$sandbox"
  head -c 40000000 /dev/zero >"$sandbox/stdout"
  touch -d "$month_ago" "$sandbox/stdout" "$sandbox"
done
mkdir -p "$agent/meta/slaves/$runs/22222222-1111-4111-8111-111111111111"
mkdir -p "$agent/meta/slaves/$runs/33333333-1111-4111-8111-111111111111"
touch "$agent/meta/slaves/$runs/33333333-1111-4111-8111-111111111111/executor.sentinel"
(cd "$agent/slaves/$runs/11111111-1111-4111-8111-111111111111" && exec setsid sleep 3600 >/dev/null 2>&1 </dev/null) &
echo $!

for name in java--before mesos--before; do
  mkdir -p "$root/opt/mesosphere/packages/$name/bin"
  echo program >"$root/opt/mesosphere/packages/$name/bin/program"
done

mkdir -p "$root/var/log/journal/c0ffee"
for name in system.journal system@c0ffee-1-1.journal; do
  touch -d "$month_ago" "$root/var/log/journal/c0ffee/$name"
done

# A snapshot is complete if it ends with a length of 1 and a slash. A single master has files of its own with such names.
zookeeper=$root/var/lib/dcos/exhibitor/zookeeper
[ -d "$zookeeper/snapshot/version-2" ] && [ ! -e "$zookeeper/snapshot/version-2/snapshot.0" ] || exit 0
for zxid in 1 2 3 4 5; do
  printf '\0\0\0\001/' >"$zookeeper/snapshot/version-2/snapshot.${zxid}0"
  echo log >"$zookeeper/transactions/version-2/log.${zxid}1"
done
chown -R --reference="$zookeeper" "$zookeeper"/*/version-2
