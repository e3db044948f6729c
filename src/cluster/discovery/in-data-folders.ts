// Tells a script of `formats/zookeeper/hot-copy.ts` where the data of a server lies.

import { quote } from '../../clients/ssh/quote.ts'
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'

export const inDataFolders = ({ dataDir, dataLogDir, logRoot }: ZookeeperServer, script: string): string =>
  `dataDir=${quote(dataDir)} dataLogDir=${quote(dataLogDir)} logRoot=${quote(logRoot)}\n${script}`
