# Prints the facts about a host that an upgrade needs, which takes a second. If $all is set, it goes on with the others:
# it then reads each journal backwards for at most 20 s, and prints only public certificates. The arguments are the
# addresses of the other masters.
: "${all?}" "${zookeeperPatterns?}" "${kernelPatterns?}" "${unitStarted?}" "${defaultSuperDigest?}" "${watchedUnits?}"
. ../../../base/shell/resources.sh
. ./node-state.sh
sayInterruptedInstall
sayScheduledReboot
. ./mesos-folder.sh
for folder in / /var/lib/dcos /var/lib/dcos/exhibitor/zookeeper/transactions /opt/mesosphere /var/log /var/lib/mesos /var/lib/docker   $([ ! -e /etc/mesosphere/roles/master ] && mesosFolder agent || mesosFolder master); do
  [ -d "$folder" ] && say "disk $folder" "$(timeout 5 df -Pk "$folder" 2>/dev/null | awk 'NR == 2 { print $2, $4, $6 }')"
done
[ -d /var/lib/dcos/cockroach ] && say iam "$(curl -q --noproxy '*' -fskLm 5 http://127.0.0.1:8090/_status/vars 2>/dev/null | summarizeIamMetrics)"
say clock "$(timeout 5 timedatectl 2>/dev/null | sed -n 's/^.*synchronized: *//p')"
say check-time "$(sed -n 's/^ENABLE_CHECK_TIME=//p' /opt/mesosphere/etc/check_time.env 2>/dev/null)"
. ./check-runner.sh
findCheckRunner
say clock-check "$([ "$runner" = none ] || timeout 10 /opt/mesosphere/bin/dcos-shell "$runner" check node-poststart clock_sync 2>/dev/null)"

[ -n "$all" ] || exit 0

# How often each of these texts (a|b) occurs in the last 24 hours, then how journalctl ended.
count() { texts=$1; shift
  { timeout 20 nice journalctl --quiet --no-pager --output=cat --reverse --since='24 hours ago' "$@" 2>/dev/null; echo "ended $?"; } |
    LC_ALL=C awk -v texts="$texts" 'BEGIN { n = split(texts, text, "|") }
      { for (i = 1; i <= n; i++) if (index($0, text[i])) found[i]++; last = $0 }
      END { for (i = 1; i <= n; i++) printf "%d ", found[i]; print last }'; }
processes() { grep -l "/$1.service" /proc/[0-9]*/cgroup 2>/dev/null | cut -d / -f 3; }
PATH=$PATH:/usr/sbin:/sbin
zookeeper=$(processes dcos-exhibitor)
say systemd "$(timeout 5 systemctl show -p Version 2>/dev/null)"
# shellcheck disable=SC1091 # A file of the node.
say os "$(. /etc/os-release 2>/dev/null; echo "$ID")"
say version "$(cat /opt/mesosphere/etc/dcos-version.json 2>/dev/null)"
say kernel "$(uname -r)"
say memory "$(printMemoryKib MemTotal)"
say swapped "$(for pid in $zookeeper $(processes dcos-mesos-master); do
  cat "/proc/$pid/status" 2>/dev/null; done | awk '/^VmSwap:/ { sum += $2 } END { print sum + 0 }')"
say noexec "$(for folder in /tmp /var/lib/dcos /var/lib/mesos; do
  findmnt -no OPTIONS -T "$folder" 2>/dev/null | grep -qw noexec && echo "$folder"; done)"
say ipset "$(command -v ipset)"
say ipv6 "$(if grep -qsx 0 /proc/sys/net/ipv6/conf/all/disable_ipv6; then echo on
  elif grep -qs -e '^DCOS_NET_IPV6=true' -e '"enable_ipv6": *true' /opt/mesosphere/etc/dcos_net /opt/mesosphere/etc/overlay/config/*.json
  then echo missing; else echo unused; fi)"
[ -e /etc/mesosphere/roles/master ] && say zookeeper-journal "$(count "$zookeeperPatterns" --unit=dcos-exhibitor)"
[ -e /etc/mesosphere/roles/master ] && say mesos-starts "$(timeout 5 journalctl --quiet --no-pager --output=cat --since='10 minutes ago'   "$unitStarted" UNIT=dcos-mesos-master.service 2>/dev/null | wc -l)"
say kernel-journal "$(count "$kernelPatterns" _TRANSPORT=kernel)"
say ca "$(head -c 65536 /run/dcos/pki/CA/ca-bundle.crt 2>/dev/null)"
say mode "$(sed -n 's/.*"security" *: *"\([a-z]*\)".*/\1/p' /opt/mesosphere/etc/bootstrap-config.json 2>/dev/null)"
[ -n "$zookeeper" ] && say password "$(for pid in $zookeeper; do tr '\0' '\n' <"/proc/$pid/cmdline" 2>/dev/null; done |
  grep -qF "superDigest=$defaultSuperDigest" && echo usual || echo other)"
say updates "$(apt-config dump APT::Periodic::Unattended-Upgrade 2>/dev/null | grep -q '"[1-9]' && echo unattended-upgrades
  for unit in yum-cron.service dnf-automatic.timer dnf-automatic-install.timer update-engine.service locksmithd.service; do
    systemctl is-active "$unit" >/dev/null 2>&1 && echo "$unit"; done)"
say unwanted "$(for unit in firewalld dnsmasq nscd; do systemctl is-active $unit >/dev/null 2>&1 && echo $unit; done)"
say docker "$(timeout 5 docker --version 2>/dev/null | sed 's/^Docker version \([^, ]*\).*/\1/')"
# Not apt-mark showhold: it writes the caches of apt.
if command -v apt-mark >/dev/null; then say docker-held "$(timeout 5 dpkg --get-selections 2>/dev/null | grep -q 'docker.*hold$' && echo yes || echo no)"
elif command -v yum >/dev/null; then say docker-held "$(grep -qs -e '^[^#!]*docker' /etc/yum/pluginconf.d/versionlock.list /etc/dnf/plugins/versionlock.list ||
  grep -qs -e '^ *exclude.*docker' /etc/yum.conf /etc/dnf/dnf.conf /etc/yum.repos.d/*.repo && echo yes || echo no)"; fi
command -v docker >/dev/null && say docker-answers "$(timeout 10 docker info >/dev/null 2>&1 && echo yes || echo no)"
# Not exhibitor-tls-artifacts: without its files, Exhibitor starts without TLS.
say readable "$(find /var/lib/dcos/exhibitor/zookeeper -maxdepth 0 -perm -o+r -perm -o+x 2>/dev/null)"
for address in "$@"; do
  trip=$(ping -nqc 3 -i 0.2 -W 2 "$address" 2>/dev/null | awk -F / '/^(rtt|round-trip)/ { print $5 }')
  # Where ping is not let through: how long Mesos' port takes to accept a connection.
  [ -n "$trip" ] || trip=$(curl -q --noproxy '*' -so /dev/null -m 2 -w '%{time_connect}' "http://$address:5050/version" | awk '$1 > 0 { print $1 * 1000 }')
  say "trip $address" "$trip"
done
for unit in $watchedUnits; do
  say "unit $unit" "$(systemctl show -p NRestarts -p ExecMainStartTimestampMonotonic "$unit" 2>/dev/null)"
done
