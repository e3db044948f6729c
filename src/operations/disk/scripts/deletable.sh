# Library: finds what may be deleted on a node, for planning and deleting alike. One function per kind prints
# IDENTITY TAB NAME for each unused item that is old enough. The identity changes whenever the item does.
# The folders are those of cluster/dcos/disk-paths.ts.
: "${dcos?}" "${agent?}" "${defaultAgent?}" "${agentSettings?}" "${journal?}" "${zookeeper?}" "${zookeeperUnit?}"
# The minimum ages in seconds, how many of ZooKeeper's snapshots to keep, and the script that lists its other files.
: "${packagesAfter?}" "${containersAfter?}" "${journalAfter?}" "${snapshots?}" "${obsoleteFilesScript?}"
. ../../../base/shell/switch-user.sh
. ../../../cluster/dcos/scripts/mesos-folder.sh
set -u
umask 077
LC_ALL=C
export LC_ALL
[ "$agent" != "$defaultAgent" ] || agent=$(mesosFolder agent)
now=$(date +%s)
tab=$(printf '\t')
# Of a path with other characters nothing is deleted.
unusual='*[!A-Za-z0-9_@.+:~=,%/-]*'
# An item's identity and name, for find.
printed='%i-%s-%C@\t%P\n'
# Everybody else on the node goes first.
. ../../../base/shell/priority.sh
lowerPriority
. ../../../cluster/dcos/scripts/unused-folders.sh

# Reads "used TAB NAME" and "TIME TAB IDENTITY TAB PATH". Keeps what has no used name and is $1 seconds old.
unused() {
  case $1 in '' | *[!0-9]*) refuse "an age of '$1' seconds" ;; esac
  awk -F '\t' -v now="$now" -v age="$1" '
    $1 == "used" { used[$2]; next }
    { name = $3; sub(".*/", "", name) }
    !(name in used) && now - int($1) >= age { print $2 "\t" $3 }'
}

# A daemon that hangs must not hold us up.
docker() { timeout 60 docker "$@" 2>/dev/null; }

# Mesos names its containers mesos-UUID, before 1.4 mesos-AGENT.UUID, and deletes them after a while (apache/mesos
# containerizer/docker.cpp). Others belong to somebody else.
containers() {
  ended=$(docker ps -aq --no-trunc --filter status=exited --filter status=dead) || return 0
  [ -n "$ended" ] || return 0
  # shellcheck disable=SC2086 # A list of ids.
  docker inspect --type container -f '{{.State.FinishedAt}} {{.Id}} {{.Name}}' $ended |
    grep -E ' /mesos-([0-9a-f-]+-S[0-9]+\.)?[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(\.executor)?$' |
    while read -r finished id _; do
      printf '%s\t%s\t%s\n' "$(date -d "$finished" +%s)" "$finished" "$id"
    done | unused "$containersAfter"
}

# An image that came from a registry has a digest; one that was loaded by hand may be the only copy. In containerd's
# store both have one.
# shellcheck disable=SC2086 # Lists of ids.
images() {
  store=$(docker info -f '{{.DriverStatus}}') || return 0
  case $store in *io.containerd.snapshotter*) return 0 ;; esac
  all=$(docker ps -aq --no-trunc) || return 0
  users=
  [ -z "$all" ] || users=$(docker inspect --type container -f '{{.Id}} {{.Image}}' $all) || return 0
  found=$(docker images -q --no-trunc) || return 0
  [ -n "$found" ] || return 0
  {
    containers | sed "s/^.*$tab/gone /"
    [ -z "$users" ] || printf '%s\n' "$users" | sed 's/^/user /'
    docker inspect --type image -f 'image {{.Id}} {{len .RepoDigests}}' $found | sort -u
  } | awk '
    $1 == "gone" { gone[$2] }
    $1 == "user" && !($2 in gone) { used[$3] }
    $1 == "image" && $3 > 0 && !($2 in used) { print $2 "\t" $2 }'
}

# journald has closed the files with an @ in their name.
journal() {
  [ -d "$journal" ] || return 0
  find "$journal" -mindepth 2 -maxdepth 2 -type f \( -name '*@*.journal' -o -name '*@*.journal~' \) \
    ! -path "$unusual" -printf "%T@\t$printed" | unused "$journalAfter"
}

zookeeper() (
  [ -d "$zookeeper/snapshot/version-2" ] || exit 0
  asOwner "$zookeeperUnit" "$zookeeper"
  # That user can make it print anything.
  # shellcheck disable=SC2086 # $as is a command with its arguments.
  timeout 60 $as /bin/sh -c "$obsoleteFilesScript" old "$zookeeper" "$snapshots" </dev/null | head -c 1000000 |
    grep -axE "[0-9-]+$tab(snapshot|transactions)/version-2/(snapshot|log)[.][0-9a-z.]+"
)
