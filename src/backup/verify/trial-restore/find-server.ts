// Finds java and ZooKeeper's jars, on this machine or on a master.

import { OperationError } from '../../../base/errors.ts'
import { dcosJavaPath, dcosZookeeperHome } from '../../../cluster/dcos/programs.ts'

/** The usual ZooKeeper installation folders. The jar and its dependencies are in the folder itself or in its `lib`. */
const homes = [dcosZookeeperHome, '/usr/share/zookeeper', '/opt/zookeeper'] as const

/** The folder in which Debian keeps the jars of all packages. */
const debian = '/usr/share/java'
const debianJars = ['zookeeper', 'slf4j-simple', 'slf4j-api', 'servlet-api'] as const

const javas = [dcosJavaPath, '/usr/bin/java', '/usr/local/bin/java'] as const

/** Prints the path of java and the class path. $1: an installation folder to use instead of the usual ones. */
export const findZookeeperInstallScript = `set -u
home=\${1-}
java=
for each in "\${JAVA_HOME:-/nonexistent}/bin/java" ${javas.join(' ')}; do
  if [ -x "$each" ]; then java=$each; break; fi
done
[ -n "$java" ] || java=$(command -v java) || { echo "there is no java" >&2; exit 3; }
has_jar() {
  for jar in "$1"/zookeeper.jar "$1"/zookeeper-[0-9]*.jar; do [ -e "$jar" ] && return 0; done
  return 1
}
if [ -n "$home" ]; then set -- "$home"; else set -- ${homes.join(' ')}; fi
for each in "$@"; do
  if has_jar "$each" || has_jar "$each/lib"; then
    printf '%s\\n%s\\n' "$java" "$each/*:$each/lib/*"
    exit 0
  fi
done
[ -z "$home" ] || { echo "there is no zookeeper*.jar in $home or $home/lib" >&2; exit 3; }
[ -e ${debian}/zookeeper.jar ] || { echo "there is no ZooKeeper in ${[...homes, debian].join(', ')}" >&2; exit 3; }
printf '%s\\n%s\\n' "$java" ${debianJars.map(name => `${debian}/${name}.jar`).join(':')}
`

export interface ZookeeperInstall {
  readonly java: string
  readonly classPath: string
}

/** Parses the output of `findZookeeperInstallScript`. @throws Error if it is malformed */
export function parseZookeeperInstall(stdout: string): ZookeeperInstall {
  const [java, classPath] = stdout.split('\n')
  if (!java?.startsWith('/') || !classPath)
    throw new OperationError(`no java and no class path: ${JSON.stringify(stdout)}`)
  return { java, classPath }
}
