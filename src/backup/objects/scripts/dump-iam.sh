# Prints a dump of the IAM database. It is buffered in memory, so that a slow connection does not count against the time
# limit. The appended dot preserves its last line break.
: "${dumpCommand?}" "${timeoutSeconds?}" "${logsCommand?}"
. ../../../cluster/dcos/scripts/run-limited.sh

# shellcheck disable=SC2086 # A command with arguments.
dump=$(runLimited "$timeoutSeconds" $dumpCommand && echo .)
code=$?
[ "$code" -ne 124 ] ||
  echo "the dump did not finish within $timeoutSeconds s; see why:  $logsCommand" >&2
[ "$code" -eq 0 ] || exit "$code"
printf %s "${dump%.}"
