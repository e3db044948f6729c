// Refuses a dcos_install.sh that would give a node another configuration than the masters run.

import { errorMessage, OperationError, refusedError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format-list.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { hashInstallerPackageIds } from '../../../cluster/dcos/package-list.ts'
import { fetchScriptViaNode } from '../../../cluster/dcos/upgrade-script.ts'
import { fetchNodeStatus } from '../../../cluster/discovery/node.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { sha256Hex } from '../../../store/bytes.ts'

interface MasterPackages {
  readonly name: NodeName
  readonly packages: string | undefined
}

interface ServedScript {
  readonly url: string
  readonly text: string
  /** The master that downloaded the script. */
  readonly via: NodeName
}

/**
 * True if `count` is at least half of the masters. Half is enough, because a reconfiguration may have stopped at the
 * very master that is being reinstalled.
 */
const isEnough = (count: number, masters: number): boolean => count * 2 >= masters

/**
 * Returns the SHA-256 of the script's packages, and the masters that run others.
 * @throws DcosctlError REFUSED unless at least half of `total` masters run exactly these packages
 */
export async function requireInstallerMatchesMasters(
  ctx: ClusterContext,
  { url, text, via }: ServedScript,
  masters: readonly MasterPackages[],
  total = masters.length,
): Promise<{ readonly packages: string; readonly differing: readonly NodeName[] }> {
  const host = await ctx.hosts.host(via)
  const packages = await hashInstallerPackageIds(text, url, list => fetchScriptViaNode(host, list)).catch(
    (error: unknown) => {
      if (!(error instanceof OperationError)) throw error
      throw refusedError(
        `The configuration that the script installs is unknown: ${errorMessage(error)}.`,
        'serve the whole folder genconf/serve, as the installer generated it',
      )
    },
  )
  const differing = masters.filter(master => master.packages !== packages).map(({ name }) => name)
  if (isEnough(masters.length - differing.length, total)) return { packages, differing }
  throw refusedError(
    `${url} installs other packages than those on ${formatFullList(differing)}: it was generated for another cluster, or from another config.yaml.`,
    suggest`serve the bundle that the masters run; if dcosctl prepared it:  dcosctl upgrade finish`,
    suggest`or plan the reinstallation with their dcos_install.sh:  --script-url URL`,
  )
}

/**
 * Compares the configuration again just before the node's services stop, because a run may have been paused for days.
 * @throws DcosctlError REFUSED, or a master's connection error if too few masters answer
 */
export async function recheckInstallerMatchesMasters(
  ctx: ClusterContext,
  action: ActionOf<'install-node'>,
): Promise<void> {
  const { node, url } = action
  const others = listMasterNames(ctx).filter(name => name !== node)
  const results = await Promise.allSettled(others.map(async name => ({ name, ...(await fetchNodeStatus(ctx, name)) })))
  const masters = results.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value] : []))
  const via = masters[0]?.name
  if (via === undefined || !isEnough(masters.length, others.length))
    throw results.find(answer => answer.status === 'rejected')?.reason ?? new OperationError('there is no other master')
  const text = await fetchScriptViaNode(await ctx.hosts.host(via), url)
  if (sha256Hex(text) !== action.sha256)
    throw refusedError(`${url} is not the script that the plan pinned.`, 'serve that script again')
  await requireInstallerMatchesMasters(ctx, { url, text, via }, masters, others.length)
}
