# Library: finds what a node's services, their data and dcosctl's login depend on. It takes the variables of services.sh.
. ./services.sh
. ./brokers.sh

# findMount PATH: sets $type and $point of its mount, and $place to the device and path that $real has through it.
findMount() {
  mount=$(timeout 5 findmnt -rn -o FSTYPE,TARGET,SOURCE -T "$1" | tail -n 1)
  type=${mount%% *} point=${mount#* }
  point=${point%% *}
  place=$(printf %s "${mount##* }" | tr -d '[]')${real#"${point%/}"}
}

# sayFolder KIND FOLDER: prints KIND=TYPE POINT UNIT PATH, and adds the mount to $neededUnits and $neededPoints.
sayFolder() {
  real=$(readlink -e "$2") || return 0
  findMount "$real"
  # Docker and Mesos bind folders onto themselves at each start, also one within another. Then the mount below counts.
  while [ "${point:-/}" != / ]; do
    ownType=$type ownPoint=$point ownPlace=$place
    findMount "${point%/*}/"
    [ "$place" = "$ownPlace" ] && [ "$point" != "$ownPoint" ] || { type=$ownType point=$ownPoint; break; }
  done
  mountUnit=-.mount
  [ "${point:-/}" = / ] || mountUnit=$(systemd-escape -p "$(printf %b "$point" | sed 's/\\x20/ /g')").mount neededUnits="$neededUnits $mountUnit"
  neededPoints="$neededPoints $point"
  say "$1" "${type:-unknown} ${point:-/} $mountUnit $real"
}

# sayData FOLDER: prints its data=, and adds a line to $dataFolders.
sayData() {
  dataFolders=$(printf '%s\n%s/' "$dataFolders" "$(readlink -m "$1")")
  # A planned folder may not exist yet.
  until [ -e "$1/" ]; do set -- "$(dirname "$1")"; done
  sayFolder data "$1"
}

# Of the lines WORD POINT of its input, prints those at, above or below the $dataFolders, but for what Mesos, Docker
# and Podman mount there for a task or a container.
keepAroundData() {
  dataFolders=$dataFolders awk 'BEGIN { count = split(ENVIRON["dataFolders"], folders, "\n") }
    { point = $0 "/"; sub(/^[^ ]+ +/, "", point) }
    { for (i = 2; i <= count; i++) if (index(folders[i], point) == 1 || (index(point, folders[i]) == 1 &&
        substr(point, length(folders[i])) !~ ofTasks)) { print; next } }' \
    ofTasks='/(runs|provisioner|csi|containers|kubelet|devicemapper|aufs|zfs|plugins|buildkit|tmp)/.|/(merged|rootfs|_data)/'
}

# sayActive UNIT...: any one of those that are active will do.
sayActive() {
  found=''
  for name; do case $active in *" $name "*) found="$found $name" ;; esac; done
  [ -z "$found" ] || say needs "$found"
  neededUnits="$neededUnits$found"
}

# Prints needs=UNIT... for services, without-unit=PID NAME, data= for the folders with data, and uses= for other folders.
# Sets $ownPids to the processes of ZooKeeper, Mesos and Kafka.
sayNeeds() {
  findServices
  findListeners
  activeList=$(timeout 20 systemctl list-units --type=service,socket --state=active --plain --full --no-legend)
  active=" $(printf '%s\n' "$activeList" | awk '{ printf "%s ", $1 }')"
  neededUnits='' neededPoints='' dataFolders='' ownPids=''
  for each in $services; do
    useService "$each"
    ownPids="$ownPids $pid"
    if [ -n "${container-}" ]; then sayContainerNeeds
    elif [ -z "$unit" ]; then say without-unit "${pid:-0} ZooKeeper"
    else say needs "$unit.service"; neededUnits="$neededUnits $unit.service"; fi
  done
  for unit in $others; do sayActive "$unit.service"; done
  sayActive ssh.service ssh.socket sshd.service sshd.socket
  sayActive NetworkManager.service systemd-networkd.service networking.service network.service wicked.service
  # On DC/OS, a broker is a task.
  [ -n "${workDir-}" ] || for pid in $(listBrokers); do
    # Whether a container comes back shows after the boot, at Kafka's own gate.
    [ "/proc/$pid/root" -ef / ] || [ ! -e "/proc/$pid/root" ] || continue
    ownPids="$ownPids $pid"
    unit=$(sed -n 's,^\(0:\|.*name=systemd\):.*/\([^/]*\.service\)$,\2,p' "/proc/$pid/cgroup" | head -n 1)
    if [ -z "$unit" ]; then say without-unit "$pid Kafka's broker"; else sayActive "$unit"; fi
  done

  for folder in ${dataDir:+"$dataDir" "$logDir"}; do sayData "$folder"; done
  for folder in ${workDir:+"$workDir" /opt/mesosphere /var/lib/dcos /var/lib/docker /dcos/volume*}; do
    [ ! -e "$folder" ] || sayData "$folder"
  done
  # The data proper may be in memory, or behind a link that leads to another disk.
  for folder in ${dataDir:+"$dataDir/version-2" "$logDir/version-2"} ${workDir:+"$workDir/volumes" "$workDir/meta"}; do
    if [ -L "$folder" ] || timeout 5 mountpoint -q "$folder"; then sayData "$folder"; fi
  done
  while read -r _ folder; do sayFolder uses "$folder"; done <<END
$(timeout 20 findmnt -lnu -o FSTYPE,TARGET | grep -vE '^(tmpfs|ramfs|autofs|nsfs|proc) ' | keepAroundData | head -n 200)
END
  # The login's keys, and on a member the programs, logs and data that its servers have open.
  points=$({
    getent passwd "${SUDO_USER:-$(id -un)}" | cut -d: -f6
    [ -n "${workDir-}" ] || for pid in $ownPids; do find "/proc/$pid/fd" "/proc/$pid/exe" -lname '/*' -printf '%l\n'; done
    [ -z "${config-}" ] || echo "$config"
  } | grep -vE '^/(dev|proc|sys|run|tmp)/' | head -n 2000 | xargs -r -d '\n' timeout 10 df --output=target | grep '^/.' | sort -u)
  for folder in $points; do sayFolder uses "$folder"; done
}
