# Runs the operator's command on a node of DC/OS. $unit, if there is one, is stopped meanwhile, and is started again
# however the script ends. It also takes the variables of operator-command.sh.
: "${unit?}"
. ../../../base/shell/common.sh
. ../../members/scripts/operator-command.sh
takeSecrets
if [ -n "$unit" ]; then
  trap 'systemctl start --no-block "$unit"' EXIT
  trap 'exit 143' HUP INT TERM
  must systemctl stop "$unit" --job-mode=ignore-dependencies || exit
fi
runCommand
