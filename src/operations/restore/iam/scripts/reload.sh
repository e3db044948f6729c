# Makes Bouncer and Admin Router use the restored signing key. $removeScript removes the file $key as Bouncer's user.
# Admin Router fetches the public key from the local Bouncer each time it starts (dcos/dcos packages/bootstrap), so its
# start also shows that Bouncer answers. Stopped units stay stopped.
: "${folder?}" "${key?}" "${removeScript?}" "${bouncer?}" "${bouncerLogs?}" "${adminRouter?}" "${adminRouterLogs?}"
set -u
. ../../../../base/shell/common.sh
stateOf() { systemctl show -p ActiveState "$1" | cut -d= -f2; }
waitUntil() {
  due=$(($(date +%s) + 150))
  until "$@"; do [ "$(date +%s)" -lt "$due" ] || return 1; sleep 1; done
}
isActive() { [ "$(stateOf "$1")" = active ]; }

if [ -e "$key" ]; then
  /bin/sh -c "$removeScript" dcosctl "$key" ||
    fail "can't remove $key"
fi
case $(stateOf "$bouncer") in active | activating | reloading)
  echo "restarting $bouncer"
  systemctl restart "$bouncer"
  waitUntil isActive "$bouncer" || fail "Bouncer does not start: $bouncerLogs" ;;
esac
# If Admin Router served before the first attempt, every attempt waits for it.
served=$folder/adminrouter-served
! isActive "$adminRouter" || : >"$served"
case $(stateOf "$adminRouter") in active | activating | reloading)
  echo "restarting $adminRouter"
  systemctl restart "$adminRouter"
  [ ! -e "$served" ] || waitUntil isActive "$adminRouter" ||
    fail "Admin Router does not start: $adminRouterLogs" ;;
esac
exit 0
