# Prints a node's full disks, the states and journals of its services, and its certificates. It only reads.
: "${skipsServices?}" "${youngSeconds?}" "${certificates?}" "${dcosDataDir?}" "${zookeeperRoot?}" "${owner?}"
. ../../../base/shell/resources.sh
. ../../dcos/scripts/node-state.sh
. ./services.sh
. ./journal.sh
. ../../../formats/zookeeper/scripts/old-names.sh

# sayOldFiles MOUNT: the KiB there that the newest three snapshots don't need. It goes by names, and opens no file.
sayOldFiles() (
  snapshots=$dataDir/version-2 logs=$logDir/version-2
  third=$(named "$snapshots" snapshot | tail -n 3 | head -n 1)
  [ -n "$third" ] || exit 0
  say "old $1" "$(listOlderThan "${third%% *}" | while read -r name; do
    folderOf "$name"
    printf '%s\0' "$folder/$name"
  done | timeout 3 xargs -0 -r stat -c '%d %b %B' -- 2>/dev/null |
    awk -v device="$(stat -c %d -- "$1")" '$1 == device { bytes += $2 * $3 } END { printf "%.0f", bytes / 1024 }')"
)

# "Foreign" files are stray files beside ZooKeeper's data, and dumps and archives beside the data of other services.
sayFullDisks() {
  fullDisks ${workDir:+"$workDir"} ${dataDir:+"$dataDir" "$logDir"} | while read -r lacking mount; do
    say "full $mount" "$lacking"
    for folder in ${dataDir:+"$dataDir" "$logDir"}; do
      [ "$(df -P "$folder" 2>/dev/null | awk 'NR == 2 { print $6 }')" = "$mount" ] || continue
      say "zookeeper $mount" yes
      sayOldFiles "$mount"
      case $mount in "$dcosDataDir"/*) from=$mount ;; *) from="$dcosDataDir" ;; esac
      timeout 3 find "$from/" -xdev \( -name 'version-2*' -o -name '*dcosctl*' -o -name '*[![:print:]]*' \) -prune -o -type f -size +1024k \
        \( -path "$zookeeperRoot/*" ! -name 'log.*' ! -name 'snapshot.*' -o -name '*.hprof' -o -name core -o -name 'core.[0-9]*' -o -name '*.tar' -o -name '*.tgz' -o -name '*.tar.*' \) \
        -printf '%s %u %p\n' 2>/dev/null | sort -rn | head -n 10 | while read -r file; do say "foreign $mount" "$file"; done
      say room "$(printFreeKib /root)"
      break
    done
  done
}

# Is about $unit, whose properties are $shown and whose port $pid has.
mayHaveJustRestarted() {
  # Exhibitor restarts ZooKeeper by itself, unseen by systemd.
  if [ "$unit" = dcos-exhibitor ]; then
    ageSeconds=$(ps -o etimes= -p "$pid" 2>/dev/null | tr -dc 0-9)
    [ "${ageSeconds:-0}" -le "$youngSeconds" ]
    return
  fi
  mayHaveRestarted "$shown"
}

# Reads the journal only of a service that does not listen on its port, or that may have just been restarted.
sayServices() {
  findListeners
  frozen=$(grep -ls '^State:.[Tt]' /proc/[0-9]*/status)
  for each in $services; do
    useService "$each"
    say "service $service" "$port $unit"
    listens=$pid
    [ -n "$pid" ] || ! isListening "$port" || listens=yes
    [ -z "${isUnpublished-}" ] || listens=$(isListening "$port" "$(askAboutContainer '{{.State.Pid}}' || echo 0)" && echo yes)
    if [ -n "$unit" ] && [ -e "/proc/$pid/cgroup" ] && ! isInUnit "$pid"; then
      say "taken $service" "$port $pid $(cat "/proc/$pid/comm")"
      listens=
    fi
    say "listens $service" "$listens"
    shown=
    [ -z "$unit" ] || shown=$(timeout 3 systemctl show -p User,ActiveState,SubState,NRestarts,ExecMainStartTimestampMonotonic,InactiveEnterTimestampMonotonic "$unit" 2>/dev/null)
    # shellcheck disable=SC2086 # Joins the lines.
    echo "unit $service="$shown
    for status in $frozen; do
      [ "$status" != "/proc/$listens/status" ] && ! grep -qs "/$unit.service" "${status%/*}/cgroup" || say "frozen $service" yes
    done
    if [ "$service" = zookeeper ] && [ -z "$listens" ]; then
      user=${owner:-$(echo "$shown" | sed -n 's/^User=//p')}
      say user "$user"
      say folder "$dataDir"
      say folder "$logDir"
      # The slashes make find follow a link to another disk.
      [ -z "$user" ] || say owner "$(timeout 3 find "$dataDir/" "$logDir/" \( -name lost+found -o -name '*dcosctl*' \) -prune -o ! -user "$user" \( -path '*/version-2' -o -path '*/version-2/*' -o ! -perm -004 -o -type d \) -printf %u -quit 2>/dev/null)"
    fi
    # Between two crashes it listens, and so may a container's proxy.
    if [ "$service" = zookeeper ]; then
      newest=$(find "$logDir/version-2/" -maxdepth 1 -name 'log.*' -printf '%f %s\n' 2>/dev/null |
        awk '{ print length($1), $0 }' | sort -k1,1n -k2,2 | tail -n 1 | awk '$3 < 16 { print $2 }')
      [ -z "$newest" ] || say emptyLog "$logDir/version-2/$newest"
    fi
    [ -z "${container-}" ] || sayContainer
    [ -n "$unit" ] || continue
    [ -z "$listens" ] || mayHaveJustRestarted || continue
    journal "$unit" "journal $service"
  done
}

findServices
sayRecoveryHold
echo "now=$(date +%s)"
read -r up _ </proc/uptime
echo "uptime=$up"
case $services in *mesosMaster*)
  # LevelDB creates its other files when Mesos starts. These get their first byte when the log joins the others.
  data=$(find "$workDir/replicated_log/" -maxdepth 1 \( -name '*.log' -o -name '*.ldb' -o -name '*.sst' \) ! -empty 2>&1)
  case $data in '' | *'No such file or directory') say empty_log yes ;; esac
esac
sayFullDisks
[ -n "$skipsServices" ] || sayServices
# shellcheck disable=SC2086 # A list.
sayOtherUnits $others
for file in /run/dcos/pki/CA/ca-bundle.crt $certificates; do
  [ ! -f "$file" ] || say "certificate $file" "$(head -c 65536 "$file")"
done
