# The first part of a server's start script, which its command follows. If the server already runs, waits for it to end.
# Otherwise updates the pid file, which zkServer.sh uses to find its server.
: "${config?}" "${dataDir?}"
. ./servers.sh
if findServer "$config"; then
  trap 'kill $pid' TERM
  while [ -e "/proc/$pid/cwd" ]; do sleep 1; done
  exit 0
fi
[ ! -e "$dataDir/zookeeper_server.pid" ] || printf %s $$ >"$dataDir/zookeeper_server.pid"
