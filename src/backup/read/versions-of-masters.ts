// Finds the masters' DC/OS versions, for commands that need only the store.
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { versionsNow } from '../../cluster/discovery/dcos-versions.ts'
import { withWorldOf } from '../../cluster/open.ts'

/** Returns the versions that the masters run, or an empty list if none answers within a few seconds. */
export const versionsOfMasters = (file: ClusterFile): Promise<readonly string[]> =>
  // Keep the timeout short, because closing waits for logins that are in progress.
  withWorldOf({ ...file, ssh: { ...file.ssh, connectWithin: '4s' } }, world => versionsNow(world))
