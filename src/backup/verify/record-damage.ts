// Verifies a backup in which prune or copy has met damage, so that every other command knows.

import type { World } from '../../cluster/context/world.ts'
import type { Store } from '../../store/store.ts'

/** Makes a key if there is none, as `verify` does: an unsigned record counts for nobody. @throws StoreError */
export async function recordDamage(world: World, store: Store, backup: string): Promise<void> {
  if ((await world.signing.ownOrNewKey()).is !== 'usable') return
  const { verifyOne } = await import('./verify-one.ts')
  const asked = { identity: undefined, drillOn: undefined, zookeeperHome: undefined, record: true }
  await verifyOne(world, store, backup, { ...asked, level: 'stored' }, () => {})
}
