// Finds the masters' DC/OS versions, for commands that need only the store.
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { createClusterContext } from '../../cluster/context/open.ts'
import { fetchDcosVersionsOfMasters } from '../../cluster/discovery/nodes/dcos-versions.ts'

/** Returns the versions that the masters run, or an empty list if none answers within a few seconds. */
export async function fetchMasterDcosVersions({
  file,
  reporter,
}: Pick<ClusterContext, 'file' | 'reporter'>): Promise<readonly string[]> {
  // Keep the timeout short, because closing waits for logins that are in progress.
  await using ctx = createClusterContext({ ...file, ssh: { ...file.ssh, connectWithin: '4s' } }, process.env, reporter)
  return await fetchDcosVersionsOfMasters(ctx)
}
