// Cancels abandoned uploads, which are invisible but take space.

import type { Does } from '../../cluster/context/does.ts'
import { plannedStore } from '../../cluster/context/planned-store.ts'
import type { World } from '../../cluster/context/world.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { Cluster } from '../../store/backups.ts'
import { gathered } from '../../store/bytes.ts'
import type { Backups } from '../../store/catalog.ts'
import type { Store } from '../../store/store.ts'

export const discardUploads: Does<'discard-uploads'> = {
  look: async (action, world) => ((await old(action, world)).length > 0 ? 'absent' : 'in-place'),

  async perform(action, world) {
    const left = await old(action, world)
    for (const { discard } of left) await discard()
    return `${left.length} cancelled`
  },
}

/** Returns the unfinished uploads that are not part of an incomplete backup: retried parts, or verification records. */
export async function strayUploads(
  store: Store,
  cluster: Cluster,
  { leftovers }: Pick<Backups, 'leftovers'>,
): Promise<readonly { readonly key: string; readonly since: Date }[]> {
  const folders = new Set(leftovers.map(({ backup }) => backup))
  return (await gathered(store.unfinished(`${cluster.name}/`))).filter(
    ({ key }) => !folders.has(key.split('/')[1] ?? ''),
  )
}

/** Returns the uploads that the plan names and that have not been written to since. */
async function old({ keys, olderThan, store: meant }: ActionOf<'discard-uploads'>, world: World) {
  const store = await plannedStore(world, meant)
  const all = await gathered(store.unfinished(`${world.file.cluster.name}/`))
  return all.filter(({ key, since }) => keys.includes(key) && Date.now() - since.getTime() >= olderThan * 1000)
}
