# Library: knows the names in the releases from 3.4 to 3.9. Only programs are replaced. Everything else in the folder is
# the operator's.

isProgram() {
  case $1 in
    bin | lib | docs | LICENSE.txt | NOTICE.txt | README* | zookeeper-[0-9]*.jar*) ;;
    # The archive of 3.4 also has its sources, and a second copy of its jar.
    build.xml | ivy.xml | ivysettings.xml | pom.xml | src | dist-maven) ;;
    zookeeper-client | zookeeper-contrib | zookeeper-docs | zookeeper-it | zookeeper-jute | zookeeper-recipes | zookeeper-server) ;;
    *) return 1 ;;
  esac
}

# True for a jar that no release has had. An old one of those would clash with the libraries of the new release.
isOwnJar() {
  case $1 in netty[-_]* | jetty[-_]* | slf4j[-_]* | simpleclient[-_]*) return 1 ;; *.jar) ;; *) return 1 ;; esac
  for bundled in audience-annotations commons-cli commons-collections commons-io commons-lang jackson-annotations \
    jackson-core jackson-core-asl jackson-databind jackson-mapper-asl javax.servlet-api jline json-simple log4j \
    metrics-core reload4j logback-classic logback-core servlet-api snappy-java zookeeper zookeeper-client \
    zookeeper-jute zookeeper-prometheus-metrics; do
    case $1 in "$bundled"-[0-9]*) return 1 ;; esac
  done
}

# True for a path in lib or bin that no release has had.
isOwnFile() {
  case $1 in
    lib/*.jar) isOwnJar "${1#lib/}"; return ;;
    lib/*LICENSE.txt | lib/cobertura | lib/jdiff | bin/README.txt) return 1 ;;
  esac
  for bundled in zkCleanup zkCli zkEnv zkServer zkServer-initialize zkSnapShotToolkit zkSnapshotComparer \
    zkSnapshotRecursiveSummaryToolkit zkTxnLogToolkit; do
    case $1 in "bin/$bundled.sh" | "bin/$bundled.cmd") return 1 ;; esac
  done
}

isThere() { [ -e "$1" ] || [ -L "$1" ]; }
hasJarOf() { [ -f "$1/lib/zookeeper-$2.jar" ] || [ -f "$1/zookeeper-$2.jar" ]; }
