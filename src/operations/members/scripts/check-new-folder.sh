# Prints why the server can't move from the folder $old to $new. $pattern matches the files that move.
: "${old?}" "${new?}" "${pattern?}" "${user?}" "${config?}" "${unit?}"
. ../../../base/shell/resources.sh
. ../../../base/shell/switch-user.sh
. ../../../cluster/ensemble/scripts/servers.sh
[ ! "$old" -ef "$new" ] || exit 0
existing=$new
until [ -e "$existing/" ]; do existing=${existing%/*}; done
[ -z "$(find "$new/version-2/" -name "$pattern" -print -quit 2>/dev/null)" ] || echo 'has ZooKeeper data already'
asUser "$user"
# Root makes a missing folder, and gives the user an empty one.
if [ -n "$(foreign "$existing/")$(find "$new/" -mindepth 1 -maxdepth 1 ! -name lost+found 2>/dev/null)" ]; then test=-w
elif [ "$existing" = "$new" ]; then test=-e
else test=-x; fi
$as /bin/sh -c "$testScript" sh "$test" "$existing/" || echo "can't be written by $user"
real=$(readlink -f "$existing/")
if findServer "$config" && ! { [ -w "/proc/$pid/root$real" ] && [ "/proc/$pid/root$real" -ef "$real" ]; }; then
  echo "is read-only or hidden for the server's unit"
fi
case $pattern$(systemctl show "$unit" 2>/dev/null | grep ^PIDFile=) in
  snapshot*="$old"/*) echo "would get the pid file, which $unit expects in $old; remove its PIDFile" ;;
esac
neededKib=$(du -sk "$old/version-2/" | cut -f 1)
[ "$(printFreeKib "$real")" -gt "${neededKib:-0}" ] || echo "needs $((neededKib / 1024 + 1)) MiB free"
