// Verifies a backup in which prune or copy has met damage, so that every other command knows.
import type { Store } from '../store/store.ts'
import type { World } from '../world/world.ts'

/** Not without a key: an unsigned record would only replace a signed one. @throws StoreError */
export async function recordDamage(world: World, store: Store, backup: string): Promise<void> {
  if ((await world.signing.ownKey()).is !== 'usable') return
  const { verifyOne } = await import('./verify-one.ts')
  const asked = { identity: undefined, drillOn: undefined, zookeeperHome: undefined, record: true }
  await verifyOne(world, store, backup, { ...asked, level: 'stored' }, () => {})
}
