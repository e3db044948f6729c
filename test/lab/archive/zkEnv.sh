# The lab's stand-in for Apache's script of this name. zkServer.sh sources it.
release=@RELEASE@
prefix=$ZOOBINDIR/..

if [[ $release != 3.4.* && ${1-} = --config ]]; then
  ZOOCFGDIR=$2
  shift 2
fi
: "${ZOOCFGDIR:=$prefix/conf}"
[[ ! -f $ZOOCFGDIR/zookeeper-env.sh ]] || . "$ZOOCFGDIR/zookeeper-env.sh"
ZOOCFG=$ZOOCFGDIR/${ZOOCFG:-zoo.cfg}
[[ ! -f $ZOOCFGDIR/java.env ]] || . "$ZOOCFGDIR/java.env"
JAVA=${JAVA_HOME:+$JAVA_HOME/bin/}java

# Each entry goes to the front. As with Apache, patterns that match nothing stay in the class path.
CLASSPATH=$ZOOCFGDIR:${CLASSPATH-}
for entry in "$prefix"/{zookeeper-server/src/main/resources/lib/*.jar,zookeeper-*.jar,lib/*.jar,build/lib/*.jar,build/classes}; do
  CLASSPATH=$entry:$CLASSPATH
done

is_from_3_10() { [[ $release != 3.[4-9].* ]]; }
! is_from_3_10 || export CLASSPATH

if [[ $release = 3.4.* ]]; then
  : "${ZOO_LOG_DIR:=.}"
else
  : "${ZOO_LOG_DIR:=$prefix/logs}"
  heap=-Xmx${ZK_SERVER_HEAP:-1000}m
  if is_from_3_10 && [[ ${ZK_SERVER_HEAP-} = omit ]]; then heap=; fi
  export SERVER_JVMFLAGS="$heap ${SERVER_JVMFLAGS-}"
fi
