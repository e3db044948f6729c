# Library: knows the names in the releases from 3.4 to 3.10. Only programs are replaced. Everything else in the folder
# is the operator's.

# An upgrade lists the jars of its archive in this file, since a later release may have names that are not known here.
jarList=lib/.dcosctl-jars

isProgram() {
  case $1 in
    bin | lib | docs | LICENSE.txt | NOTICE.txt | README* | zookeeper-[0-9]*.jar*) ;;
    # The archive of 3.4 also has its sources, and a second copy of its jar.
    build.xml | ivy.xml | ivysettings.xml | pom.xml | src | dist-maven) ;;
    zookeeper-client | zookeeper-contrib | zookeeper-docs | zookeeper-it | zookeeper-jute | zookeeper-recipes | zookeeper-server) ;;
    *) return 1 ;;
  esac
}

# isOwnJar FOLDER NAME: true for a jar in that installation's lib that came with no release. One that did would clash
# with the libraries of another release.
isOwnJar() {
  case $2 in *.jar) ;; *) return 1 ;; esac
  if grep -qsxF -- "$2" "$1/$jarList"; then return 1; fi
  if isJarOfEarlyRelease "$2"; then return 1; fi
  # Before 3.10, only the operator can have put such a jar there.
  if isJarSince310 "$2" && holds310OrLater "$1"; then return 1; fi
}

# True for a jar of any release from 3.4 to 3.9.
isJarOfEarlyRelease() {
  case $1 in netty[-_]* | jetty[-_]* | slf4j[-_]* | simpleclient[-_]*) return 0 ;; esac
  for bundled in audience-annotations commons-cli commons-collections commons-io commons-lang jackson-annotations \
    jackson-core jackson-core-asl jackson-databind jackson-mapper-asl javax.servlet-api jline json-simple log4j \
    metrics-core reload4j logback-classic logback-core servlet-api snappy-java zookeeper zookeeper-client \
    zookeeper-jute zookeeper-prometheus-metrics; do
    case $1 in "$bundled"-[0-9]*) return 0 ;; esac
  done
  return 1
}

# True for a jar that is new in 3.10. Source: the poms of 3.10.0, with all that they depend on.
isJarSince310() {
  for bundled in datasketches-java datasketches-memory dnsjava jakarta.servlet-api; do
    case $1 in "$bundled"-[0-9]*) return 0 ;; esac
  done
  for bundled in config core exporter-common exporter-httpserver exporter-servlet-jakarta exposition-formats \
    exposition-textformats instrumentation-jvm model tracer-common tracer-initializer tracer-otel tracer-otel-agent; do
    case $1 in "prometheus-metrics-$bundled"-[0-9]*) return 0 ;; esac
  done
  return 1
}

holds310OrLater() {
  for serverJar in "$1"/lib/zookeeper-3.[1-9][0-9].*.jar "$1"/lib/zookeeper-[4-9].*.jar; do
    [ ! -f "$serverJar" ] || return 0
  done
  return 1
}

# hasArtifactOf FOLDER NAME: true if the archive from which that folder was unpacked has this jar, in any version.
# ../own-jars.ts has the same rule for the plan.
hasArtifactOf() {
  [ -f "$1/$jarList" ] || return 1
  artifact=${2%.jar}
  while IFS= read -r listedJar; do
    listedJar=${listedJar%.jar}
    [ "${listedJar%%-[0-9]*}" != "${artifact%%-[0-9]*}" ] || return 0
  done <"$1/$jarList"
  return 1
}

# isOwnFile FOLDER OTHER PATH: true for a path in the lib or bin of FOLDER that the operator has added, and that belongs
# beside the programs in OTHER too.
isOwnFile() {
  case $3 in
    lib/*.jar) isOwnJar "$1" "${3#lib/}" && ! hasArtifactOf "$2" "${3#lib/}"; return ;;
    "$jarList" | lib/*LICENSE.txt | lib/cobertura | lib/jdiff | bin/README.txt) return 1 ;;
  esac
  for bundled in zkCleanup zkCli zkEnv zkServer zkServer-initialize zkSnapShotToolkit zkSnapshotComparer \
    zkSnapshotRecursiveSummaryToolkit zkTxnLogToolkit; do
    case $3 in "bin/$bundled.sh" | "bin/$bundled.cmd") return 1 ;; esac
  done
}

isThere() { [ -e "$1" ] || [ -L "$1" ]; }
hasJarOf() { [ -f "$1/lib/zookeeper-$2.jar" ] || [ -f "$1/zookeeper-$2.jar" ]; }
