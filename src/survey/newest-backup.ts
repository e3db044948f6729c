// The newest backup of an opened cluster that counts.
import { Failed } from '../base/errors.ts'
import { withTimeLimit } from '../base/time-limit.ts'
import { type NewestReliable, newestReliable } from '../store/newest-reliable.ts'
import type { World } from '../world/world.ts'

/** @param unfit why a good backup is still of no use here. @throws StoreError */
export const newestBackup = async (
  { file, signing, store }: World,
  unfit?: Parameters<typeof newestReliable>[4],
): Promise<NewestReliable> => newestReliable(await store(), file.cluster, await signing.trusted(), new Date(), unfit)

/** The last good one that was complete at that time (ISO 8601). For advice: undefined also if the store does not tell soon. */
export async function lastBackupBefore(world: World, at: string): Promise<string | undefined> {
  const later = { brief: 'later', why: `it was taken after ${at}` }
  const found = newestBackup(world, ({ finished }) => (Date.parse(finished) < Date.parse(at) ? undefined : later))
  return (await withTimeLimit(10_000, found, () => new Failed('no answer')).catch(() => undefined))?.newest?.backup
}
