# Prints what a trial would run and how much room there is, in lines KIND BASE64 [KEY]. $unit and $pid may be empty.
# $beforeBoot is true if the start will be a boot's. $podmanContainer and $jaasFile may be empty.
: "${unit?}" "${user?}" "${pid?}" "${dataDir?}" "${dataLogDir?}" "${beforeBoot?}" "${podmanContainer?}" "${jaasFile?}"
: "${hasEmptyData?}"
. ../../../../base/shell/resources.sh
. ../../../../base/shell/connect.sh
. ./unit-on-disk.sh
. ./choose-data-files.sh
. ../../scripts/sockets.sh
PATH=$PATH:/usr/sbin:/sbin
emit() { printf '%s ' "$1"; head -c 1048576 | base64 -w 0; printf ' %s\n' "${2-}"; }
{
  for program in unshare nsenter ip bash; do command -v $program >/dev/null || echo "it has no $program"; done
  findConnector 2>&1
  unshare -m -n -p -f true 2>/dev/null || echo 'it allows no namespaces'
  grep -qw overlay /proc/filesystems || modinfo overlay >/dev/null 2>&1 || echo 'its kernel has no overlayfs'
} | emit lacks
{
  # Podman lists the secrets that are files, and masks those that are variables.
  [ -z "$podmanContainer" ] ||
    ! timeout 20 podman inspect --type container -f '{{len .Config.Secrets}} {{.Config.Env}}' -- "$podmanContainer" |
    grep -qE '^[1-9][0-9]* \[|=[*]{7}[] ]' || echo "its container has secrets of Podman, which a trial can't pass on"
} | emit unsupported
case $jaasFile in /*) from=root ;; *) from=cwd ;; esac
[ ! -f "/proc/$pid/$from/$jaasFile" ] || grep -c Krb5LoginModule "/proc/$pid/$from/$jaasFile" | emit kerberos
{
  printMemoryKib MemAvailable | grep . || echo 0
  awk '/^VmRSS:/ { print $2 }' "/proc/$pid/status" 2>/dev/null | grep . || echo 0
  printFreeKib /var/tmp
  { $hasEmptyData || chooseDataFiles "$dataDir" "$dataLogDir"; } | xargs -r -d '\n' du -kL | awk '{ all += $1 } /snapshot[.][^/]*$/ && $1 > most { most = $1 } END { print all + 0, most + 0 }'
} 2>/dev/null | emit sizes
stat -f -c %T /var/tmp | emit scratch
listSockets "$pid" | emit sockets
[ -z "$pid" ] || emit environment <"/proc/$pid/environ"
systemctl show -p Version | emit systemd
systemctl show-environment | emit defaults
if [ -n "$unit" ]; then
  values() { printf '%s\n' "$shown" | sed -n "s/^$1=//p"; }
  describe() (
    IFS='
'
    printf '%s\n' "$shown" | emit unit "$1"
    if [ -n "${2-}" ]; then printf '%s\n' "$2"; else systemctl cat -- "$1" 2>/dev/null; fi | emit files "$1"
    for pattern in $(values 'EnvironmentFiles*' | sed 's/ (ignore_errors=[a-z]*)$//; s/^/=/'); do
      pattern=${pattern#=}
      for file in $pattern; do [ ! -f "$file" ] || emit file "$pattern" <"$file"; done
    done
  )
  onDisk=$(! $beforeBoot || printUnitFiles "${unit%.service}.service")
  shown=$(if [ -n "$onDisk" ]; then showCopy "${unit%.service}.service" "$onDisk"; else systemctl show -- "$unit"; fi)
  user=$(values User)
  describe "$unit" "$onDisk"
  # Newer versions quote a name that has a backslash.
  # shellcheck disable=SC1003 # That is a backslash for tr, and no escaped quote.
  for needed in $(for kind in Requires Requisite BindsTo; do values $kind; done | tr -d '"' | tr -s '\\'); do
    systemctl is-active --quiet -- "$needed" && continue
    shown=$(systemctl show -- "$needed")
    printf %s "$needed" | emit needed
    describe "$needed"
  done
fi
[ -z "$user" ] || getent passwd "$user" | emit account
true
