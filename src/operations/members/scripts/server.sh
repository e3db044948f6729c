# Library: stops and starts a member's server. $errorPattern matches what it prints when it can't start, and
# $logFilesScript is cluster/host/scripts/read-log-files.sh as the server's user.
: "${unit?}" "${config?}" "${port?}" "${errorPattern?}" "${logFilesScript?}"
. ../../../base/shell/service.sh
. ../../../cluster/ensemble/scripts/servers.sh

# shellcheck disable=SC2120 # The trap passes an option.
start() { systemctl reset-failed "$unit" 2>/dev/null; systemctl start "$@" "$unit"; }

readLogFiles() { timeout 20 /bin/sh -c "$logFilesScript" dcosctl "$1" "${logCursor-}" "$2" 2>/dev/null </dev/null; }

# Notes where the log files are and where they end, so that no error of an earlier start is shown.
markLogFiles() { logCursor=$(readLogFiles 0 0 | grep -a '^file ' | head -c 16384); }

printNewLogLines() {
  readLogFiles 65536 3 | sed -n 's/^data //p' | while read -r data; do printf '%s\n' "$data" | base64 -d; done
}

failed() {
  { printNewLogLines; printServiceLog "$began"; } 2>/dev/null |
    grep -aE "$errorPattern" | cut -c 1-200 | awk '!seen[$0]++' | head -n 2
  sayHold
  echo "$serviceName $1"
  exit 1
}

# From here on, the server is started however the script ends. Some units only send a signal, so it waits for the process.
stopServer() {
  markLogFiles
  trap 'start --no-block' EXIT
  trap 'exit 143' HUP INT TERM
  echo "stopping $serviceName"
  # With this option, units with Requires= or PartOf=, such as Kafka's, keep running. Those with BindsTo= don't.
  stopService --job-mode=ignore-dependencies || exit
  tries=0
  while findServer "$config"; do
    [ $((tries += 1)) -le 300 ] || { echo "ZooKeeper still runs after $unit has stopped. If it hangs, kill process $pid"; exit 1; }
    sleep 0.2
  done
}

# Exits at once if the server ends again. Whether it serves is left to the gate.
startServer() {
  trap - EXIT
  echo "starting $serviceName"
  markLogFiles
  began=$(date +%s)
  start || failed 'did not start'
  endHold || failed 'runs, but is still held'
  first=$(printMainPid) tries=0
  until isServiceListening "$port" || [ $((tries += 1)) -gt 150 ]; do
    sleep 0.2
    [ "$(printMainPid)" = "$first" ] || [ "$first" = MainPID=0 ] || failed 'has ended right after its start'
  done
}
