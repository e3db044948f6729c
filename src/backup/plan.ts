// Plans a backup, and shows what it waits for.
import { whoami } from '../cli/whoami.ts'
import { sayDuration } from '../config/duration.ts'
import { progressLine } from '../output/progress-line.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import type { OnWaiting } from '../survey/survey-when-healthy.ts'
import type { World } from '../world/world.ts'
import { withSignatureNote } from './signature-notes.ts'
import { planOfWay, type WayFlags } from './ways.ts'

export async function planBackup(world: World, ways: WayFlags = {}): Promise<DcosPlan> {
  const store = await world.store()
  const { encryption = 'none' } = world.file
  const line = progressLine(process.stderr)
  const waiting: OnWaiting = (what, left) => {
    if (!ways.quiet) line.show(`Waiting for ${what} (at most ${sayDuration(left)})`)
  }
  const plan = planOfWay(world, { store: store.where, encryption, mayLack: true }, ways, whoami().user, waiting)
  return withSignatureNote(world, await plan.finally(() => line.close()))
}
