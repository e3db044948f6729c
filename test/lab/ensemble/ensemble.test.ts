// @module-tag extended
// @module-tag rounds
// The lab's ensembles start as they are described, and the load's record agrees with the servers.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { unless } from '../../utils/needs.ts'
import { chooseShare } from '../../utils/sampling.ts'
import { labUnavailable, labUp } from '../lab.ts'
import { servedTree, startLoad, writeTo } from '../load/load.ts'
import { asClientsSee, differences, queue } from '../load/record.ts'
import { enqueue } from '../load/writer.ts'
import { startEnsemble } from './ensemble.ts'
import { samples } from './samples.ts'

describe(
  "an ensemble serves what the load's record says, also after a restart",
  unless(labUnavailable({ s3: false })),
  () => {
    test.for(chooseShare(samples, 3))('$name', async ({ members, layout }) => {
      const dir = mkdtempSync(join(tmpdir(), 'dcosctl-ensemble-'))
      const lab = await labUp({ dir, hosts: members.length, s3: false, log: () => undefined })
      onTestFinished(() => lab.down().then(() => rmSync(dir, { recursive: true })))
      const ensemble = await startEnsemble(lab, members, layout)
      const load = await startLoad(ensemble)
      await load.stop()

      await ensemble.stop()
      expect(await ensemble.modeOf('zk1')).toBeUndefined()
      await ensemble.start()
      await ensemble.untilServing()

      const wanted = asClientsSee(await load.treeAt(Number.POSITIVE_INFINITY))
      expect(differences(wanted, await servedTree(ensemble, members.at(-1)))).toEqual([])
      for (const name of layout.observers ?? []) expect(await ensemble.modeOf(name)).toBe('observer')
      await writeTo(ensemble, enqueue('unrecorded'))
      const next = wanted.get(queue)?.counter ?? 0
      expect(differences(wanted, await servedTree(ensemble))).toEqual([
        `${queue} has counter ${next + 1}, not ${next}`,
        `${queue}/item-${String(next).padStart(10, '0')} should not exist`,
      ])
    })
  },
)
