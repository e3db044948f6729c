# Prints what the node needs, what is mounted, which services run, and which ports are open. It only reads. It takes
# the variables of services.sh.
. ./needs.sh
exec 2>/dev/null
sayNeeds
timeout 20 findmnt -rn -o TARGET,FSTYPE,OPTIONS,SOURCE,UUID |
  needed="/$neededPoints" awk '(index(" " ENVIRON["needed"] " ", " " $1 " ") && $2 != "autofs") ||
    ($1 !~ /^\/(proc|sys|dev|run|snap)(\/|$)|\/(containers|runs|provisioner|devicemapper|kubelet)\// && $2 !~ /^(overlay|autofs|nsfs|proc|rpc_pipefs|fuse[.]lxcfs)$/ && ++count <= 500) {
    print "mount=" $1, $2, substr($3, 1, 2), $4, $5 }'
printf '%s\n' "$activeList" | awk '{ print "active=" $1, $4 }'
read -r firstRandom lastRandom <<END
$(cat /proc/sys/net/ipv4/ip_local_port_range)
END
for listener in $listenerPids; do
  port=${listener%:*}
  [ "$port" -lt "$firstRandom" ] || [ "$port" -gt "$lastRandom" ] || continue
  case "$ownPids " in
    *" ${listener#*:} "*) say own-port "$port" ;;
    # The higher ports of an agent are those of its tasks.
    *) [ -z "$dataDir" ] && [ "$port" -gt 1024 ] || say port "$port" ;;
  esac
done
say complete yes
