# Prints how DC/OS' units start and what runs in them, as lines of KIND BASE64 KEY. The processes of an agent's unit may
# be tasks, so only their ids are printed.
: "${agentUnit?}"
emit() { printf '%s ' "$1"; head -c 1048576 | base64 -w 0; printf ' %s\n' "${2-}"; }
cd /etc/systemd/system/dcos.target.wants || exit
# shellcheck disable=SC2035 # No unit begins with a dash.
shown=$(timeout 20 systemctl show -p Id,LoadState,Restart,MainPID,User,Group,WorkingDirectory,KillMode,LimitNOFILE,NeedDaemonReload,Requires,Requisite,FragmentPath,DropInPaths,Environment,EnvironmentFiles,ExecStartPre,ExecStart *.service)
values() { printf '%s\n' "$shown" | sed -n "s/^$1=//p"; }
printf '%s\n' "$shown" | emit units
# By itself, since systemd 219 lacks this property, and fails on it.
# shellcheck disable=SC2035 # No unit begins with a dash.
timeout 20 systemctl show -p Id,UnsetEnvironment *.service 2>/dev/null | emit unset
systemctl show -p Version | emit systemd
emit boot </proc/sys/kernel/random/boot_id
{ cut -d ' ' -f 1 /proc/uptime; date +%s.%N; } | emit clock
# shellcheck disable=SC2046 # Lists of paths.
grep -Hs -e '^ConditionPath' -e '^AssertPath' /dev/null $(values FragmentPath) $(values DropInPaths) | emit conditions
IFS='
'
values 'EnvironmentFiles*' | sed 's/ (ignore_errors=[a-z]*)$//' | sort -u | while read -r pattern; do
  for file in $pattern; do [ ! -f "$file" ] && [ ! -c "$file" ] || emit file "$pattern" <"$file"; done
done
members=$(grep -Hs -E '(name=systemd|^0:):.*/dcos-[^/]*[.]service' /proc/[0-9]*/cgroup)
printf '%s\n' "$members" | emit members
for pid in $({ values MainPID; printf '%s\n' "$members" | grep -v /"$agentUnit" | cut -d / -f 3; } | sort -u); do
  [ -e "/proc/$pid/environ" ] || continue
  set -- "/proc/$pid/fd"/*
  { printf '%s\0' $# "$(cat "/proc/$pid/comm")"; cat "/proc/$pid/cmdline"; } | emit process "$pid"
  { sed -nr 's/^Uid:\s*([0-9]+).*/\1/p; s/^[0-9]+ \(.*\) (\S+ ){19}([0-9]+) .*/\2/p' "/proc/$pid/status" "/proc/$pid/stat"
    readlink "/proc/$pid/exe"; } | emit program "$pid"
  # shellcheck disable=SC2002 # A process that has just ended still gets its line.
  cat "/proc/$pid/environ" | emit environment "$pid"
done 2>/dev/null
true
