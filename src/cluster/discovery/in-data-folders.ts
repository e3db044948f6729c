// Tells a script where a ZooKeeper server keeps its data.
import type { ScriptVariables } from '../../base/shell/script.ts'
import type { ZookeeperServerSettings } from '../../plan/facts/zookeeper-server.ts'

export const getDataFolderVariables = ({
  root,
  dataDir,
  dataLogDir,
  logRoot,
}: ZookeeperServerSettings): ScriptVariables => ({ root, dataDir, dataLogDir, logRoot })
