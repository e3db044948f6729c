# Prints the commands of active units that mention Docker or Podman, as lines of UNIT FOLDER COMMAND, when each unit
# began to start, and the names of the containers in the Compose $project, unless that is empty.
: "${runtime?}" "${project?}"
exec 2>/dev/null
# shellcheck disable=SC2013 # These paths have no spaces.
for file in $(grep -lsxE '(docker|podman)(-compose)?|conmon' /proc/[0-9]*/comm); do
  process=${file%/*}
  unit=$(sed -n 's,^\(0:\|.*name=systemd\):.*/\([^/]*\.service\)\(/.*\)*$,\2,p' "$process/cgroup" | head -n 1)
  [ -z "$unit" ] || echo "command=$unit $(readlink "$process/cwd") $(tr '\0\n' '  ' <"$process/cmdline")"
done
# shellcheck disable=SC2046 # A list of units.
TZ=UTC systemctl show -p Id,WorkingDirectory,ExecStart,InactiveExitTimestamp -- $(systemctl list-units --type=service --state=active --plain --full --no-legend | cut -d ' ' -f 1) |
  awk 'function report() { if (command ~ /docker|podman/) print "command=" id, (folder == "" ? "/" : folder), command
      if (started != "") print "started " id "=" started; command = folder = started = "" }
    /^InactiveExitTimestamp=.* UTC$/ { started = $2 "T" $3 "Z" }
    /^Id=/ { id = substr($0, 4) } /^WorkingDirectory=/ { folder = $0; sub(/^[^\/]*/, "", folder) }
    /^ExecStart=/ { sub(/.*argv\[\]=/, ""); sub(/ ; ignore_errors=.*/, ""); command = command " " $0 }
    $0 == "" { report() } END { report() }'
[ -z "$project" ] || "$runtime" ps --filter "label=com.docker.compose.project=$project" --format 'sibling={{.Names}}'
true
