# Stops a service, runs $copyScript as its user, and starts it again. The copy is valid only if the service was down
# throughout. Folders that begin with $earlierCopies are removed first, and a timer removes this one if nobody fetches
# it.
: "${service?}" "${unit?}" "${root?}" "${folder?}" "${earlierCopies?}" "${copyScript?}" "${maxDowntimeSeconds?}"
: "${keepCopySeconds?}" "${logRoot?}"
set -u +e # The service must start again whatever fails.
. ../../../base/shell/switch-user.sh
asOwner "$unit" "$root" '' "$logRoot"
# shellcheck disable=SC2016 # The service's user expands it.
$as sh -c 'rm -rf -- "$1"*' forget "$earlierCopies"
isDown() { case $(systemctl show -p ActiveState "$unit") in *=inactive | *=failed) ;; *) return 1 ;; esac; }
code=0
began=$(date +%s)
must systemctl stop "$unit" || code=$?
if [ $code = 0 ]; then
  isDown || { echo "$unit does not stay stopped"; code=20; }
fi
if [ $code = 0 ]; then
  # shellcheck disable=SC2086 # $as is a command with arguments.
  timeout -k 5 "$maxDowntimeSeconds" $as sh -c "$copyScript" hot-copy || code=$?
  isDown || { echo "$unit was started by somebody else while its files were copied"; code=21; }
fi
systemctl start "$unit" || { echo "$unit does not start"; [ $code != 0 ] || code=22; }
echo "down for $(($(date +%s) - began)) s"
[ $code = 0 ] || $as rm -rf -- "$folder"
# shellcheck disable=SC2086 # $as is a command with arguments.
systemd-run --on-active="$keepCopySeconds" --unit="dcosctl-forget-$service-$$" \
  $as rm -rf -- "$folder" >/dev/null 2>&1 || :
exit $code
