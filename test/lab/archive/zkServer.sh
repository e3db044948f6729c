#!/usr/bin/env bash
# The lab's stand-in for Apache's script of this name: the same files, variables, waits and exit codes.
ZOOBINDIR=$(cd "$(dirname "$0")" && pwd)
. "$ZOOBINDIR/zkEnv.sh"

case ${2-} in
  '') ;;
  */*) ZOOCFG=$2 ;;
  *) ZOOCFG=$ZOOCFGDIR/$2 ;;
esac
echo "Using config: $ZOOCFG" >&2
if [[ -z $ZOOPIDFILE ]]; then ZOOPIDFILE=$(sed -n 's/^ *dataDir *= *//p' "$ZOOCFG")/zookeeper_server.pid; fi
mkdir -p "$(dirname "$ZOOPIDFILE")" "$ZOO_LOG_DIR"

is_old() { [[ $release = 3.4.* ]]; }
server=("$JAVA" "-Dzookeeper.log.dir=$ZOO_LOG_DIR")
[[ $release != 3.[45].* ]] || server+=("-Dzookeeper.root.logger=${ZOO_LOG4J_PROP:-INFO,CONSOLE}")
log_name=zookeeper
if ! is_old; then
  log_name=zookeeper-$USER-server-$HOSTNAME
  server+=("-Dzookeeper.log.file=$log_name.log" -XX:+HeapDumpOnOutOfMemoryError '-XX:OnOutOfMemoryError=kill -9 %p')
fi
is_from_3_10 || server+=(-cp "$CLASSPATH")
server+=($SERVER_JVMFLAGS $JVMFLAGS)
[[ ${JMXDISABLE:-false} != false ]] || server+=(-Dcom.sun.management.jmxremote{,.local.only=false})
server+=(org.apache.zookeeper.server.quorum.QuorumPeerMain "$ZOOCFG")

is_running() { [[ -f $ZOOPIDFILE ]] && kill -0 "$(<"$ZOOPIDFILE")" 2>/dev/null; }

case ${1-} in
  start-foreground)
    exec "${server[@]}"
    ;;
  start)
    if is_running; then
      echo "The server runs already, as process $(<"$ZOOPIDFILE")."
      is_old
      exit
    fi
    nohup "${server[@]}" >"$ZOO_LOG_DIR/$log_name.out" 2>&1 </dev/null &
    printf %s $! >"$ZOOPIDFILE" || exit 1
    sleep 1
    is_old || is_running || { echo 'FAILED TO START'; exit 1; }
    echo STARTED
    ;;
  stop)
    [[ -f $ZOOPIDFILE ]] || { echo "There is no $ZOOPIDFILE, so nothing was stopped."; exit 0; }
    # Neither waits until the process has ended.
    if is_old; then kill -KILL "$(<"$ZOOPIDFILE")"; else kill "$(<"$ZOOPIDFILE")"; fi
    rm "$ZOOPIDFILE"
    is_old || sleep 1
    echo STOPPED
    ;;
  restart)
    "$0" stop "${@:2}"
    sleep 3
    exec "$0" start "${@:2}"
    ;;
  *)
    echo "Usage: $0 start|start-foreground|stop|restart [FILE]" >&2
    ;;
esac
