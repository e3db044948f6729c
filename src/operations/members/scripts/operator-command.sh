# Library: runs the operator's command in a shell of its own. The secrets are in no script that stays on the disk. A
# $timeLimit of 0 seconds is none.
: "${command?}" "${from?}" "${to?}" "${secretsFile?}" "${timeLimit?}" "${shownTimeLimit?}"
. ../../../base/shell/timeout-group.sh

takeSecrets() { secrets=$(cat "$secretsFile") && rm "$secretsFile" || exit; }

# Exits if the command fails.
runCommand() {
  began=$(date +%s)
  # A secret may have the name of one of these variables.
  set -- "$from" "$to" "$timeLimit" "$command"
  # After apt, Ubuntu's needrestart would restart every service with a replaced library, also the unit of this script.
  # With INVOCATION_ID, Podman would leave the monitor of a new container in that unit, which ends it.
  (
    unset INVOCATION_ID
    trap : TERM # If the unit is stopped, this still waits for the command to end.
    cd / && umask 022 && eval "$secrets" && export DCOSCTL_FROM="$1" DCOSCTL_TO="$2" NEEDRESTART_SUSPEND=1 &&
      timeoutGroup -k 30 "$3" bash -c "$4"
  )
  code=$?
  systemctl daemon-reload
  [ $code = 0 ] || [ "$timeLimit" = 0 ] || [ $(($(date +%s) - began)) -lt "$timeLimit" ] ||
    echo "the command was ended after $shownTimeLimit (patience.install)"
  [ $code = 0 ] || { echo "the command has ended with exit $code"; exit $code; }
}
