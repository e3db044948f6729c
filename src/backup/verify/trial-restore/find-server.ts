// Finds java and ZooKeeper's jars, on this machine or on a master.

import { OperationError } from '../../../base/errors.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { dcosJavaPath, dcosZookeeperHome } from '../../../cluster/dcos/programs.ts'

export const findZookeeperInstallScript = withVariables(readScript(import.meta, 'find-server.sh'), {
  dcosJava: dcosJavaPath,
  dcosHome: dcosZookeeperHome,
})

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
