// Finds the addresses that masters had before, and makes sure that no master is left there.

import { openBackupObjectPinnedByDigest } from '../../backup/read/open-pinned-object.ts'
import { pinFirstBackupObjectOfKind } from '../../backup/read/pinned-object.ts'
import { refusedError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount, formatFullList } from '../../base/text/format.ts'
import { mesosMasterPort } from '../../clients/mesos/master.ts'
import { parseClusterFile } from '../../cluster/config/load.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { createClusterContext } from '../../cluster/context/open.ts'
import { exhibitorEndpoint } from '../../cluster/dcos/exhibitor.ts'
import type { InstalledDcos } from '../../cluster/dcos/installed-dcos.ts'
import type { MemberList } from '../../cluster/dcos/member-lists.ts'
import { dcosZookeeperServerSettings } from '../../cluster/dcos/service-data.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import { parseHostNetwork, probePortsScript, toProbeArgument } from '../../cluster/host/port-probes.ts'
import type { NodeName } from '../../plan/types.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import { hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { findDamagedObjects } from '../../store/verify-backup.ts'
import { fetchMasterList } from './master-list.ts'

interface AddressSources {
  readonly replaced: readonly string[]
  readonly identity: string | undefined
  readonly lists: readonly MemberList[]
}

const maxClusterFileBytes = 32 * 1024 * 1024

/** Behind a load balancer, only the backup's cluster file has the addresses. */
async function readAddressesInBackup(
  ctx: ClusterContext,
  backup: Manifest,
  ageIdentityPath: string | undefined,
): Promise<readonly string[] | undefined> {
  const store = await ctx.store()
  const object = backup.objects.find(candidate => hasObjectKind(candidate, 'cluster-file'))
  if (!object || (await findDamagedObjects(store, ctx.file.cluster.name, backup, [object])).length > 0) return undefined
  const { source } = pinFirstBackupObjectOfKind(store.where, backup, 'cluster-file', { identity: ageIdentityPath })
  const { plain: openPlain } = await openBackupObjectPinnedByDigest(ctx, source)
  const parseResult = parseClusterFile((await readStreamToBuffer(openPlain(), maxClusterFileBytes)).toString())
  return 'file' in parseResult ? parseResult.file.masters.map(({ address }) => address) : undefined
}

/**
 * Returns the addresses of the backup's masters, and those that were just replaced, that no master has now.
 * @throws DcosctlError REFUSED if the number of masters has changed, or a master still answers at such an address
 */
export async function findFormerAddresses(
  ctx: ClusterContext,
  manifest: Manifest,
  { masterList }: InstalledDcos,
  { identity, lists, replaced }: AddressSources,
): Promise<readonly string[]> {
  const currentAddresses = ctx.file.masters.map(({ address }) => address)
  const savedIps = masterList ?? (await readAddressesInBackup(ctx, manifest, identity))
  if (savedIps && savedIps.length !== currentAddresses.length)
    throw refusedError(
      `The backup is of ${formatCount(savedIps.length, 'master')}, and the cluster file has ${currentAddresses.length}. DC/OS can't change their number.`,
      `list ${formatCount(savedIps.length, 'machine')} under \`masters\` in the cluster file`,
    )
  // The databases' lists come last, because they also keep masters that were replaced long ago.
  const oldAddresses = [...new Set([...(savedIps ?? lists.flatMap(({ addresses }) => addresses)), ...replaced])].filter(
    candidateAddress => !currentAddresses.includes(candidateAddress),
  )
  await refuseAnsweringMasters(ctx, oldAddresses)
  return oldAddresses
}

/**
 * Returns the other addresses at which agents look for masters. Only they know of a move since the backup.
 * @param formerAddresses the result of `findFormerAddresses`
 * @throws DcosctlError REFUSED if a master still answers at one
 */
export async function findAddressesOnAgents(
  ctx: ClusterContext,
  agentNames: readonly NodeName[],
  formerAddresses: readonly string[],
): Promise<readonly string[]> {
  const lists = await mapParallel(agentNames, maxParallelNodes, agentName => fetchMasterList(ctx, agentName))
  const excludedAddresses = [...formerAddresses, ...ctx.file.masters.map(({ address }) => address)]
  const others = [...new Set(lists.flatMap(list => list ?? []))].filter(address => !excludedAddresses.includes(address))
  await refuseAnsweringMasters(ctx, others)
  return others
}

async function refuseAnsweringMasters(ctx: ClusterContext, formerAddresses: readonly string[]): Promise<void> {
  const liveAddresses = await listAnsweringMasters(ctx, formerAddresses)
  if (liveAddresses.length > 0)
    throw refusedError(
      `A master still answers at ${formatFullList(liveAddresses)}. It may have newer data than the backup, and agents may follow it.`,
      'to use its data, leave that master at its old address',
      'or shut that machine down for good',
    )
}

const masterPorts = [dcosZookeeperServerSettings.port, mesosMasterPort, ...exhibitorEndpoint.ports]

/** A login finds a master whose services are stopped. The ports find one that only the cluster's network reaches. */
export async function listAnsweringMasters(
  ctx: ClusterContext,
  addresses: readonly string[],
): Promise<readonly string[]> {
  if (addresses.length === 0) return []
  const targets = addresses.flatMap(formerAddress => masterPorts.map(port => ({ host: formerAddress, port })))
  const probeOn = async (prober: string) => {
    const runOptions = { purpose: 'looking for the old masters', args: targets.map(toProbeArgument), timeoutMs: 30_000 }
    const hostNetwork = parseHostNetwork(prober, await runAsRootOnNode(ctx, prober, probePortsScript, runOptions))
    return targets.flatMap(hostAndPort => (hostNetwork.getOutcome(hostAndPort) === 'open' ? [hostAndPort.host] : []))
  }
  await using oldMastersContext = createClusterContext(
    { ...ctx.file, masters: addresses.map(address => ({ name: address, address })) },
    process.env,
    ctx.reporter,
  )
  // It succeeds only with the old host key, the role of a master, and this cluster's id.
  const tryLogIn = (formerAddress: string) =>
    oldMastersContext.hosts.host(formerAddress).then(
      () => [formerAddress],
      () => [],
    )
  const liveAddresses = (await Promise.all([...listMasterNames(ctx).map(probeOn), ...addresses.map(tryLogIn)])).flat()
  return addresses.filter(address => liveAddresses.includes(address))
}
