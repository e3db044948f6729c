# Prints what the node needs, what its next boot would start, and what the last one has started. It changes nothing.
# $jobsScript is boot-jobs.sh, and $peerNames are the host names of the other members. It also takes the variables of services.sh.
: "${jobsScript?}" "${peerNames?}"
. ./needs.sh
. ./boot-end.sh
. ../../ensemble/scripts/servers.sh
exec 2>/dev/null
sayNeeds
bootEnd=$(printBootEnd)
export bootEnd
jobs=$(unshare -m /bin/sh -c "$jobsScript" dcosctl private) || jobs=$(/bin/sh -c "$jobsScript") ||
  { echo 'systemd does not say what it starts at boot'; exit 4; }
printf '%s\n' "$jobs"
printf '%s\n' "$jobs" | sed -n 's/^unmounted=/covers-data=/p' | keepAroundData
neededUnits="$neededUnits $(printf '%s\n' "$jobs" | awk '/^source=/ && $3 != "-.mount" { print $3 }')"
[ "$(id -u)" != 0 ] || ! command -v sshd >/dev/null || refusal=$(timeout 10 sshd -t 2>&1) ||
  # Its unit makes that folder, and with ssh.socket removes it after each login.
  case $refusal in *'Missing privilege separation directory: /run/'*) ;; *) say sshd "$refusal" ;; esac

# The rules of the firewall that a boot loads, and the ports that firewalld would forget.
for each in netfilter-persistent:/etc/iptables/rules.v4 iptables:/etc/sysconfig/iptables; do
  case $jobs in *"job=${each%:*}.service"*)
    say saved-rules "${each#*:}"
    sed -n '/^[*]filter/,/^COMMIT/s/^/saved-rule=/p; 5000q' "${each#*:}" ;;
  esac
done
case $active in *' firewalld.service '*)
  saved=$(timeout 10 firewall-cmd --permanent --list-ports) && for port in $(timeout 10 firewall-cmd --list-ports); do
    case " $saved " in *" $port "*) ;; *) say unsaved-port "$port" ;; esac
  done ;;
esac
# A script of the boot may open ports after the firewall has loaded its rules.
case $jobs$active in *iptables.service* | *netfilter-persistent.service* | *firewalld.service*)
  # shellcheck disable=SC2046 # Names of units.
  grep -hsE '^[^#]*(iptables .*-I .*-j ACCEPT|firewall-cmd .*--add-port)' /dev/null \
    $(printf '%s\n' "$jobs" | sed -n 's,^job=rc-local.service *$,/etc/rc.local,p; s,^job=\(.*[.]service\) *$,/etc/systemd/system/\1,p') |
    grep -oE -e '--(dports? |add-port[= ])[0-9,:-]+' | sed 's/^[^ =]*[ =]/opened-ports=/' ;;
esac

# With manage_etc_hosts, cloud-init writes /etc/hosts from its template at each boot. The last of these files wins.
# What the last boot has left there, by whatever means, the next one leaves too.
case $jobs in *job=cloud-init*)
  if [ ! -e /etc/cloud/cloud-init.disabled ] && [ -n "$(find /etc/hosts /etc/cloud -newerct "@${bootEnd:-0}")" ] &&
    grep -hs '^manage_etc_hosts:' /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg \
      /var/lib/cloud/instance/vendor-cloud-config.txt /var/lib/cloud/instance/cloud-config.txt |
    tail -n 1 | grep -qiE ':[^#]*\b(true|yes|on|1|template)\b'; then
    for name in $peerNames; do
      grep -qwF -e "$name" /etc/hosts && ! grep -qswF -e "$name" /etc/cloud/templates/hosts.*.tmpl &&
        ! timeout 5 getent -s dns hosts -- "$name" >/dev/null && say unsaved-name "$name"
    done
  fi ;;
esac

if [ -n "$bootEnd" ]; then
  # shellcheck disable=SC2086 # A list of units.
  timeout 20 systemctl show -p Id,ActiveEnterTimestampMonotonic,UnitFileState -- $neededUnits |
    awk -F= -v end="$(systemctl show -p FinishTimestampMonotonic | cut -d= -f2)" '
      function report() { since = is["ActiveEnterTimestampMonotonic"] + 0; if (since > 0 && since <= end + 0) print "came-up=" is["Id"], is["UnitFileState"] }
      $0 == "" { report(); split("", is) } { is[$1] = $2 } END { report() }'
  # What rc.local or cron starts in the background may begin a moment later.
  for pid in $ownPids; do ! [ "$(printStartTime "$pid" | cut -d. -f1)" -le $((bootEnd + 5)) ] || say came-up "$pid"; done
  [ -z "$(find /etc/systemd/system -maxdepth 1 -newerct "@$bootEnd")" ] || say edited units
  [ -z "$(find /etc/fstab -newerct "@$bootEnd")" ] || say edited fstab
fi
say complete yes
