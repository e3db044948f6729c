# Arms a timer, or restarts it, that after $seconds runs the script of $bytes bytes that comes on stdin.
: "${base?}" "${folder?}" "${unit?}" "${seconds?}" "${bytes?}"
set -eu
umask 077
. ../../../base/shell/root-only.sh
. ../../../base/shell/atomic-write.sh
rootsFolder "$base"
mkdir -p "$folder"
cat >"$folder/script.new"
size=$(wc -c <"$folder/script.new")
[ "$size" -eq "$bytes" ] || { echo "only $size of $bytes bytes of the script arrived" >&2; exit 7; }
synced "$folder/script.new"
mv -f "$folder/script.new" "$folder/script"
if [ "$(systemctl show -p ActiveState "$unit.timer")" = ActiveState=active ]; then must systemctl stop "$unit.timer"; fi
case $(systemctl show -p ActiveState "$unit.service") in
  ActiveState=inactive) ;;
  ActiveState=failed) must systemctl reset-failed "$unit.service" ;;
  *) refuse "$unit.service is at work" ;;
esac
rm -f "$folder/fired"
synced "$folder"
# shellcheck disable=SC2016 # The timer's shell expands it. It must have no %, which systemd 219 takes for a specifier.
fire='date >"$1/fired" && sync "$1/fired" 2>/dev/null; exec /bin/sh "$1/script" >>"$1/output" 2>&1'
arm() { must systemd-run "$@" --on-active="$seconds" --unit="$unit" /bin/sh -c "$fire" bring-back "$folder" >&2; }
arm --timer-property=AccuracySec=1s || arm
[ "$(systemctl show -p ActiveState "$unit.timer")" = ActiveState=active ]
