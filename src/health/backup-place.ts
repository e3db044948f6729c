// Checks whether backups would survive the loss of the cluster, or an accidental deletion.

import { statfs } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { inStore, storeNames, storeSettings } from '../cluster/context/stores.ts'
import type { World } from '../cluster/context/world.ts'
import type { Verdict } from '../plan/types.ts'
import { guardFor } from '../store/directory-silence.ts'

/** Magic numbers of remote file systems (linux/magic.h): NFS, SMB, CIFS, Ceph, AFS, and FUSE (usually remote). */
const remote: readonly number[] = [0x6969, 0xfe534d42, 0xff534d42, 0x00c36400, 0x5346414f, 0x65735546]

type Place = Pick<Verdict, 'saw' | 'remedy'>

/**
 * Describes how safe the stores are, with a suggestion unless at least one is safe.
 * @throws DcosctlError if there is no store; StoreError if one does not answer
 */
export async function backupPlace(world: World): Promise<Place> {
  const places = await Promise.all(storeNames(world).map(name => placeOf(inStore(world, name))))
  const saw = places.map(place => place.saw).join('; ')
  const remedy = places.some(place => place.remedy === undefined) ? undefined : places[0]?.remedy
  return remedy === undefined ? { saw } : { saw, remedy }
}

async function placeOf(world: World): Promise<Place> {
  const store = await world.store()
  const { nodes } = world.file
  const place = storeSettings(world)
  if (place && 's3' in place) {
    const stays = await store.staysAfterRemoval()
    if (stays?.isSuspended)
      return { saw: `versioning of ${store.where} is suspended`, remedy: 'switch on versioning for the bucket' }
    if (stays && place.s3.objectLock)
      return { saw: `${store.where} keeps locked versions of what is deleted (Object Lock)` }
    if (stays?.isCertain) return { saw: `${store.where} keeps versions of what is deleted` }
    if (stays) return { saw: stays.says, remedy: 'allow s3:GetBucketVersioning to the key of dcosctl' }
    return { saw: `${store.where} keeps no versions`, remedy: 'switch on versioning for the bucket' }
  }
  for await (const _ of store.list(`${world.file.cluster.name}/`)) break // Listing fails if the directory is gone.
  const own = Object.values(networkInterfaces()).flatMap(all => (all ?? []).map(({ address }) => address))
  const known = [...[...world.nodes.values()].map(({ address }) => address), ...Object.keys(nodes)]
  const isNode = known.some(address => own.includes(address))
  if (!isNode) return { saw: `${store.where} is on no node of the cluster` }
  const { type } = await guardFor(store.where)(() => statfs(store.where))
  if (remote.includes(type)) return { saw: `${store.where} is on a share` }
  return { saw: `${store.where} is on a node of the cluster`, remedy: 'keep backups in a bucket or on a share' }
}
