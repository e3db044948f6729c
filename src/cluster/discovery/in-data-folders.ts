// Passes a ZooKeeper server's data folders to a script from `formats/zookeeper/hot-copy.ts`.

import { quote } from '../../clients/ssh/quote.ts'
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'

export const inDataFolders = ({ dataDir, dataLogDir, logRoot }: ZookeeperServer, script: string): string =>
  `dataDir=${quote(dataDir)} dataLogDir=${quote(dataLogDir)} logRoot=${quote(logRoot)}\n${script}`
