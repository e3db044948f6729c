// Finds the masters' DC/OS versions, for commands that need only the store.
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { versionsNow } from '../../cluster/discovery/dcos-versions.ts'
import { withWorldOf } from '../../cluster/open.ts'

/** Empty if no master answers within a few seconds. */
export const versionsOfMasters = (file: ClusterFile): Promise<readonly string[]> =>
  // Short, because closing waits for log-ins that have started.
  withWorldOf({ ...file, ssh: { ...file.ssh, connectWithin: '4s' } }, world => versionsNow(world))
