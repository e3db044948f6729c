# Prints how systemd starts $unit, in lines NAME=BASE64. If its files have changed since systemd read them, it also
# prints those.
: "${unit?}"
. ../../trial/scripts/unit-on-disk.sh
emit() { printf '%s=' "$1"; head -c 1048576 | base64 -w 0; echo; }
shown=$(systemctl show -- "$unit") || exit
values() { printf '%s\n' "$shown" | sed -n "s/^$1=//p"; }
printf '%s\n' "$shown" | emit shown
systemctl show -p Version | emit systemd
[ "$(values NeedDaemonReload)" != yes ] || printUnitFiles "${unit%.service}.service" | emit changed
values 'EnvironmentFiles*' | sed 's/ (ignore_errors=[a-z]*)$//' | while IFS= read -r pattern; do
  IFS=
  for file in $pattern; do [ ! -f "$file" ] || [ ! -r "$file" ] || emit variables <"$file"; done
done
