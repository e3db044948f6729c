# Prints the facts about a host that `node diff` compares. It only reads.
# shellcheck disable=SC2016,SC2086 # awk and dpkg-query get their own programs; lists and process ids are left unquoted.
: "${valueFiles?}" "${versionFile?}" "${detectIp?}" "${packageNames?}"
. ../../../base/shell/timeout-group.sh
. ./services.sh
. ../../ensemble/scripts/servers.sh
exec 2>/dev/null
findServices
findListeners
printf '%s\n' "$listeners" | sed 's/^/listener=/'
units=
for each in $services; do
  useService $each
  units="$units${unit:+ $unit}"
  [ -z "$pid" ] || [ -z "$unit" ] || isInUnit $pid || pid=
  set -- /proc/$pid/fd/*
  say service "$service $port ${pid:+$#}"
  [ -z "$pid" ] || while read -r line; do say limit "$line"; done </proc/$pid/limits
done

# Each unit's state, then its unit files and environment files in the order in which systemd reads them. systemd 219
# prints the property EnvironmentFiles without its last letter.
[ -z "$units" ] || {
  timeout 3 systemctl show -p Id,ActiveState,FragmentPath,DropInPaths,EnvironmentFiles $units
  echo
} | timeout 3 awk '
  function show(kind, files,    file, i, n, count, line) {
    n = split(files, file, " ")
    for (i = 1; i <= n; i++) {
      if (file[i] !~ /^\//) continue
      print "file=" file[i]
      for (count = 0; count < 500 && (getline line <file[i]) > 0; count++) if (line ~ /^[A-Za-z_].*=/) print kind "=" substr(line, 1, 8000)
      close(file[i])
    }
  }
  { name = value = $0; sub(/=.*/, "", name); sub(/s$/, "", name); sub(/^[^=]*=/, "", value); all[name] = all[name] " " value }
  $0 == "" {
    print "unit=" all["Id"] all["ActiveState"]
    show("setting", all["FragmentPath"] all["DropInPath"])
    show("variable", all["EnvironmentFile"])
    split("", all)
  }'

timeout 3 systemctl list-units --type=service --state=running --plain --no-legend | awk '{ print "running=" $1 }'
timeout 3 systemctl list-units --state=failed --plain --no-legend | awk '{ print "failed=" ($1 ~ /[.]/ ? $1 : $2) }'

# Chains that containers fill are left out. iptables-save, unlike iptables -S, loads no kernel module. Tables that it
# shows are skipped in nft's output.
timeout 3 iptables-save | awk '/^[*]/ { table = substr($0, 2) }
  /^(-A |:[A-Z]+ (DROP|REJECT))/ && !/DOCKER|docker0|br-[0-9a-f]+ |NETAVARK|CNI|UCR-|cali[-:]|KUBE-|mesos/ && ++n <= 300 { print "iptables=" table " " $0 }'
timeout 3 nft -s list ruleset | awk '/^table / { table = $2 " " $3 } $1 == "chain" { chain = $2 }
  table !~ /^ip6? (filter|nat|mangle|raw)$/ && /drop|reject/ && ++n <= 300 { $1 = $1; print "nft=" table " " chain " " $0 }'

timeout 3 ip route | sed -nr 's/^(default|blackhole|unreachable|prohibit) /route=&/p'
set -- ${dataDir:+"$dataDir/" "$logDir/"} ${workDir:+"$workDir/"}
timeout 3 stat -L -c 'mount=%n|%m' "$@"
timeout 3 find "$@" -maxdepth 2 \( -name lost+found -o -name '*dcosctl*' -o -name 'version-2?*' \) -prune -o ! -type l -printf 'owner=%H|%u %m %d\n' | awk '!seen[$0]++'
for folder; do [ ! -e "$folder" ] || [ -w "$folder" ] || say read-only "$folder"; done
timeout 3 grep -Hs -m 200 '^[^#]' $valueFiles /sys/class/net/e*/mtu /sys/class/net/bond*/mtu \
  /etc/os-release /etc/resolv.conf /etc/hosts /$versionFile | sed 's/^/line=/'
detected=$(timeoutGroup -s KILL 3 "$detectIp" </dev/null)
[ $? -eq 137 ] || [ ! -e "$detectIp" ] || say detect_ip "$detected"
say program "java $(readlink -e "$(command -v java)")"
[ -z "$dataDir" ] || say myid "$(timeout 3 head -c 20 "$dataDir/myid" | tr -cd 0-9)"
if [ -n "$config" ]; then
  say config_times "$(timeout 3 stat -Lc %Z "$config") $(date +%s.%N) $(findServer "$config" && printStartTime "$pid")"
  timeout 3 sed -nr '2000q; s/^[[:blank:]]*([A-Za-z][^[:blank:]=:]*)[[:blank:]]*[=:[:blank:]][[:blank:]]*/zoo=\1=/p' "$config"
fi
set -f
set -- $packageNames
if command -v dpkg-query >/dev/null; then timeout 5 dpkg-query -W -f 'package=${Package} ${Version}\n' "$@"
else timeout 5 rpm -q --qf 'package=%{NAME} %{VERSION}-%{RELEASE}\n' "$@"; fi
echo complete=yes
