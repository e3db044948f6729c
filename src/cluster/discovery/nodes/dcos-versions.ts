// Finds out which versions of DC/OS the masters run, even while the cluster is down.

import { setTimeout as pause } from 'node:timers/promises'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getClusterKindAdapter } from '../../context/kind.ts'
import { nodeStatusScript, parseNodeStatus } from '../../dcos/node.ts'

/**
 * The time to wait for the masters' versions. It is short, because listing backups must not wait long for a cluster
 * that is down.
 */
const timeoutMs = 5_000

/** Returns the DC/OS versions of the masters that answer in time. Avoids sudo, which might ask for a password. */
export async function fetchDcosVersionsOfMasters(
  ctx: Pick<ClusterContext, 'file' | 'hosts'>,
): Promise<readonly string[]> {
  const uniqueVersions = new Set<string>()
  const versionQueryPromises = getClusterKindAdapter(ctx)
    .listDcosMasters(ctx)
    .map(async masterName => {
      const host = await ctx.hosts.host(masterName)
      const { version } = parseNodeStatus(
        (await host.run(nodeStatusScript, { purpose: 'reading its version', runAs: 'login', timeoutMs })).stdout,
      )
      if (version !== undefined) uniqueVersions.add(version)
    })
  await Promise.race([Promise.allSettled(versionQueryPromises), pause(timeoutMs, undefined, { ref: false })])
  return [...uniqueVersions].toSorted()
}
