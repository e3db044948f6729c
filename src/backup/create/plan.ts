// Plans a backup, and shows what it waits for.

import { progressLine } from '../../base/text/progress-line.ts'
import { whoami } from '../../cli/whoami.ts'
import { sayDuration } from '../../cluster/config/duration.ts'
import type { World } from '../../cluster/context/world.ts'
import type { OnWaiting } from '../../cluster/discovery/survey-when-healthy.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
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
