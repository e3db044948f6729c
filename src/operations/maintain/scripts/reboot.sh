# Reboots the host, unless it has booted since it had $bootId. systemd stops the services in their order. The script
# runs until then, so that the node counts as down for every other run.
: "${bootId?}" "${timeLimit?}"
. ../../../base/shell/common.sh
[ "$(cat /proc/sys/kernel/random/boot_id)" = "$bootId" ] || exit 0
# The shutdown may end systemctl before it returns.
systemctl reboot || [ $? -gt 128 ] || fail 'systemd has refused the reboot'
sleep "$timeLimit"
