// Says if the servers that `init` has found are known as another ensemble: by their own files, or by the store.

import { formatFullList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { Host } from '../../clients/ssh/host.ts'
import type { EnsembleMember } from '../../cluster/config/schema.ts'
import type { InspectionUser } from '../../cluster/ensemble/installation.ts'
import { hasObjectKind, isBackupId, manifestFileName } from '../../store/manifest.ts'
import { readManifest } from '../../store/read-manifest.ts'
import type { Store } from '../../store/store.ts'

/** Only a server with a list writes acceptedEpoch (QuorumPeer.java), and a standalone one ignores it and myid. */
const formerIdScript = '[ -e "$1/version-2/acceptedEpoch" ] && exec head -c 20 <"$1/myid"'

/** Returns a warning if a server that is alone has been one of several. Its peers can't be found any more. */
export async function describeFormerMembership(
  host: Host,
  as: InspectionUser,
  { name, id, runAs: user, config, dataDir, container }: EnsembleMember,
): Promise<string | undefined> {
  const advice = `If ${config} has lost its server lines, clients may write to two trees. Then delete the new file, and run init with one of the other members.`
  // The files of a server that lists only itself are those of any member. One that was always alone is the first.
  if (id !== undefined)
    return id > 1 ? `Warning: ${name} is server ${id}, but lists no other one. ${advice}` : undefined
  const runAs = as === 'root' ? { user: container ? 'root' : user } : as
  const options = { purpose: 'reading its id', runAs, args: [dataDir], timeoutMs: 30_000 }
  const formerId = Number.parseInt((await host.run(formerIdScript, options)).stdout, 10)
  if (Number.isNaN(formerId)) return undefined
  return `Warning: ${name} runs standalone, but its data has been that of member ${formerId} of an ensemble. ${advice}`
}

/** A bucket may be shared with millions of other objects. */
const maxListedKeys = 20_000

/**
 * Compares the members with those in the newest backup of each ensemble in the store. It trusts no manifest: it only
 * warns.
 */
export async function describeEnsemblesInStore(
  store: Store,
  members: readonly EnsembleMember[],
): Promise<readonly Suggestion[]> {
  const newestByCluster = new Map<string, string>()
  let keyCount = 0
  for await (const { key } of store.list('')) {
    if (++keyCount > maxListedKeys) break
    const [cluster = '', backup = '', objectName] = key.split('/')
    if (isBackupId(backup) && objectName === manifestFileName && backup > (newestByCluster.get(cluster) ?? ''))
      newestByCluster.set(cluster, backup)
  }
  const warnings = [...newestByCluster].map(async ([cluster, backup]) => {
    const result = await readManifest(store, cluster, backup)
    const objects = 'manifest' in result ? result.manifest.objects : []
    const known = objects.find(object => hasObjectKind(object, 'cluster-file'))?.content.members ?? []
    const shared = members.filter(({ address }) => known.some(other => other.address === address))
    if (shared.length === 0 || (shared.length === known.length && shared.length === members.length)) return []
    return suggest`Warning: the backups of ${cluster} in this store have ${formatFullList(shared.map(({ name }) => name))} in an ensemble of ${formatFullList(known.map(({ name }) => name))}. If that has not changed on purpose, get its cluster file back:  dcosctl init --from ${store.where} --name ${cluster} --config old.yaml`
  })
  return (await Promise.all(warnings)).flat()
}
