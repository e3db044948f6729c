// Plans the restore of all of ZooKeeper.

import { openSource } from '../../../backup/read/open-source.ts'
import { pinned } from '../../../backup/read/pinned-object.ts'
import { refused } from '../../../base/errors.ts'
import { mapParallel } from '../../../base/parallel.ts'
import { patienceOf } from '../../../cluster/config/time-limits.ts'
import { isEnsemble, nodeWord } from '../../../cluster/context/kind.ts'
import { masterNames } from '../../../cluster/context/world.ts'
import { hex } from '../../../formats/zookeeper/damage.ts'
import type { DataFiles } from '../../../formats/zookeeper/data-files.ts'
import { measureImage } from '../../../formats/zookeeper/image.ts'
import { type InspectedState, inspect } from '../../../formats/zookeeper/inspect.ts'
import { openArchive } from '../../../formats/zookeeper/open-archive.ts'
import type { BackupSource } from '../../../plan/actions.ts'
import { type Planner, refuseOptions } from '../options.ts'
import { versionsOf } from '../versions.ts'
import { readCurrentTrees } from './current-tree.ts'
import { differencesTo } from './differences.ts'
import { intoDcos } from './into-dcos.ts'
import { intoEnsemble } from './into-ensemble.ts'
import { previewZookeeper } from './preview.ts'
import { sampleOf } from './sample.ts'
import { type BackupState, stateAt } from './state-at.ts'

export const planZookeeper: Planner = async (world, backup, options) => {
  refuseOptions(options, ['into', 'node'])
  const store = await world.store()
  const { source, object } = pinned(store.where, backup, 'zookeeper-files', options)
  const target = isEnsemble(world)
    ? await intoEnsemble(world, backup, object.content)
    : intoDcos(await versionsOf(world, backup, options.identity), object.content.serverVersion)
  const { plain } = await openSource(world, source)
  const files = await openArchive(plain)
  const at = await stateAt(files, options.at, object.content)
  const proven = await prove(files, at, source)
  const masters = masterNames(world)
  const { trees, ...ofMembers } = await readCurrentTrees(world)
  const { leftOut, kib: room } = await measureImage(proven.state)
  const marks = target.marks(trees[0]?.serverVersion)
  const changes = await mapParallel(trees, 1, async ({ members, state }) => ({
    members,
    differences: await differencesTo(proven.state, state),
  }))
  const patience = patienceOf(world.file)
  return target.runbook({
    cluster: world.file.cluster,
    masters,
    room,
    accepted: options.accepted,
    patience,
    sample: await sampleOf(proven.state),
    lay: {
      do: 'lay-zookeeper-image',
      masters,
      source,
      at: hex(at.zxid),
      fuzzEnd: at.fuzzEnd === undefined ? null : hex(at.fuzzEnd),
      marks,
      room,
    },
    notes: previewZookeeper({
      at,
      leftOut,
      marks,
      node: nodeWord(world),
      consequences: target.notes,
      changes,
      ...ofMembers,
      backAfter: patience.master.within,
    }),
  })
}

/**
 * Rebuilds the state at the chosen zxid.
 * @throws DcosctlError REFUSED if the files can't be verified to hold exactly that state
 */
async function prove(files: DataFiles, at: BackupState, { backup, object }: BackupSource): Promise<InspectedState> {
  const found = await inspect(files, { upTo: at.zxid, fuzzEnd: at.fuzzEnd })
  if (found.claim === 'exact') return found
  const why = found.claim === 'none' ? found.reason : `it can be proven only up to ${hex(found.zxid)}`
  throw refused(`The state at ${hex(at.zxid)} can't be restored from ${object} of ${backup}: ${why}.`)
}
