// Finds the masters' DC/OS versions, for commands that need only the store.
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { fetchDcosVersionsOfMasters } from '../../cluster/discovery/nodes/dcos-versions.ts'
import { withClusterFromFile } from '../../cluster/open.ts'

/** Returns the versions that the masters run, or an empty list if none answers within a few seconds. */
export const fetchMasterDcosVersions = (file: ClusterFile): Promise<readonly string[]> =>
  // Keep the timeout short, because closing waits for logins that are in progress.
  withClusterFromFile({ ...file, ssh: { ...file.ssh, connectWithin: '4s' } }, ctx => fetchDcosVersionsOfMasters(ctx))
