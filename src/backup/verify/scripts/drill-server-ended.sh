# Prints `ended` and the end of its log if the server has exited.
: "${unit?}" "${log?}" "${user?}"
. ../../../base/shell/switch-user.sh
case $(systemctl show -p ActiveState "$unit.service") in
  ActiveState=active|ActiveState=activating|ActiveState=deactivating) exit 0;;
esac
echo ended
asUser "$user"
$as tail -n 40 "$log" 2>/dev/null || true
