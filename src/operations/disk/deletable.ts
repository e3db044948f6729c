// The variables with which planning and deleting find what may be deleted on a node.
import type { ScriptVariables } from '../../base/shell/script.ts'
import { diskUsagePaths } from '../../cluster/dcos/disk-paths.ts'
import { zookeeperDataLocation } from '../../cluster/dcos/service-data.ts'
import { listObsoleteFilesScript } from '../../formats/zookeeper/hot-copy.ts'
import type { DiskPruneLimits } from '../../plan/actions.ts'

/** Returns the variables of scripts/deletable.sh. */
export const getDeletableVariables = ({
  packages,
  containers,
  journal,
  snapshots,
}: DiskPruneLimits): ScriptVariables => ({
  ...diskUsagePaths,
  defaultAgent: diskUsagePaths.agent,
  zookeeperUnit: zookeeperDataLocation.unit,
  packagesAfter: packages,
  containersAfter: containers,
  journalAfter: journal,
  snapshots,
  obsoleteFilesScript: listObsoleteFilesScript,
})
